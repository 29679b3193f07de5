import type { Declaration } from '../../declaration/declaration.ts';
import { defaultsOf, type PodSecurity } from '../../declaration/defaults.ts';
import { flagValue } from '../../declaration/extra-args.ts';
import { textFile } from '../files.ts';
import type { FileSpec } from '../spec.ts';
import { blockYaml } from '../yaml-text.ts';

const path = '/etc/kubernetes/apiserver/admission.yml';
const flag = 'admission-control-config-file';

/**
 * Returns the flags that set the Pod Security Standard for namespaces without Pod Security labels. Returns no flags if the user has
 * declared their own admission configuration.
 */
export function admissionArgs(declaration: Declaration): string[] {
  return podSecurityOf(declaration) ? [`--${flag}=${path}`] : [];
}

/** Returns the admission configuration file that the flag from `admissionArgs` points to. */
export function admissionFiles(declaration: Declaration): FileSpec[] {
  const levels = podSecurityOf(declaration);
  if (levels === undefined) return [];
  const configuration = {
    apiVersion: 'pod-security.admission.config.k8s.io/v1',
    kind: 'PodSecurityConfiguration',
    defaults: { ...levels },
    // System pods run in kube-system, and need the host network and host paths.
    exemptions: { namespaces: ['kube-system'] },
  };
  const text = blockYaml({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [{ name: 'PodSecurity', configuration }],
  });
  return [textFile(path, text)];
}

function podSecurityOf({ defaults, options }: Declaration): PodSecurity | undefined {
  return flagValue(options['kube-api'].extra_args, flag) === undefined ? defaultsOf(defaults).podSecurity : undefined;
}
