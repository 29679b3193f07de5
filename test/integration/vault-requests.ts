import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import {
  certificateKinds,
  type Authority,
  type CertificateKind,
  type CertificateRequest,
} from '../../cluster/certificates/certificate.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';

const plainDeclaration = {
  certificates: { lifetime_hours: 720, renew_before_hours: 240 },
  service_subnet: '10.100.0.0/16',
  options: accepted(document()).options,
};

const node = {
  name: 'cp-1',
  hostname: 'cp-1',
  address: '10.0.0.11',
  user: 'cke',
  control_plane: true,
  labels: {},
  annotations: {},
  taints: [],
  ssh: { port: 22 },
};

/** The request for this kind of certificate on the control plane cp-1, as catalogue.ts defines it. */
export function requestForKind(kind: CertificateKind, { sans }: { sans?: string[] } = {}): CertificateRequest {
  const declaration = {
    ...plainDeclaration,
    certificates: { ...plainDeclaration.certificates, ...(sans && { sans }) },
  };
  if (kind === 'webhook')
    return certificateRequest({ kind, declaration, service: { namespace: 'ops', name: 'guard' } });
  if (kind === 'etcd-user') return certificateRequest({ kind, declaration, user: 'backup' });
  return certificateRequest({ kind, declaration, node });
}

/** The request for the first kind of certificate that this authority signs. */
export function requestForAuthority(authority: Authority): CertificateRequest {
  const request = certificateKinds.map((kind) => requestForKind(kind)).find((one) => one.authority === authority);
  if (request === undefined) throw new Error(`${authority} signs no certificate`);
  return request;
}
