import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import { trustedIssuers } from '../../cluster/certificates/trust.ts';
import { isObject } from '../../cluster/components/component-config.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import { isSecret, serviceToCertify } from '../../cluster/resources/user/definition.ts';
import { webhookIssuerNames } from '../../cluster/resources/user/findings.ts';
import { withCaBundle, wantsCaInjection } from '../../cluster/resources/user/ca-injection.ts';
import type { StoredResource } from './resource-store.ts';
import type { Vault } from '../vault/vault.ts';

/**
 * A user-defined object, completed with data from Vault. That data may be secret, so the completed object is sent only to the API server.
 */
export interface FilledResource extends Pick<AppliedResource, 'trusts' | 'certificate'> {
  object: KubernetesObject;
}

interface FillContext {
  vault: Pick<Vault, 'resourceSecret' | 'authorityBundle' | 'issue'>;
  declaration: Declaration;
}

/**
 * Completes an object with data from Vault. A Secret gets its data, plus a new certificate if the Secret requests one. An object with
 * webhooks gets the CA bundle if the object requests CA injection.
 * @throws CkeError with one of the Vault codes; VaultFailed means that the failure concerns only this object
 */
export async function fillFromVault(
  context: FillContext,
  { object, secretVersion = 0 }: StoredResource,
): Promise<FilledResource> {
  if (wantsCaInjection(object)) return withWebhookCaBundle(context, object);
  if (!isSecret(object)) return { object };
  const { vault, declaration } = context;
  const { namespace = 'default', name } = object.metadata;
  const stored = await vault.resourceSecret({ cluster: declaration.name, namespace, name });
  // Applying the Secret without its data would delete the data in the cluster.
  if ((stored?.version ?? 0) < secretVersion) throw secretDataLostError({ namespace, name, secretVersion });
  const withData = { ...object, ...(stored && { data: stored.data }) };
  const service = serviceToCertify(object);
  return service === undefined ? { object: withData } : withCertificate(context, withData, service);
}

async function withWebhookCaBundle(
  { vault, declaration }: FillContext,
  object: KubernetesObject,
): Promise<FilledResource> {
  const issuers = trustedIssuers(declaration.trust, 'kubernetes-webhook');
  const bundle = await vault.authorityBundle({
    cluster: declaration.name,
    authority: 'kubernetes-webhook',
    ...(issuers && { issuers }),
  });
  return { object: withCaBundle(object, base64(bundle)), trusts: webhookIssuerNames(declaration) };
}

async function withCertificate(
  { vault, declaration }: FillContext,
  object: KubernetesObject,
  service: { namespace: string; name: string },
): Promise<FilledResource> {
  const request = certificateRequest({ kind: 'webhook', declaration, service });
  const { certificate, privateKey, issued } = await vault.issue({ cluster: declaration.name, request });
  const data = isObject(object['data']) ? object['data'] : {};
  return {
    object: {
      ...object,
      type: 'kubernetes.io/tls',
      data: { ...data, 'tls.crt': base64(certificate), 'tls.key': base64(privateKey) },
    },
    certificate: { ...issued, ...(request.issuer !== undefined && { issuer: request.issuer }) },
  };
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');

function secretDataLostError(secret: { namespace: string; name: string; secretVersion: number }): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `Vault lacks version ${secret.secretVersion} of the data of Secret ${secret.namespace}/${secret.name}`,
    fix: 'cke-client resource set FILE, where FILE contains the Secret',
    remedy: 'never',
  });
}
