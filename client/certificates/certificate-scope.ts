import { type Command, Option } from 'commander';
import { certificateKinds, type CertificateKind } from '../../cluster/certificates/certificate.ts';
import { certificateLocations } from '../../cluster/certificates/holders.ts';
import { components } from '../../cluster/components/component.ts';
import type { CertificateScope } from '../../cluster/certificates/view.ts';

export interface ScopeOptions {
  kind?: CertificateKind;
  node?: string;
}

/** The choices for `--kind`: the kinds of certificates that are installed on nodes. */
const kinds = certificateKinds.filter((kind) =>
  components.some((component) => component === certificateLocations[kind].holder),
);

export function withScopeOptions(command: Command): Command {
  return command
    .addOption(new Option('--kind <kind>', 'only certificates of this kind').choices(kinds))
    .addOption(new Option('--node <name>', 'only certificates of this node'));
}

/** Returns the scope that `--kind` and `--node` select. Without these flags, the scope covers all certificates. */
export function certificateScope({ kind, node }: ScopeOptions): CertificateScope {
  return { ...(kind && { kind }), ...(node !== undefined && { node }) };
}
