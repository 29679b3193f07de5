import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { CreateBucketCommand, S3Client } from '@aws-sdk/client-s3';
import { run } from '../../../lab/command.ts';
import { Progress } from '../../../lab/progress.ts';
import { ensureProgramsInstalled, findProgram } from '../../../lab/requirements.ts';
import { cacheDirectory, freshPartialPath } from '../../../lab/state.ts';

/** conda-forge's build of SeaweedFS for amd64. Debian has no S3 server of this size. */
const seaweedFs = {
  name: 'seaweedfs-4.18-hfc2019e_0',
  sha256: '9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288',
};

/** The path of `weed`: the one on PATH, or else the one in the lab's cache, which is downloaded once. */
async function ensureWeed(): Promise<string> {
  const program = findProgram('weed') ?? join(cacheDirectory(), seaweedFs.name);
  if (existsSync(program)) return program;
  await ensureProgramsInstalled(new Progress(), { unzip: 'unzip', zstd: 'zstd' });
  const url = `https://conda.anaconda.org/conda-forge/linux-64/${seaweedFs.name}.conda`;
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url} answers with ${response.status}; put SeaweedFS's weed on PATH instead`);
  const archive = Buffer.from(await response.arrayBuffer());
  if (createHash('sha256').update(archive).digest('hex') !== seaweedFs.sha256)
    throw new Error(`${url} has the wrong checksum`);
  const directory = freshPartialPath(program);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'package.zip'), archive);
  await run('sh', ['-ec', "unzip -p package.zip 'pkg-*' | tar -x --zstd bin/weed"], { cwd: directory });
  renameSync(join(directory, 'bin/weed'), program);
  rmSync(directory, { recursive: true });
  return program;
}

/** Starts SeaweedFS with an empty bucket at an address of this machine, storing its data in `directory`. */
export async function startBucket(address: string, directory: string) {
  const bucket = 'snapshots';
  const credentials = { accessKeyId: 'snapshots', secretAccessKey: 'of-a-test' };
  mkdirSync(directory, { recursive: true });
  const server = spawn(
    await ensureWeed(),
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
