/** Translates Commander's help and parse errors, which it creates in English only. */
import type { CommanderError, HelpConfiguration, Option } from 'commander';
import { RaftyardError } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { type Style, width, wrap } from './print/style.js';

/** Below this number of columns, descriptions are not wrapped, as in Commander. */
const MIN_COLUMNS = 40;

/** Titles and placeholders by Commander's English ones. */
const TITLES: Readonly<Record<string, Message>> = {
  'Usage:': msg`Usage:`,
  'Arguments:': msg`Arguments:`,
  'Options:': msg`Options:`,
  'Global Options:': msg`Global options:`,
  'Commands:': msg`Commands:`,
  '[options]': msg`[options]`,
  '[command]': msg`[command]`,
};

/** Returns the help configuration. Descriptions are message templates, which are the keys of their translations. */
export function helpIn(style: Style): HelpConfiguration {
  const { say } = style;
  const inWords = (template: string): string => say({ template, values: [] });
  const inPlace = (usage: string): string => usage.replace(/\[\w+\]/g, (word) => say(TITLES[word] ?? word));
  const optionText = ({ description, argChoices, defaultValue, required, optional }: Option): string => {
    const more = [
      ...(argChoices === undefined ? [] : [msg`choices: ${argChoices}`]),
      ...(defaultValue === undefined || !(required || optional)
        ? []
        : [msg`default: ${String(defaultValue)}`]),
    ];
    const text = inWords(description);
    return more.length === 0 ? text : `${text} (${say(more).join('; ')})`;
  };
  return {
    showGlobalOptions: true,
    displayWidth: width,
    boxWrap: (text, columns) => (columns < MIN_COLUMNS ? text : wrap(text, columns)),
    // Any other title is the message template of a command group.
    styleTitle: (title) => say(TITLES[title] ?? `${inWords(title)}:`),
    styleUsage: inPlace,
    // The usage has the arguments as they were declared.
    subcommandTerm: (command) =>
      command.commands.length === 0 ? `${command.name()} ${command.usage()}` : command.name(),
    styleSubcommandTerm: inPlace,
    commandDescription: (command) => inWords(command.description()),
    subcommandDescription: (command) => inWords(command.description()),
    argumentDescription: (argument) => inWords(argument.description),
    optionDescription: optionText,
  };
}

/** By Commander's error code: a pattern for the values in its message, and our message with them. */
const USAGE: Readonly<Record<string, readonly [RegExp, (...values: string[]) => Message]>> = {
  'commander.unknownOption': [/option '(.*)'/s, (option = '') => msg`unknown option '${option}'`],
  'commander.unknownCommand': [/command '(.*)'/s, (command = '') => msg`unknown command '${command}'`],
  'commander.missingArgument': [
    /argument '(.*)'/s,
    (argument = '') => msg`missing required argument '${argument}'`,
  ],
  'commander.optionMissingArgument': [
    /option '(.*)'/s,
    (option = '') => msg`option '${option}' argument missing`,
  ],
  'commander.missingMandatoryOptionValue': [
    /option '(.*)'/s,
    (option = '') => msg`required option '${option}' not specified`,
  ],
  'commander.excessArguments': [
    /Expected (\d+) .* got (\d+)/s,
    (wanted = '', given = '') => msg`too many arguments: expected ${wanted}, got ${given}`,
  ],
  'commander.invalidArgument': [
    /option '(.*)' argument '(.*)' is invalid\. Allowed choices are (.*)\./s,
    (option = '', value = '', choices = '') =>
      msg`option '${option}' argument '${value}' is invalid; allowed: ${choices.split(', ')}`,
  ],
  'commander.help': [/^/, () => msg`no command given`],
};

/** Converts a parse error to one of ours; unknown ones keep Commander's message. */
export function usageError({ code, message }: CommanderError): RaftyardError {
  const [form, say] = USAGE[code] ?? [];
  const found = form?.exec(message);
  const [, alike] = /\(Did you mean (?:one of )?(.+)\?\)$/.exec(message) ?? [];
  return new RaftyardError(
    'usage',
    found && say ? say(...found.slice(1)) : message.replace(/^error: /, ''),
    alike === undefined ? {} : { hint: msg`Did you mean ${alike.split(', ')}?` },
  );
}
