import type { Mapping, ReportOldSyntax } from '../mapping.ts';
import { flagOf } from '../extra-args.ts';

/** Admission plug-ins of the API server. Each constant is named after the first minor of Kubernetes with exactly that list. */
export const admissionPluginsIn1_33 = [
  'AlwaysAdmit',
  'AlwaysDeny',
  'AlwaysPullImages',
  'CertificateApproval',
  'CertificateSigning',
  'CertificateSubjectRestriction',
  'ClusterTrustBundleAttest',
  'DefaultIngressClass',
  'DefaultStorageClass',
  'DefaultTolerationSeconds',
  'DenyServiceExternalIPs',
  'EventRateLimit',
  'ExtendedResourceToleration',
  'ImagePolicyWebhook',
  'LimitPodHardAntiAffinityTopology',
  'LimitRanger',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'NamespaceAutoProvision',
  'NamespaceExists',
  'NamespaceLifecycle',
  'NodeRestriction',
  'OwnerReferencesPermissionEnforcement',
  'PersistentVolumeClaimResize',
  'PodNodeSelector',
  'PodSecurity',
  'PodTolerationRestriction',
  'PodTopologyLabels',
  'Priority',
  'ResourceQuota',
  'RuntimeClass',
  'ServiceAccount',
  'StorageObjectInUseProtection',
  'TaintNodesByCondition',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
];

export const admissionPluginsIn1_35 = [...admissionPluginsIn1_33, 'NodeDeclaredFeatureValidator'];

export const admissionPluginsIn1_37 = [...admissionPluginsIn1_35, 'PodGroupProtection', 'PodResizeValidator'];

/** 1.36 has all plug-ins of 1.37, plus two that 1.37 removed. */
export const admissionPluginsIn1_36 = [...admissionPluginsIn1_37, 'JobValidation', 'PodGroupWorkloadExists'];

/** Admission plug-ins that Kubernetes has removed. An API server does not start if a flag names one of them. */
const removedPlugins = new Set([
  'DenyEscalatingExec',
  'DenyExecOnPrivileged',
  'Initializers',
  'PersistentVolumeLabel',
  'PodPreset',
  'PodSecurityPolicy',
  'SecurityContextDeny',
]);

/** Admission plug-ins that this program always enables. An API server does not start if `extra_args` also disables one of them. */
export const requiredAdmissionPlugins = ['NodeRestriction', 'DenyServiceExternalIPs'];

/** Flags of kube-apiserver that name admission plug-ins. */
export const admissionFlags = ['enable-admission-plugins', 'disable-admission-plugins'];

/** Drops admission plug-ins that no longer exist in Kubernetes from `options.kube-api.extra_args`. */
export function dropRemovedAdmissionPlugins(options: Mapping, report: ReportOldSyntax): void {
  const kubeApi: unknown = options['kube-api'];
  if (typeof kubeApi !== 'object' || kubeApi === null || !('extra_args' in kubeApi)) return;
  const entries: unknown = kubeApi.extra_args;
  if (!Array.isArray(entries)) return;
  kubeApi.extra_args = entries.flatMap((entry: unknown, index) => {
    const flag = typeof entry === 'string' ? flagOf(entry) : undefined;
    if (flag === undefined || !admissionFlags.includes(flag.name)) return [entry];
    const plugins = flag.value.split(',');
    const kept = plugins.filter((plugin) => !removedPlugins.has(plugin.trim()));
    if (kept.length === plugins.length) return [entry];
    const replacement = kept.length === 0 ? [] : [`--${flag.name}=${kept.join(',')}`];
    const gone = plugins.filter((plugin) => removedPlugins.has(plugin.trim())).join(', ');
    report(
      ['options', 'kube-api', 'extra_args', index],
      entry,
      replacement[0] ?? 'nothing here',
      `${kept.length === 0 ? 'remove this flag' : `write ${replacement[0]}`}, because Kubernetes has removed ${gone}`,
    );
    return replacement;
  });
}
