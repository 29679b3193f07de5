import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withExamples } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function loginCommand(): Command {
  const command = new Command('login')
    .summary('log in to a remote manager')
    .description(
      `log in to a remote manager, with a login file that was created on that manager

The login is saved in ~/.config/cke-client. --config and CKE_CONFIG take precedence over the saved login.`,
    )
    .usage('[options] <file>')
    .argument('[file]', 'the output of login-file on the manager, or - for standard input')
    .action(lazyAction(async () => (await import('./login.ts')).login));
  return withExamples(withFileOption(command), [
    'cke-client login login.cke',
    'echo "$token" | ssh manager "cd cke && docker compose run --rm -T login-file alice --ssh manager --vault-token-stdin" | cke-client login -',
  ]);
}
