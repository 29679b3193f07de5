import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CkeError } from '../../cluster/errors.ts';

/** The TLS files, in PEM, for an etcd that listens on 127.0.0.1. */
export interface ServerCertificate {
  /** The CA that verifies client certificates. */
  ca: string;
  certificate: string;
  privateKey: string;
}

interface ThrowAwayEtcdInput {
  /** Path of the snapshot. The data directory is restored next to this file. */
  path: string;
  server: ServerCertificate;
}

/** A "drill" is a test restore of a snapshot. */
const directoryPrefix = 'drill-';

/** Time limit for the restore: enough for a database of several gigabytes on a slow disk. */
const restoreTimeoutMs = 30 * 60_000;
const startTimeoutMs = 5 * 60_000;
const pollMs = 200;

/**
 * Shell arguments that run etcd and kill it when the shell's standard input closes. The input also closes if this process is killed, so
 * etcd never outlives this process.
 */
const killOnStdinClose = ['-c', '"$0" "$@" & cat; kill -KILL $!'];

/**
 * Restores a snapshot into a temporary single-member etcd on a random port of 127.0.0.1, and calls `read` with its endpoint. Afterwards
 * etcd is stopped and its files are removed. If this process is killed, the next call removes the leftover files.
 * @throws CkeError BackupFailed
 */
export async function inThrowAwayEtcd<T>(
  input: ThrowAwayEtcdInput,
  read: (endpoint: string) => Promise<T>,
): Promise<T> {
  const parentDirectory = dirname(input.path);
  for (const entry of await readdir(parentDirectory))
    if (entry.startsWith(directoryPrefix)) await rm(join(parentDirectory, entry), { recursive: true, force: true });
  const directory = await mkdtemp(join(parentDirectory, directoryPrefix));
  try {
    await restoreDataDirectory(input.path, directory);
    return await withRunningEtcd(directory, input.server, read);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function restoreDataDirectory(path: string, directory: string): Promise<void> {
  const argv = ['snapshot', 'restore', path, `--data-dir=${join(directory, 'data')}`];
  try {
    await promisify(execFile)('etcdutl', argv, { timeout: restoreTimeoutMs });
  } catch (error) {
    throw testRestoreFailedError(
      `etcdutl can't restore ${path}`,
      error instanceof Error ? error.message : 'unknown error',
    );
  }
}

async function withRunningEtcd<T>(
  directory: string,
  { ca, certificate, privateKey }: ServerCertificate,
  read: (endpoint: string) => Promise<T>,
): Promise<T> {
  const files = { 'ca.crt': ca, 'server.crt': certificate, 'server.key': privateKey };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text, { mode: 0o600 });
  const flags = [
    '--data-dir=data',
    '--listen-client-urls=https://127.0.0.1:0',
    '--advertise-client-urls=https://127.0.0.1:0',
    // The peer listener is a Unix socket in the directory, since this member has no peers.
    '--listen-peer-urls=unix://peer:0',
    '--client-cert-auth=true',
    '--trusted-ca-file=ca.crt',
    '--cert-file=server.crt',
    '--key-file=server.key',
    '--log-outputs=etcd.log',
  ];
  const etcd = spawn('sh', [...killOnStdinClose, 'etcd', ...flags], {
    cwd: directory,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const ended = once(etcd, 'exit');
  try {
    return await read(`https://${await awaitListenAddress(join(directory, 'etcd.log'))}`);
  } finally {
    etcd.stdin.end();
    await ended;
  }
}

/** etcd chooses its port, and logs the address once it accepts clients. */
async function awaitListenAddress(log: string): Promise<string> {
  const deadline = Date.now() + startTimeoutMs;
  for (;;) {
    const text = await readFile(log, 'utf8').catch(() => '');
    const [, address] = /"serving client traffic securely".*?"address":"([^"]+)"/u.exec(text) ?? [];
    if (address !== undefined) return address;
    const [, fatal] = /"level":"fatal".*?"error":"([^"]+)"/u.exec(text) ?? [];
    if (fatal !== undefined) throw testRestoreFailedError('etcd does not start on the restored data', fatal);
    if (Date.now() > deadline)
      throw testRestoreFailedError('etcd does not start on the restored data', `no answer in ${startTimeoutMs} ms`);
    await sleep(pollMs);
  }
}

function testRestoreFailedError(message: string, got: string): CkeError {
  return new CkeError({ code: 'BackupFailed', message, got: got.slice(0, 300), remedy: 'retry' });
}
