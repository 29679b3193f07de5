import type { CertificateRequest } from '../../../../cluster/certificates/certificate.ts';

/** The certificate that the scheduler on cp-1 should have. */
export const certificate: CertificateRequest = {
  kind: 'scheduler',
  authority: 'kubernetes',
  node: 'cp-1',
  commonName: 'system:kube-scheduler',
  organizations: ['system:kube-scheduler'],
  dnsNames: ['localhost'],
  ipAddresses: ['127.0.0.1'],
  usages: ['client', 'server'],
  lifetimeHours: 720,
  renewBeforeHours: 240,
};
