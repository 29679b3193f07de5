import type { NodeRequirements } from './requirements.ts';
import { unmetDockerRequirements } from './docker-requirements.ts';
import type { NodeFacts } from './facts.ts';
import { unmetFirewallRequirements } from './firewall-requirements.ts';
import { unmetKernelRequirements } from './kernel-requirements.ts';
import { advice, shellWord, type UnmetRequirement } from './unmet-requirement.ts';
import { installChrony } from './packages.ts';
import { unmetRuntimeRequirements } from './runtime-requirements.ts';

const maxSkewMilliseconds = 500;
const minMemoryMebibytes = 1536;
const minDiskMebibytes = 5120;

/** All unmet requirements of a node, in the order in which they are fixed. */
export function unmetRequirementsOf(facts: NodeFacts, requirements: NodeRequirements): UnmetRequirement[] {
  return [
    ...unmetClockRequirements(facts),
    ...unmetMemoryAndDiskRequirements(facts),
    ...unmetProcessorRequirements(facts, requirements),
    // The kernel is fixed before Docker: a Docker that has to turn on ip_forward itself also sets the policy of FORWARD to DROP.
    ...unmetKernelRequirements(facts, requirements),
    // The container runtime is fixed before Docker, because Docker runs its containers through containerd.
    ...unmetRuntimeRequirements(facts, requirements),
    ...unmetDockerRequirements(facts),
    ...unmetFirewallRequirements(facts, requirements),
    ...unmetPortRequirements(facts, requirements),
    ...unmetCniFileRequirements(facts, requirements),
  ];
}

function unmetClockRequirements({ clockOffset: { milliseconds, uncertainty }, system }: NodeFacts): UnmetRequirement[] {
  const skew = Math.max(0, Math.abs(milliseconds) - uncertainty);
  if (skew <= maxSkewMilliseconds) return [];
  return [
    { what: `its clock is off by ${skew} ms, want at most ${maxSkewMilliseconds} ms`, cure: installChrony(system) },
  ];
}

function unmetMemoryAndDiskRequirements({ memoryKilobytes, freeKilobytes }: NodeFacts): UnmetRequirement[] {
  const memory = Math.round((memoryKilobytes ?? Infinity) / 1024);
  const disk = Math.round((freeKilobytes ?? Infinity) / 1024);
  return [
    ...(memory < minMemoryMebibytes
      ? [{ what: `it has ${memory} MiB of memory`, cure: advice(`give it ${minMemoryMebibytes} MiB`) }]
      : []),
    ...(disk < minDiskMebibytes
      ? [
          {
            what: `/var/lib has ${disk} MiB free`,
            cure: advice(`free ${minDiskMebibytes} MiB, or give it a larger disk`),
          },
        ]
      : []),
  ];
}

function unmetProcessorRequirements({ processor }: NodeFacts, { amd64Images }: NodeRequirements): UnmetRequirement[] {
  if (processor === undefined || processor === 'x86_64') return [];
  return amd64Images.map((name) => ({
    what: `its processor is ${processor}, but the default ${name} image exists only for amd64`,
    cure: advice(
      `set images.${name} in the YAML to an image for the processors of all nodes, under another path or tag than the default, with ` +
        (name === 'unbound'
          ? 'sh, unbound, unbound-control and unbound-checkconf in its PATH'
          : 'an unbound_exporter that has the flag -web.reuse-port; or turn dns_exporter off'),
    ),
  }));
}

function unmetPortRequirements({ listening, running }: NodeFacts, { ports }: NodeRequirements): UnmetRequirement[] {
  return ports
    .filter(({ port, component }) => listening.includes(port) && !running.includes(component))
    .map(({ port, component }) => ({
      what: `port ${port} is in use, and ${component} needs it`,
      cure: advice(`find the program that uses it, and stop that program: ss -ltnp 'sport = :${port}'`),
    }));
}

/** Reports CNI configuration files that sort before the declared file, because container runtimes use the file that sorts first. */
function unmetCniFileRequirements({ cniFiles }: NodeFacts, { cni }: NodeRequirements): UnmetRequirement[] {
  if (cni === undefined) return [];
  return cniFiles
    .filter((name) => /\.(conf|conflist|json)$/.test(name) && name < cni.file)
    .map((name) => {
      const path = shellWord(`/etc/cni/net.d/${name}`);
      return {
        what: `/etc/cni/net.d/${name} comes before ${cni.file}, so pods would get the wrong network`,
        cure: advice(`mv ${path} ${path}.unused`),
      };
    });
}
