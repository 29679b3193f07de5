/** The person for whom a login file was created. */
export interface Person {
  name: string;
  /** The person's role; absent when the login has the worker's rights. */
  role?: string;
}

/**
 * Returns the instructions for getting a new login file. Without `--role`, the command would make the person an administrator. Without
 * `--ssh`, the client would look for the manager's servers on the person's own machine instead of tunnelling to the manager.
 */
export const newLoginText = ({ name, role = 'administrator' }: Person): string =>
  `on the manager, run this and paste an operator's token for Vault: read -rs token; (umask 077; echo "$token" | docker compose run --rm -T login-file ${name} --role ${role} --ssh ${name}@MANAGER --vault-token-stdin > login.cke); then copy login.cke to this machine and run: cke-client login login.cke`;
