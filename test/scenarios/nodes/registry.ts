import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process, { env } from 'node:process';
import { run as runProgram } from '../../../lab/command.ts';
import { registryProgram } from '../../../lab/servers/registry.ts';
import { dockerOf } from '../support/containers.ts';
import { declaredNames } from '../support/declaration.ts';
import { lab, until } from '../support/harness.ts';

const port = 5443;
const login = { username: 'robot', password: 'right-and-long' };

/** A registry on the lab's network bridge that requires a login and has a self-signed certificate. */
export interface Registry {
  /** `host:port`, as used in image names. */
  readonly host: string;
  /** `USERNAME:PASSWORD`. */
  readonly login: string;
  /** Pushes the lab's image `image` from cp-1 to the registry as `name`, and returns `host/name`. cp-1 does not keep the new tag. */
  push(image: string, name: string): Promise<string>;
  stop(): void;
}

/** Starts Debian's docker-registry, and makes the nodes trust its certificate, as an operator would. */
export async function startRegistry(): Promise<Registry> {
  const { gateway } = lab.record();
  const host = `${gateway}:${port}`;
  const directory = join(lab.paths.directory, 'registry');
  mkdirSync(join(directory, 'data'), { recursive: true });
  const pathOf = (name: string) => join(directory, name);
  const keyArguments = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', pathOf('key.pem')];
  const subjectArguments = ['-subj', '/CN=registry', '-addext', `subjectAltName=IP:${gateway}`];
  // Keep one certificate for the lifetime of the lab, because containerd reads the system's root CAs only once.
  if (!existsSync(pathOf('ca.crt')))
    await runProgram('openssl', [
      'req',
      '-x509',
      ...keyArguments,
      '-days',
      '2',
      ...subjectArguments,
      '-out',
      pathOf('ca.crt'),
    ]);
  writeFileSync(pathOf('htpasswd'), `${login.username}:${await bcrypt(login.password)}\n`, { mode: 0o600 });
  writeFileSync(pathOf('config.yml'), configuration(host, pathOf));
  const child = spawn(await registryProgram(), ['serve', pathOf('config.yml')], { stdio: 'ignore', env: { ...env } });
  const stop = () => void child.kill('SIGKILL');
  process.once('exit', stop);
  await until('the registry', () => asksForLogin(host, pathOf('ca.crt')), { seconds: 30 });
  for (const name of declaredNames) await installRegistryCa(name, host, readFileSync(pathOf('ca.crt'), 'utf8'));
  return {
    host,
    login: `${login.username}:${login.password}`,
    push: (image, name) => pushToRegistry(host, image, name),
    stop,
  };
}

const bcrypt = (password: string): Promise<string> =>
  runProgram('perl', ['-e', 'print crypt($ARGV[0], q($2y$05$abcdefghijklmnopqrstuu))', password]);

function configuration(host: string, pathOf: (name: string) => string): string {
  return JSON.stringify({
    version: 0.1,
    storage: { filesystem: { rootdirectory: pathOf('data') } },
    http: { addr: host, tls: { certificate: pathOf('ca.crt'), key: pathOf('key.pem') } },
    auth: { htpasswd: { realm: 'lab', path: pathOf('htpasswd') } },
  });
}

async function asksForLogin(host: string, caFile: string): Promise<true | undefined> {
  const argv = ['--silent', '--output', '/dev/null', '--write-out', '%{http_code}', '--cacert', caFile];
  return (await runProgram('curl', [...argv, `https://${host}/v2/`])) === '401' || undefined;
}

/** Installs the CA on a node. Docker reads certs.d at each pull; containerd reads the system's root CAs only at its first pull. */
async function installRegistryCa(name: string, host: string, caPem: string): Promise<void> {
  const [docker, system] = [`/etc/docker/certs.d/${host}`, '/etc/ssl/certs'];
  const script = `mkdir -p ${docker} ${system} && tee ${docker}/ca.crt >>${system}/ca-certificates.crt`;
  await lab.node(name).exec(['sh', '-ec', script], caPem);
}

async function pushToRegistry(host: string, image: string, name: string): Promise<string> {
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
