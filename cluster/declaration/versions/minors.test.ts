import { describe, expect, test } from 'vitest';
import { componentSpec, componentsOf } from '../../components/component-spec.ts';
import { defaultImages } from '../images.ts';
import { minors, newestMinor, supportedMinors } from './minors.ts';
import { parseAcceptedDeclaration, parseDeclaration } from '../parse/parse.ts';
import { accepted, document, options, refused } from '../testing/minimal.ts';

const documentWithVersion = (version: string, extraFields = '') =>
  document({ x: `kubernetes_version: ${version}\n${extraFields}` });
const untested = 'untested_version: true';

describe('a Kubernetes minor version that came out after this release', () => {
  test('is refused, and the hint names the field that allows it', () => {
    expect(refused(documentWithVersion('1.38.0'))).toMatchObject([
      { code: 'unsupported-version', path: '/kubernetes_version', hint: expect.stringContaining(untested) },
    ]);
  });

  test('is accepted with untested_version, with a warning, and is treated like the newest known minor version', () => {
    const result = parseDeclaration(documentWithVersion('1.38.0', untested));
    expect(result).toMatchObject({
      outcome: 'accepted',
      declaration: { kubernetes_version: '1.38.0', images: { etcd: defaultImages('1.37.3').etcd } },
      warnings: [{ code: 'untested-version', hint: expect.stringContaining('treats that version like 1.37') }],
    });
  });

  test('stays in use on an existing cluster after kubernetes_version and untested_version are removed from the file', () => {
    expect(parseDeclaration(document(), { kubernetesVersion: '1.38.0' })).toMatchObject({
      outcome: 'accepted',
      declaration: { kubernetes_version: '1.38.0' },
    });
  });
});

test.each(['1.32.9', '2.0.0'])(
  'untested_version does not allow an old version or a new major version: %s',
  (version) => {
    const [problem] = refused(documentWithVersion(version, untested));
    expect(problem).toMatchObject({ code: 'unsupported-version' });
    expect(problem?.hint).not.toContain(untested);
  },
);

test('untested_version changes nothing for a known minor version', () => {
  const { untested_version: _, ...declaration } = accepted(documentWithVersion('1.36.8', untested));
  expect(accepted(documentWithVersion('1.36.8'))).toMatchObject(declaration);
  expect(parseDeclaration(documentWithVersion('1.36.8', untested)).warnings).toEqual([]);
});

const kubelet = (fields: string) => options('kubelet', fields).options;
const gates = (text: string) =>
  kubelet(`config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, featureGates: {${text}}}`);

// `acceptedBy` is the last version that accepts the setting, and `refusedBy` is the first version that refuses it.
// prettier-ignore
const withdrawn = [
  { what: 'a flag', acceptedBy: '1.34.4', refusedBy: '1.35.0', fields: kubelet('extra_args: [--pod-infra-container-image=pause]'), path: '/options/kubelet/extra_args/0', hint: /1\.35 has removed it/ },
  { what: 'a flag with underscores', acceptedBy: '1.36.8', refusedBy: '1.37.0', fields: kubelet('extra_args: [--storage_driver_db=x]'), path: '/options/kubelet/extra_args/0', hint: /1\.37 has removed it/ },
  { what: 'a flag in a pool', acceptedBy: '1.33.13', refusedBy: '1.34.0', fields: 'pools: [{name: a, kubelet: {extra_args: [--register-schedulable=false]}}]', path: '/pools/0/kubelet/extra_args/0', hint: /1\.34 has removed it/ },
  { what: 'a feature gate', acceptedBy: '1.36.8', refusedBy: '1.37.0', fields: options('kube-api', 'extra_args: ["--feature-gates=NodeLogQuery=true,SidecarContainers=true"]').options, path: '/options/kube-api/extra_args/0', hint: /1\.37 has removed SidecarContainers/ },
  { what: 'a feature gate of all components', acceptedBy: '1.34.4', refusedBy: '1.35.0', fields: options('kube-proxy', 'extra_args: ["--feature-gates=ComponentSLIs=true"]').options, path: '/options/kube-proxy/extra_args/0', hint: /1\.35 has removed ComponentSLIs/ },
  { what: 'a feature gate that is locked to true', acceptedBy: '1.33.13', refusedBy: '1.34.0', fields: gates('NodeSwap: false'), path: '/options/kubelet/config/featureGates/NodeSwap', hint: /1\.34 has locked NodeSwap to true/ },
  { what: 'a feature gate that is locked to false', acceptedBy: '1.35.12', refusedBy: '1.36.0', fields: options('kube-scheduler', 'extra_args: ["--feature-gates=kube:GitRepoVolumeDriver=true"]').options, path: '/options/kube-scheduler/extra_args/0', hint: /1\.36 has locked GitRepoVolumeDriver to false/ },
  { what: 'an admission plug-in', acceptedBy: '1.36.8', refusedBy: '1.37.0', fields: options('kube-api', 'extra_args: ["--disable-admission-plugins=PodSecurity,JobValidation"]').options, path: '/options/kube-api/extra_args/0', hint: /1\.37 has no admission plug-in JobValidation/ },
  { what: 'a flag of etcd', acceptedBy: '1.36.8', refusedBy: '1.37.0', fields: options('etcd', 'extra_args: [--experimental-initial-corrupt-check]').options, path: '/options/etcd/extra_args/0', hint: /etcd 3\.7 has removed --experimental-initial-corrupt-check/ },
];

