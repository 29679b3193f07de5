import { type Command, Help } from 'commander';

/** Minimum width of the description column, in characters. With less room, a description goes below its command or option. */
const minDescriptionWidth = 34;

/** Keeps help readable in narrow terminals, down to 60 columns. */
export function withReadableHelp(command: Command): Command {
  return command.configureHelp({
    minWidthToWrap: 20,
    // List subcommands by name only. Each subcommand's own help shows its arguments.
    subcommandTerm: (sub) => sub.name(),
    formatItem(term, termWidth, description, helper) {
      const width = helper.helpWidth ?? 80;
      if (description === '' || width - termWidth - 4 >= minDescriptionWidth)
        return Help.prototype.formatItem.call(this, term, termWidth, description, helper);
      const lines = helper.boxWrap(description, width - 6).split('\n');
      return [`  ${term}`, ...lines.map((line) => `      ${line}`)].join('\n');
    },
  });
}
