import type { Person } from './vault/login.ts';

/**
 * How a person gets a new login. Without `--role` the person would become an administrator,
 * and without `--ssh` the login file would point to ports on the person's own machine.
 */
export const newLoginText = ({ name, role = 'administrator' }: Person): string =>
  `on the manager, where you paste an operator's token for Vault: read -rs token; (umask 077; echo "$token" | docker compose run --rm -T login-file ${name} --role ${role} --ssh ${name}@MANAGER --vault-token-stdin > login.cke); then here, with that file: cke-client login login.cke`;