test('each unknown admission plug-in in a flag is reported as a separate problem', () => {
  const entry = '--enable-admission-plugins=NodeRestriction,PodGroupWorkloadExists,JobValidation';
  const problems = refused(documentWithVersion('1.35.12', options('kube-api', `extra_args: ["${entry}"]`).options));
  expect(problems.map(({ want }) => want)).toEqual(['no PodGroupWorkloadExists here', 'no JobValidation here']);
});

test('the newest minor version is the last entry in the table of supported versions', () => {
  expect(supportedMinors.at(-1)).toBe(newestMinor);
});

describe('flags, feature gates and plug-ins that Kubernetes has withdrawn', () => {
  test.each(withdrawn)(
    '$what is accepted for $acceptedBy and refused for $refusedBy',
    ({ acceptedBy, refusedBy, fields, path, hint }) => {
      expect(accepted(documentWithVersion(acceptedBy, fields))).toMatchObject({ kubernetes_version: acceptedBy });
      expect(refused(documentWithVersion(refusedBy, fields))).toMatchObject([
        { path, hint: expect.stringMatching(hint) },
      ]);
      expect(
        parseAcceptedDeclaration({ text: documentWithVersion(refusedBy, fields) }),
        'a stored declaration is not validated again',
      ).toMatchObject({
        outcome: 'opened',
      });
    },
  );

  test.each(Object.values(minors))(
    'the flags that this program sets for Kubernetes $tested use nothing that was withdrawn',
    ({ tested }) => {
      const declaration = accepted(documentWithVersion(tested));
      const flags = declaration.nodes.flatMap((node) =>
        componentsOf(declaration, node).flatMap((component) => {
          if (component === 'etcd' || component.endsWith('rivers')) return [];
          const { command } = componentSpec({ declaration, node, component }).container;
          const name = component === 'kube-apiserver' ? 'kube-api' : component;
          const checkedFlags = command.filter((flag) => name === 'kubelet' || flag.startsWith('--feature-gates='));
          return checkedFlags.map((flag) => ({ name, flag }));
        }),
      );
      expect(flags.map(({ flag }) => flag)).toContain('--feature-gates=CoordinatedLeaderElection=true');
      for (const { name, flag } of flags) {
        const result = parseDeclaration(
          documentWithVersion(tested, options(name, `extra_args: [${JSON.stringify(flag)}]`).options),
        );
        const codes = result.outcome === 'refused' ? result.problems.map(({ code }) => code) : [];
        expect(
          codes.filter((code) => /^(removed|locked)-/.test(code)),
          flag,
        ).toEqual([]);
      }
    },
  );
});
