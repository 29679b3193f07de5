import type { DeclarationParts } from '../declaration.ts';
import { flagOf } from '../extra-args.ts';
import { problemAt } from '../problems/problem.ts';
import type { Finding, PathStep, Problem } from '../problems/problem.ts';
import { closestName } from '../problems/suggestion.ts';
import type { ConfigDocument } from '../service-options.ts';
import { admissionFlags, requiredAdmissionPlugins } from '../versions/admission-plugins.ts';
import { minors, type Minor } from '../versions/minors.ts';
import { minorsUpTo, parseVersion } from '../versions/versions.ts';

/** The components that accept Kubernetes feature gates. */
const componentsWithFeatureGates = [
  'kube-api',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
  'kubelet',
] as const;

type KubernetesComponent = (typeof componentsWithFeatureGates)[number];

type Settings = Partial<Record<KubernetesComponent, { extra_args: string[]; config?: ConfigDocument }>>;

/** Reports flags, feature gates and admission plug-ins that would prevent the declared Kubernetes version from starting (D-11). */
export function unsupportedSettingProblems({
  fields: { kubernetes_version, options, pools = [] },
}: DeclarationParts): Problem[] {
  const minorsUpToDeclared = minorsUpTo<Minor>(minors, parseVersion(kubernetes_version ?? ''));
  const sections: { steps: PathStep[]; settings: Settings }[] = [
    { steps: ['options'], settings: options ?? {} },
    ...pools.map((settings, index) => ({ steps: ['pools', index], settings })),
  ];
  return sections.flatMap(({ steps, settings }) =>
    componentsWithFeatureGates.flatMap((component) => {
      const { extra_args: entries = [], config } = settings[component] ?? {};
      return [
        ...entries.flatMap((entry, index) =>
          extraArgFindings(minorsUpToDeclared, component, entry).map((finding) =>
            problemAt([...steps, component, 'extra_args', index], entry, finding),
          ),
        ),
        ...Object.entries(config?.['featureGates'] ?? {}).flatMap(([gate, value]) => {
          const finding = gateFinding(minorsUpToDeclared, { gate, on: value === true });
          return finding ? [problemAt([...steps, component, 'config', 'featureGates', gate], value, finding)] : [];
        }),
      ];
    }),
  );
}

/**
 * The minor versions up to and including the declared version, newest first. With this order, a feature gate that was locked and later
 * removed is reported as removed.
 */
type MinorsUpToDeclared = [name: string, minor: Minor][];

function extraArgFindings(
  minorsUpToDeclared: MinorsUpToDeclared,
  component: KubernetesComponent,
  entry: string,
): Finding[] {
  const flag = flagOf(entry);
  if (flag === undefined) return [];
  if (flag.name === 'feature-gates')
    return flag.value.split(',').flatMap((pair) => gateFinding(minorsUpToDeclared, gateOf(pair)) ?? []);
  if (component === 'kube-api' && admissionFlags.includes(flag.name)) return pluginFindings(minorsUpToDeclared, flag);
  if (component !== 'kubelet') return [];
  const removedIn = minorsUpToDeclared.find(([, { withdrawn }]) => withdrawn?.kubeletFlags.includes(flag.name));
  return removedIn
    ? [refusal({ code: 'removed-flag', setting: `--${flag.name}`, why: `Kubernetes ${removedIn[0]} has removed it` })]
    : [];
}

/**
 * Checks the admission plug-ins that a flag lists. The list is parsed as the API server parses it: names are separated by commas, and may
 * be in double quotes.
 */
function pluginFindings([newest]: MinorsUpToDeclared, flag: { name: string; value: string }): Finding[] {
  if (newest === undefined) return [];
  const [minor, { admissionPlugins }] = newest;
  return (flag.value.match(/[^",]+/g) ?? []).flatMap((name): Finding[] => {
    if (!admissionPlugins.includes(name))
      return [
        {
          code: 'unknown-admission-plugin',
          want: closestName(name, admissionPlugins) ?? `no ${name} here`,
          hint: `Kubernetes ${minor} has no admission plug-in ${name}: API servers would not start`,
        },
      ];
    if (flag.name === 'disable-admission-plugins' && requiredAdmissionPlugins.includes(name))
      return [
        {
          code: 'required-admission-plugin',
          want: `no ${name} here`,
          hint: `this program always enables ${name}: API servers would not start with a flag that also disables it`,
        },
      ];
    return [];
  });
}

/** Parses one entry of --feature-gates, such as `NodeSwap=false` or `kube:NodeSwap=false`. */
function gateOf(pair: string): { gate: string; on: boolean } {
  const [name = '', value = ''] = pair.split('=');
  return { gate: name.trim().replace(/^.*:/, ''), on: /^(true|t|1)$/i.test(value.trim()) };
}

function gateFinding(
  minorsUpToDeclared: MinorsUpToDeclared,
  { gate, on }: { gate: string; on: boolean },
): Finding | undefined {
  for (const [name, { withdrawn: { gates = [], lockedOn = [], lockedOff = [] } = {} }] of minorsUpToDeclared) {
    if (gates.includes(gate))
      return refusal({ code: 'removed-feature-gate', setting: gate, why: `Kubernetes ${name} has removed ${gate}` });
    if ((on ? lockedOff : lockedOn).includes(gate))
      return refusal({
        code: 'locked-feature-gate',
        setting: `${gate}=${on}`,
        why: `Kubernetes ${name} has locked ${gate} to ${!on}`,
      });
  }
  return undefined;
}

const refusal = ({ code, setting, why }: { code: string; setting: string; why: string }): Finding => ({
  code,
  want: `no ${setting} here`,
  hint: `${why}: the component would not start`,
});
