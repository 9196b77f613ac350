import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { preflight } from '../../../src/main/engine/preflight/index.js';
import { topologyOf } from '../../../src/main/engine/state/topology-of.js';
import { documentOf } from '../../bench/lib/documents.mjs';

/** Runs preflight on 150 hosts, none of which responds. */
function look(signal: AbortSignal) {
  const logins = { all: 0, open: 0, most: 0 };
  const connect = async (): Promise<never> => {
    logins.all += 1;
    logins.open += 1;
    logins.most = Math.max(logins.most, logins.open);
    await turn();
    logins.open -= 1;
    throw new Error('no answer');
  };
  const context = {
    connector: { connect, close: async () => undefined },
    signal,
    journalDir: '',
    holder: '',
  };
  return { logins, facts: preflight(topologyOf(documentOf(150)), context) };
}

it('inspects every host, with limited concurrency', async () => {
  const { logins, facts } = look(new AbortController().signal);
  expect(Object.keys(await facts)).toHaveLength(150);
  expect(logins.most).toBe(64);
});

it('logs in to no further host once it is cancelled', async () => {
  const end = new AbortController();
  const { logins, facts } = look(end.signal);
  end.abort();
  await expect(facts).rejects.toMatchObject({ code: 'cancelled' });
  await turn();
  expect(logins.all).toBe(64);
});
