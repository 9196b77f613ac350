/** `raftyard completion` and `raftyard man`. Both are generated from the command tree. */

import type { Command, Help } from 'commander';
import { groupBy } from '../../../shared/group-by.js';
import { msg } from '../../../shared/text/index.js';
import type { App } from '../app.js';
import { EXIT } from '../exit.js';
import type { Style } from '../print/style.js';

/** Each script calls `raftyard complete` with the words so far, and falls back to file names if it returns nothing. */
export const COMPLETIONS = {
  bash: `_raftyard() {
  local IFS=$'\\n'
  COMPREPLY=($(raftyard complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" | cut -f1))
}
complete -o default -F _raftyard raftyard
`,
  zsh: `_raftyard() {
  local -a found
  found=(\${(f)"$(raftyard complete -- "\${(@)words[2,CURRENT]}" | tr '\\t' :)"})
  if (( $#found )); then _describe raftyard found; else _files; fi
}
compdef _raftyard raftyard
`,
  fish: `function __raftyard
  set -l word (commandline -ct)
  raftyard complete -- (commandline -opc)[2..] "$word" | string match '*'; or __fish_complete_path "$word"
end
complete -c raftyard -f -a '(__raftyard)'
`,
} as const;

const optionsOf = (help: Help, command: Command) => [
  ...help.visibleOptions(command),
  ...help.visibleGlobalOptions(command),
];

/** Returns the completions for the last word, one per line, each with its description after a tab. */
export function candidates(program: Command, words: readonly string[]): readonly string[] {
  const help = program.createHelp();
  const typed = words.at(-1) ?? '';
  const command = words
    .slice(0, -1)
    .reduce((parent, word) => parent.commands.find((one) => one.name() === word) ?? parent, program);
  const options = optionsOf(help, command);
  const open = options.find(({ long, required }) => required && long === words.at(-2));
  const all =
    open !== undefined
      ? (open.argChoices ?? [])
      : typed.startsWith('-')
        ? options.map((option) => `${option.long}\t${help.optionDescription(option)}`)
        : [
            ...help
              .visibleCommands(command)
              .map((one) => `${one.name()}\t${help.subcommandDescription(one)}`),
            ...(command.registeredArguments[0]?.argChoices ?? []),
          ];
  return all.filter((line) => line.startsWith(typed));
}

/** Returns the runnable commands by help group. The key is the message template of the group's title. */
export function commandGroups(program: Command): [string, Command[]][] {
  const help = program.createHelp();
  const children = (parent: Command): Command[] =>
    help.visibleCommands(parent).filter((command) => command.parent === parent);
  const leaves = (command: Command): Command[] =>
    command.commands.length === 0 ? [command] : children(command).flatMap(leaves);
  return [...groupBy(children(program), (command) => command.helpGroup())].map(([title, commands]) => [
    title,
    commands.flatMap(leaves),
  ]);
}

/** Escapes text for roff. Source: groff_man_style(7), groff_char(7) */
const roff = (text: string): string =>
  text.replaceAll('\\', '\\e').replaceAll('-', '\\-').replace(/^[.']/gm, '\\&$&');

/** Returns the manual page, in the language of the help. @param exitCodes text that describes the exit codes */
export function manual(program: Command, { say }: Style, exitCodes: string): string {
  const help = program.createHelp();
  const item = (term: string, text: string): string[] => ['.TP', `\\fB${roff(term)}\\fR`, roff(text)];
  const options = (command: Command): string[] =>
    command.options
      .filter(({ description }) => description !== '')
      .flatMap((one) => item(help.optionTerm(one), help.optionDescription(one)));
  const describe = (command: Command): string[] => [
    `.SS "${roff(help.styleUsage(help.commandUsage(command)))}"`,
    roff(help.commandDescription(command)),
    ...help.visibleArguments(command).flatMap((one) => item(one.name(), help.argumentDescription(one))),
    ...options(command),
  ];
  return [
    '.\\" -*- coding: UTF-8 -*-',
    `.TH RAFTYARD 1 "" "Raftyard ${program.version()}"`,
    '.nh',
    '.ad l',
    `.SH ${say(msg`NAME`)}`,
    roff(`raftyard - ${help.commandDescription(program)}`),
    `.SH ${say(msg`SYNOPSIS`)}`,
    roff(help.styleUsage(help.commandUsage(program))),
    `.SH ${say(msg`OPTIONS`)}`,
    ...options(program),
    ...commandGroups(program).flatMap(([template, commands]) => [
      `.SH "${say({ template, values: [] }).toUpperCase()}"`,
      ...commands.flatMap(describe),
    ]),
    `.SH ${say(msg`EXIT STATUS`)}`,
    `${roff(exitCodes)}\n`,
  ].join('\n');
}

/** `raftyard completion SHELL` */
export function completion(app: App, shell: keyof typeof COMPLETIONS): number {
  const script: string = COMPLETIONS[shell];
  if (app.json) app.result<'completion'>({ shell, script });
  else app.io.stdout.write(script);
  return EXIT.good;
}

/** `raftyard man` */
export function man(app: App, program: Command, exitCodes: string): number {
  const page = manual(program, app.style, exitCodes);
  if (app.json) app.result<'man'>({ page });
  else app.io.stdout.write(page);
  return EXIT.good;
}
