/** Determines which agent options of an imported container a document can represent. */
import { agentOption } from '../topology/fields.js';
import type { AgentOption } from './agent.js';
import { imageFamily } from './image.js';

/** Options that have a dedicated document key, although `agentOptions` accepts them too. */
const WITH_KEYS: ReadonlySet<string> = new Set(
  'advertise-wan join-wan start-join-wan retry-join-wan retry-interval-wan retry-max-wan'.split(' '),
);
/** Options that Raftyard derives from the document, or that have no effect on a running cluster. */
const EXPRESSED: ReadonlySet<string> = new Set(
  (
    'server advertise bootstrap bootstrap-expect join start-join retry-join retry-interval retry-max node datacenter dc ' +
    'client ui'
  ).split(' '),
);
/** Options whose values may be or contain secrets. */
const SECRET: ReadonlySet<string> = new Set(['atlas-token', 'encrypt', 'hcl']);
const LONGEST = 1024;

const written = ({ name, value }: AgentOption): string =>
  value === undefined ? `-${name}` : `-${name}=${value}`;
const isCarried = (option: AgentOption): boolean =>
  agentOption(written(option)) === undefined && written(option).length <= LONGEST;

/** Returns the options for the document's `agentOptions`. */
export const carriedOptions = (options: readonly AgentOption[]): string[] =>
  options
    .filter((option) => option.name !== '' && !WITH_KEYS.has(option.name) && isCarried(option))
    .map(written);

/** Returns the options that a document cannot represent, such as `-encrypt`, omitting values that may be secrets. */
export function droppedOptions(options: readonly AgentOption[], image: string): string[] {
  const { dataDir, configDir } = imageFamily(image);
  return options
    .filter(({ name }) => name !== '' && !EXPRESSED.has(name) && !WITH_KEYS.has(name))
    .filter(
      ({ name, value }) =>
        !(name === 'data-dir' && value === dataDir) && !(name === 'config-dir' && value === configDir),
    )
    .filter((option) => !isCarried(option))
    .map((option) => (SECRET.has(option.name) ? `-${option.name}` : written(option)));
}
