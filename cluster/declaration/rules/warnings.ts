import { isRetiredAddon } from '../addons.ts';
import type { Declaration } from '../declaration.ts';
import { defaultsOf } from '../defaults.ts';
import { flagOf } from '../extra-args.ts';
import { poolOf } from '../pools.ts';
import type { Pool } from '../pools.ts';
import { problemAt } from '../problems/problem.ts';
import type { PathStep, Problem } from '../problems/problem.ts';
import { constraintsSchema } from '../schema/operations-schema.ts';
import type { ConfigDocument } from '../service-options.ts';
import { parseSubnet, subnetContains } from '../subnet.ts';
import { kubeletSections } from './network-rules.ts';
import { networkAddonWarnings } from './pod-network-rules.ts';
import { emptyPoolWarnings } from './pool-rules.ts';
import { untestedVersionWarnings } from './version-rules.ts';

/** Warns about settings that are accepted, but are probably not what the user means. */
export function warningsFor(declaration: Declaration): Problem[] {
  return [
    ...untestedVersionWarnings(declaration),
    ...overwrittenFields(declaration),
    ...clusterCidrFlagWarnings(declaration),
    ...masterLabelAndTaintWarnings(declaration),
    ...emptyPoolWarnings(declaration),
    ...shortLivedCertificates(declaration),
    ...retiredAddons(declaration),
    ...networkAddonWarnings(declaration),
    ...kubeletBindWarnings(declaration),
    ...inventoryOnlyWarnings(declaration),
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

type ComponentConfigs = Partial<Record<(typeof overwritten)[number]['component'], { config?: ConfigDocument }>>;

function overwrittenFields({ options, pools }: Declaration): Problem[] {
  return [
    ...overwrittenIn(['options'], options),
    ...pools.flatMap((pool, index) => overwrittenIn(['pools', index], pool)),
  ];
}

function overwrittenIn(path: PathStep[], settings: ComponentConfigs): Problem[] {
  return overwritten.flatMap(({ component, fields }) =>
    fields.flatMap((field) => {
      const value = configValueAt(settings[component]?.config, field);
      if (value === undefined) return [];
      const finding = {
        code: 'managed-field',
        want: 'nothing here',
        hint: 'this field is set by the program: the value has no effect',
      };
      return [problemAt([...path, component, 'config', ...field], value, finding)];
    }),
  );
}

function configValueAt(config: ConfigDocument | undefined, field: string[]): unknown {
  return field.reduce<unknown>(
    (value, name) =>
      typeof value === 'object' && value !== null ? Object.getOwnPropertyDescriptor(value, name)?.value : undefined,
    config,
  );
}

/**
 * Warns if the pod subnet is set with the flag --cluster-cidr, as in the original CKE, instead of with `pod_subnet`. Also warns if that
 * subnet contains a node's address.
 */
function clusterCidrFlagWarnings({ options, nodes }: Declaration): Problem[] {
  return options['kube-controller-manager'].extra_args.flatMap((entry, index) => {
    const flag = flagOf(entry);
    if (flag?.name !== 'cluster-cidr') return [];
    const steps: PathStep[] = ['options', 'kube-controller-manager', 'extra_args', index];
    const subnet = parseSubnet(flag.value);
    const nodeInSubnet = nodes.find(({ address }) => subnet !== undefined && subnetContains(subnet, address));
    const olderForm = problemAt(steps, entry, {
      code: 'older-form',
      want: `pod_subnet: ${flag.value}`,
      hint: 'use pod_subnet instead: it has the same effect, and its value is validated',
    });
    if (nodeInSubnet === undefined) return [olderForm];
    const hint = `this subnet contains the address of ${nodeInSubnet.name}, so a pod could get the same address as a node`;
    return [
      olderForm,
      problemAt(steps, entry, { code: 'address-in-subnet', want: 'a subnet without nodes in it', hint }),
    ];
  });
}

/** A kubelet that sees its host needs no bind mounts, and a mount at another path keeps it from seeing the host (`kubeletSeesHost`). */
function kubeletBindWarnings(declaration: Declaration): Problem[] {
  if (defaultsOf(declaration.defaults).kubeletSees !== 'its host') return [];
  return kubeletSections(declaration).flatMap(({ steps, kubelet }) =>
    kubelet.extra_binds.map(({ source, destination }, index) => {
      const hint =
        source === destination
          ? 'with defaults: 3 the kubelet sees its host, and does not need this mount; a cluster of an earlier generation still does'
          : `even with defaults: 3, this mount confines the kubelet to its container, where hostPath volumes with a type or a subPath don't work: let the kubelet use ${source} directly`;
      return problemAt([...steps, 'extra_binds', index], destination, {
        code: 'kubelet-bind',
        want: 'nothing here',
        hint,
      });
    }),
  );
}

const MASTER = 'cke.cybozu.com/master';

function masterLabelAndTaintWarnings({ nodes, pools }: Declaration): Problem[] {
  const poolsAndNodes = [
    ...pools.map((pool, index) => ({ steps: ['pools', index], ...pool })),
    ...nodes.flatMap((node, index) =>
      hasMasterLabelOrTaint(poolOf({ pools }, node)) ? [] : [{ steps: ['nodes', index], ...node }],
    ),
  ];
  return poolsAndNodes.flatMap(({ steps, labels, taints }) => {
    const hint = 'this program sets the label and the taint itself, based on control_plane and taint_control_plane';
    const finding = { code: 'managed-field', want: `no ${MASTER} here`, hint };
    return [
      ...(MASTER in labels ? [problemAt([...steps, 'labels', MASTER], labels[MASTER], finding)] : []),
      ...taints.flatMap(({ key }, taintIndex) =>
        key === MASTER ? [problemAt([...steps, 'taints', taintIndex, 'key'], key, finding)] : [],
      ),
    ];
  });
}

function hasMasterLabelOrTaint(pool: Pool | undefined): boolean {
  return pool !== undefined && (MASTER in pool.labels || pool.taints.some(({ key }) => key === MASTER));
}

/** With lower values for these settings, certificates can expire while the manager is down for a night or a weekend. */
const minRecommendedHours = { lifetime_hours: 24, renew_before_hours: 8 };

function shortLivedCertificates({ certificates }: Declaration): Problem[] {
  return (['lifetime_hours', 'renew_before_hours'] as const).flatMap((field) => {
    if (certificates[field] >= minRecommendedHours[field]) return [];
    const hint = `if the manager is down for longer than this many hours, certificates expire before they are renewed`;
    const finding = { code: 'short-lifetime', want: `at least ${minRecommendedHours[field]}, except in tests`, hint };
    return [problemAt(['certificates', field], certificates[field], finding)];
  });
}

function retiredAddons({ addons }: Declaration): Problem[] {
  const finding = {
    code: 'retired-addon',
    want: 'an ingress controller that is maintained, such as contour',
    hint: 'this add-on is no longer maintained and gets no security fixes: move your Ingress objects to another controller',
  };
  return addons.flatMap((addon, index) =>
    isRetiredAddon(addon) ? [problemAt(['addons', index, 'name'], addon.name, finding)] : [],
  );
}

/**
 * Code of the warning about settings that need an inventory of machines. inventory-template.ts suppresses this warning, because the nodes
 * of a template do come from an inventory.
 */
export const needsInventoryCode = 'needs-inventory';

const defaultConstraints = constraintsSchema.parse({});

/** Warns about settings that only have an effect if an inventory chooses the machines. */
function inventoryOnlyWarnings({ control_plane_tolerations, sabakan, constraints }: Declaration): Problem[] {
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
      isSet: constraints[field] !== defaultConstraints[field],
    })),
  ];
  const want = 'an inventory that chooses the machines (docs/operate/inventory.md)';
  const hint = 'without an inventory, this field has no effect';
  return settings.flatMap(({ at, value, isSet }) =>
    isSet ? [problemAt(at, value, { code: needsInventoryCode, want, hint })] : [],
  );
}
