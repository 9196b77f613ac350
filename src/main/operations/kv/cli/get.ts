/** `raftyard kv get|export`, with the output of Consul's commands: https://developer.hashicorp.com/consul/commands/kv */
import { clean } from '../../../../shared/clean.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { StoredKey } from '../../../../shared/live/index.js';
import { complete, gapOf, type Listed, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { EXIT } from '../../../cli/exit.js';
import { completeness, type Keys } from '../changes.js';
import { exportedKeys, readTree } from '../export.js';
import { incomplete, type KvOptions, keysOf, pathFrom } from './common.js';
import { detailedText } from './detailed.js';

type Entries = ReadonlyMap<string, StoredKey>;

/** A pipe loses the exit code, so a partial result is not printed unasked. @throws RaftyardError blocked */
function accepted<T>(app: App, reading: Listed<T>, { allowPartial }: KvOptions) {
  if (reading.state === 'partial' && allowPartial !== true) throw incomplete(reading.gap);
  const state = completeness(gapOf(reading));
  for (const warning of state.warnings) app.note(warning);
  return { found: visibleIn(reading), state };
}

/** Prints the bytes as they are, except that a terminal receives no control sequences. */
function print({ io }: App, bytes: Buffer): void {
  if (io.stdout.isTTY) io.stdout.write(clean(bytes.toString()));
  else io.raw.stdout.write(bytes);
}

const entriesOf = (found: Entries) => [...found].map(([key, one]) => ({ key, ...one }));

async function readOne(keys: Keys, key: string): Promise<Listed<Entries>> {
  const { stored } = await keys.read({ folders: [], keys: [key] });
  if (stored.size > 0) return complete(stored);
  throw new RaftyardError('blocked', msg`no key exists at ${key}`, {
    hint: msg`To read the keys below a path, add --recurse.`,
  });
}

function valueBytes(found: Entries, { base64, detailed, keys, recurse }: KvOptions): Buffer {
  const parts = [...found].map(([key, one]) => {
    const [name, value] = [Buffer.from(key).toString('latin1'), base64 ? one.base64 : atob(one.base64)];
    if (detailed) return `${detailedText(name, one, keys ? null : value)}\n`;
    return recurse ? `${name}:${value}\n` : `${value}\n`;
  });
  return Buffer.from(parts.join(detailed ? '\n' : ''), 'latin1');
}

export async function get(app: App, file: string, word: string, options: KvOptions): Promise<number> {
  const path = pathFrom(word);
  const { recurse = false, keys: namesOnly = false, detailed = false } = options;
  if (path === '' && !recurse && !namesOnly)
    throw new RaftyardError('usage', msg`name a key, or add --recurse or --keys`);
  const keys = await keysOf(app, file, options);
  if (namesOnly && (app.json || !(recurse && detailed))) {
    const { found, state } = accepted(app, await keys.names([path], { deep: recurse }), options);
    if (app.json) await app.largeResult<'kv get'>({ keys: found, ...state });
    else print(app, Buffer.from(found.map((key) => `${key}\n`).join('')));
    return EXIT.good;
  }
  const { found, state } = accepted(app, await (recurse ? readTree : readOne)(keys, path), options);
  if (app.json) await app.largeResult<'kv get'>({ entries: entriesOf(found), ...state });
  else print(app, valueBytes(found, options));
  return EXIT.good;
}

export async function exportKeys(app: App, file: string, word: string, options: KvOptions): Promise<number> {
  const prefix = pathFrom(word);
  const { found, state } = accepted(app, await readTree(await keysOf(app, file, options), prefix), options);
  if (app.json) await app.largeResult<'kv export'>({ prefix, entries: entriesOf(found), ...state });
  else print(app, Buffer.from(exportedKeys(found)));
  return EXIT.good;
}
