import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const headerBytes = 12;
const typeAndClassBytes = 4;

/** Starts a DNS server that answers every A query with `answer`, and every other query with no records. */
export async function startUpstreamDns(address: string, answer: string): Promise<() => Promise<void>> {
  const socket = createSocket('udp4');
  socket.on('message', (question, { port, address: from }) => socket.send(reply(question, answer), port, from));
  socket.bind(53, address);
  await once(socket, 'listening');
  return async () => {
    socket.close();
    await once(socket, 'close');
  };
}

/** Builds the response: a copy of the question, followed by one answer record or none (RFC 1035 §4.1). */
function reply(message: Buffer, answer: string): Buffer {
  const end = message.indexOf(0, headerBytes) + 1 + typeAndClassBytes;
  const isAQuery = message.readUInt16BE(end - typeAndClassBytes) === 1;
  const head = Buffer.from(message.subarray(0, headerBytes));
  head.writeUInt16BE(0x8180, 2);
  head.writeUInt16BE(isAQuery ? 1 : 0, 6);
  head.writeUInt32BE(0, 8);
  const record = Buffer.from([0xc0, headerBytes, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4, ...answer.split('.').map(Number)]);
  return Buffer.concat([head, message.subarray(headerBytes, end), ...(isAQuery ? [record] : [])]);
}
