/** Text edits of a `config`, for the inspector. */
import { stringify } from 'yaml';
import { type Message, msg } from '../../text/message.js';
import type { DocumentPath } from '../document.js';
import { setField } from '../edits.js';
import { PRINT_OPTIONS } from '../serialise.js';
import { readSource } from '../source.js';
import { isMapping } from './values.js';

/** Returns a configuration as YAML; empty if there is none. @param config the value as written in the document */
export const configText = (config: unknown): string =>
  isMapping(config) && Object.keys(config).length > 0 ? stringify(config, PRINT_OPTIONS) : '';

/**
 * Returns the document with a configuration replaced, or removed if the input is blank; or why the input cannot be read. The document's
 * validation reports refused keys.
 * @param path `['config']`, `['serverConfig']`, `['clientConfig']`, or the path of a node's `config`
 * @param input YAML or JSON
 * @throws RaftyardError `invalid-topology` when the document is not readable YAML
 */
export function setConfig(
  text: string,
  path: DocumentPath,
  input: string,
): { readonly text: string } | { readonly error: Message } {
  const { value, report } = readSource(input);
  const first = report.findings().find(({ severity }) => severity === 'error');
  if (first !== undefined)
    return { error: msg`${first.message} (line ${first.line ?? 1}, column ${first.column ?? 1})` };
  const config = value ?? {};
  if (!isMapping(config)) return { error: msg`must be a mapping (key: value)` };
  return { text: setField(text, path, Object.keys(config).length === 0 ? undefined : config) };
}
