/** Suggests `raftyard doctor` for the cluster that another command found sick. */
import { RaftyardError } from '../../shared/errors.js';
import { quote } from '../../shared/shell/index.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { App } from './app.js';

/** Returns an option with each of its values. */
export const optionWords = (name: string, values: string | readonly string[] = []): string[] =>
  [values].flat().flatMap((value) => [name, value]);

/** @param words the document, or the options that name the cluster */
export function doctorAdvice({ options }: App, words: readonly string[]): Message {
  const all = ['raftyard', 'doctor', ...words, ...optionWords('--ssh-client', options.sshClient)];
  return msg`To find the cause: ${all.map((word) => quote(word)).join(' ')}`;
}

export const sickCluster = (advice: Message): Message => msg`the cluster is unhealthy. ${advice}`;

/** Returns a handler that prints the advice after an error with one of these codes. */
export const adviseOn =
  (app: App, advice: Message, ...codes: RaftyardError['code'][]) =>
  (error: unknown): never => {
    if (error instanceof RaftyardError && codes.includes(error.code)) app.noteLast(advice);
    throw error;
  };
