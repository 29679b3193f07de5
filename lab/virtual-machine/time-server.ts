import { createSocket } from 'node:dgram';
import { argv } from 'node:process';

/** `time-server.ts ADDRESS`: tells this machine's time to NTP clients (RFC 4330). It never sets a clock. */
const [, , address] = argv;

const packetBytes = 48;
const millisecondsFrom1900To1970 = 2_208_988_800_000n;
const offsets = { reference: 16, originate: 24, receive: 32, transmit: 40 };

const socket = createSocket('udp4');
socket.on('message', (request, client) => {
  if (request.length < packetBytes) return;
  const reply = Buffer.alloc(packetBytes);
  // Version 4, mode "server", stratum 1, the client's poll interval, and a precision of 2^-10 s.
  reply.set([0x24, 1, request.readUInt8(2), 0xf6]);
  request.copy(reply, offsets.originate, offsets.transmit, packetBytes);
  const now = BigInt.asUintN(64, ((BigInt(Date.now()) + millisecondsFrom1900To1970) << 32n) / 1000n);
  for (const offset of [offsets.reference, offsets.receive, offsets.transmit]) reply.writeBigUInt64BE(now, offset);
  socket.send(reply, client.port, client.address, () => undefined);
});
socket.bind(123, address);
