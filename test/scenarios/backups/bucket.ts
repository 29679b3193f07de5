import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';

/** Starts SeaweedFS with an empty bucket at an address of this machine, storing its data in `directory`. `weed` must be in PATH. */
export async function startBucket(address: string, directory: string) {
  const bucket = 'snapshots';
  const credentials = { accessKeyId: 'snapshots', secretAccessKey: 'of-a-test' };
  mkdirSync(directory, { recursive: true });
  const server = spawn(
    'weed',
    ['server', '-s3', `-dir=${directory}`, `-ip=${address}`, `-ip.bind=${address}`, '-master.volumeSizeLimitMB=512'],
    {
      env: {
        ...process.env,
        AWS_ACCESS_KEY_ID: credentials.accessKeyId,
        AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
      },
      stdio: 'ignore',
    },
  );
  const ended = new Promise<string>((resolve) => {
    server.on('error', (error) => resolve(`weed did not start: ${error.message}`));
    server.on('exit', (code) => resolve(`weed ended with ${code}`));
  });
  const endpoint = `http://${address}:8333`;
  // Pass a copy of the credentials, because the client adds a field to that object.
  const client = new S3Client({ endpoint, region: 'us-east-1', credentials: { ...credentials }, forcePathStyle: true });
  const isServerRunning = () => server.pid !== undefined && (server.exitCode ?? server.signalCode) === null;
  const createBucket = async () => {
    for (let lastErrorText = ''; isServerRunning(); await sleep(1000)) {
      try {
        await client.send(new CreateBucketCommand({ Bucket: bucket }));
        return undefined;
      } catch (error) {
        const message = String(error);
        if (message !== lastErrorText) process.stdout.write(`    waiting for the bucket: ${message}\n`);
        lastErrorText = message;
      }
    }
    return ended;
  };
  const failure = await Promise.race([createBucket(), ended]);
  client.destroy();
  if (failure !== undefined) throw new Error(failure);
  const stop = async () => {
    server.kill();
    await ended;
  };
  return { access: { endpoint, bucket, ...credentials }, stop };
}
