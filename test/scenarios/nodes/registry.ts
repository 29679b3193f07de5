import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process, { env } from 'node:process';
import { run as runProgram } from '../../../lab/command.ts';
import { registryProgram } from '../../../lab/servers/registry.ts';
import { dockerOf } from '../support/containers.ts';
import { lab, until } from '../support/harness.ts';

const port = 5443;
/** The nodes resolve this name to the gateway, and the certificate of the lab's own registry covers it. */
const host = `registry.example.com:${port}`;
const login = { username: 'robot', password: 'right-and-long' };

/** A registry on the lab's network bridge that requires a login. */
export interface Registry {
  /** `host:port`, as used in image names. */
  readonly host: string;
  /** `USERNAME:PASSWORD`. */
  readonly login: string;
  /** Pushes the lab's image `image` from cp-1 to the registry as `name`, and returns `host/name`. cp-1 does not keep the new tag. */
  push(image: string, name: string): Promise<string>;
  stop(): void;
}

/** Starts Debian's docker-registry. Its certificate is from the lab's CA, because a running containerd would not notice a new root CA. */
export async function startRegistry(): Promise<Registry> {
  const { gateway } = lab.record();
  const directory = join(lab.paths.directory, 'registry');
  mkdirSync(join(directory, 'data'), { recursive: true });
  const pathOf = (name: string) => join(directory, name);
  writeFileSync(pathOf('htpasswd'), `${login.username}:${await bcrypt(login.password)}\n`, { mode: 0o600 });
  writeFileSync(pathOf('config.yml'), configuration(gateway, pathOf));
  const child = spawn(await registryProgram(), ['serve', pathOf('config.yml')], { stdio: 'ignore', env: { ...env } });
  const stop = () => void child.kill('SIGKILL');
  process.once('exit', stop);
  await until('the registry', () => asksForLogin(gateway), { seconds: 30 });
  return {
    host,
    login: `${login.username}:${login.password}`,
    push: pushToRegistry,
    stop,
  };
}

const bcrypt = (password: string): Promise<string> =>
  runProgram('perl', ['-e', 'print crypt($ARGV[0], q($2y$05$abcdefghijklmnopqrstuu))', password]);

function configuration(gateway: string, pathOf: (name: string) => string): string {
  return JSON.stringify({
    version: 0.1,
    storage: { filesystem: { rootdirectory: pathOf('data') } },
    http: {
      addr: `${gateway}:${port}`,
      tls: { certificate: lab.paths.pki('registry.crt'), key: lab.paths.pki('registry.key') },
    },
    auth: { htpasswd: { realm: 'lab', path: pathOf('htpasswd') } },
  });
}

async function asksForLogin(gateway: string): Promise<true | undefined> {
  const output = ['--silent', '--output', '/dev/null', '--write-out', '%{http_code}'];
  const connection = ['--noproxy', '*', '--resolve', `${host}:${gateway}`, '--cacert', lab.paths.pki('ca.crt')];
  return (await runProgram('curl', [...output, ...connection, `https://${host}/v2/`])) === '401' || undefined;
}

async function pushToRegistry(image: string, name: string): Promise<string> {
  if ((await lab.node('cp-1').tryExec(['docker', 'image', 'inspect', image])).code !== 0)
    await lab.node('cp-1').exec(['docker', 'pull', image]);
  const docker = dockerOf(lab.node('cp-1'));
  const [repository = '', tag = ''] = name.split(':');
  await docker.getImage(image).tag({ repo: `${host}/${repository}`, tag });
  const taggedImage = docker.getImage(`${host}/${name}`);
  const pushing = await taggedImage.push({ authconfig: { ...login, serveraddress: host } });
  const lines = await new Promise<{ error?: string }[]>((resolve, reject) => {
    docker.modem.followProgress(pushing, (error, output) => (error === null ? resolve(output) : reject(error)));
  });
  const failure = lines.find(({ error }) => error !== undefined)?.error;
  if (failure !== undefined) throw new Error(`${name} could not be pushed: ${failure}`);
  await taggedImage.remove();
  return `${host}/${name}`;
}
