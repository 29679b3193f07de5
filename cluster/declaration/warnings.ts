import { isRetiredAddon } from './addons.ts';
import type { Declaration } from './declaration.ts';
import { flagOf } from './extra-args.ts';
import { constraintsSchema } from './operations-schema.ts';
import { idlePools } from './pool-rules.ts';
import { poolOf } from './pools.ts';
import type { Pool } from './pools.ts';
import { problemAt } from './problem.ts';
import type { PathStep, Problem } from './problem.ts';
import type { ConfigDocument } from './service-options.ts';
import { parseSubnet, subnetContains } from './subnet.ts';
import { untestedVersion } from './version-rules.ts';

/** Warns about settings that are accepted, but are probably not what the user means. */
export function warningsFor(declaration: Declaration): Problem[] {
  return [
    ...untestedVersion(declaration),
    ...overwrittenFields(declaration),
    ...allocationWarnings(declaration),
    ...masterAttributes(declaration),
    ...idlePools(declaration),
    ...hastyCertificates(declaration),
    ...retiredAddons(declaration),
    ...settingsOfInventories(declaration),
  ];
}

/** Fields of component configurations that this program always overrides. */
const overwritten: { component: 'kubelet' | 'kube-proxy' | 'kube-scheduler'; fields: string[][] }[] = [
  {
    component: 'kubelet',
    fields: [
      ['tlsCertFile'],
      ['tlsPrivateKeyFile'],
      ['authentication', 'x509'],
      ['authentication', 'webhook'],
      ['authorization', 'mode'],
      ['clusterDNS'],
    ],
  },
  { component: 'kube-proxy', fields: [['clientConnection', 'kubeconfig']] },
  {
    component: 'kube-scheduler',
    fields: [
      ['clientConnection', 'kubeconfig'],
      ['leaderElection', 'leaderElect'],
    ],
  },
];

type Configured = Partial<Record<(typeof overwritten)[number]['component'], { config?: ConfigDocument }>>;

function overwrittenFields({ options, pools }: Declaration): Problem[] {
  return [
    ...overwrittenIn(['options'], options),
    ...pools.flatMap((pool, index) => overwrittenIn(['pools', index], pool)),
  ];
}

function overwrittenIn(steps: PathStep[], settings: Configured): Problem[] {
  return overwritten.flatMap(({ component, fields }) =>
    fields.flatMap((field) => {
      const value = inside(settings[component]?.config, field);
      if (value === undefined) return [];
      const finding = {
        code: 'managed-field',
        want: 'nothing here',
        hint: 'this field is set by the program: the value has no effect',
      };
      return [problemAt([...steps, component, 'config', ...field], value, finding)];
    }),
  );
}

function inside(config: ConfigDocument | undefined, field: string[]): unknown {
  return field.reduce<unknown>(
    (value, name) =>
      typeof value === 'object' && value !== null ? Object.getOwnPropertyDescriptor(value, name)?.value : undefined,
    config,
  );
}

/** Warns if pod CIDRs are set up by flags, as in CKE's documentation. Also warns if their range contains a node's address. */
function allocationWarnings({ options, nodes }: Declaration): Problem[] {
  return options['kube-controller-manager'].extra_args.flatMap((entry, index) => {
    const flag = flagOf(entry);
    if (flag?.name !== 'cluster-cidr') return [];
    const steps: PathStep[] = ['options', 'kube-controller-manager', 'extra_args', index];
    const subnet = parseSubnet(flag.value);
    const hit = nodes.find(({ address }) => subnet !== undefined && subnetContains(subnet, address));
    const today = problemAt(steps, entry, {
      code: 'older-form',
      want: `pod_subnet: ${flag.value}`,
      hint: 'pod_subnet says the same, and is checked',
    });
    if (hit === undefined) return [today];
    const hint = `overlap: the address of ${hit.name} lies inside, pods could get addresses of nodes`;
    return [today, problemAt(steps, entry, { code: 'address-in-subnet', want: 'a subnet without nodes in it', hint })];
  });
}

const MASTER = 'cke.cybozu.com/master';

function masterAttributes({ nodes, pools }: Declaration): Problem[] {
  const places = [
    ...pools.map((pool, index) => ({ steps: ['pools', index], ...pool })),
    ...nodes.flatMap((node, index) =>
      namesMaster(poolOf({ pools }, node)) ? [] : [{ steps: ['nodes', index], ...node }],
    ),
  ];
  return places.flatMap(({ steps, labels, taints }) => {
    const hint = 'it follows from control_plane and taint_control_plane';
    const finding = { code: 'managed-field', want: `no ${MASTER} here`, hint };
    return [
      ...(MASTER in labels ? [problemAt([...steps, 'labels', MASTER], labels[MASTER], finding)] : []),
      ...taints.flatMap(({ key }, taint) =>
        key === MASTER ? [problemAt([...steps, 'taints', taint, 'key'], key, finding)] : [],
      ),
    ];
  });
}

function namesMaster(pool: Pool | undefined): boolean {
  return pool !== undefined && (MASTER in pool.labels || pool.taints.some(({ key }) => key === MASTER));
}

/** With fewer hours than these, certificates expire when the manager is down for a night or a weekend. */
const shortHours = { lifetime_hours: 24, renew_before_hours: 8 };

function hastyCertificates({ certificates }: Declaration): Problem[] {
  return (['lifetime_hours', 'renew_before_hours'] as const).flatMap((field) => {
    if (certificates[field] >= shortHours[field]) return [];
    const hint = `an outage of the manager may last longer than this: certificates would expire before they are renewed`;
    const finding = { code: 'short-lifetime', want: `at least ${shortHours[field]}, except in tests`, hint };
    return [problemAt(['certificates', field], certificates[field], finding)];
  });
}

function retiredAddons({ addons }: Declaration): Problem[] {
  const finding = {
    code: 'retired-addon',
    want: 'an ingress controller that is maintained, such as contour',
    hint: 'its project has ended and no longer fixes vulnerabilities: move your Ingress objects to another one',
  };
  return addons.flatMap((addon, index) =>
    isRetiredAddon(addon) ? [problemAt(['addons', index, 'name'], addon.name, finding)] : [],
  );
}

/** Code of the warning about settings that need an inventory. Inventory templates don't get this warning. */
export const needsInventory = 'needs-inventory';

const unset = constraintsSchema.parse({});

/** Warns about settings that only have an effect if an inventory chooses the machines. */
function settingsOfInventories({ control_plane_tolerations, sabakan, constraints }: Declaration): Problem[] {
  const settings: { at: PathStep[]; value: unknown; isSet: boolean }[] = [
    {
      at: ['control_plane_tolerations'],
      value: control_plane_tolerations,
      isSet: control_plane_tolerations.length > 0,
    },
    { at: ['sabakan'], value: sabakan, isSet: sabakan !== undefined },
    ...(['minimum_workers_rate', 'maximum_repair_queue_entries'] as const).map((field) => ({
      at: ['constraints', field],
      value: constraints[field],
      isSet: constraints[field] !== unset[field],
    })),
  ];
  const want = 'an inventory that chooses the machines (docs/inventory.md)';
  const hint = 'without one, this field has no effect';
  return settings.flatMap(({ at, value, isSet }) =>
    isSet ? [problemAt(at, value, { code: needsInventory, want, hint })] : [],
  );
}
