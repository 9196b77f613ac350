/** `raftyard --help` as the build has printed it (vite.help.config.ts), so that it needs neither the parser nor its commands. */
import type { Language } from '../../shared/text/index.js';
import type { Io } from './io.js';
import { languageOf } from './language.js';

export interface PreparedHelp {
  readonly language: Language;
  /** The width at which it is wrapped. */
  readonly columns: number;
  readonly text: string;
}

/** Filled in by the build; widest first. */
declare const PREPARED_HELP: readonly PreparedHelp[];

/** Returns the widest help that fits, in the language of the locale; undefined if the terminal is narrower than all. */
export function preparedHelp(env: Io['env'], columns: number): string | undefined {
  const language = languageOf([], env);
  return PREPARED_HELP.find((help) => help.language === language && help.columns <= columns)?.text;
}
