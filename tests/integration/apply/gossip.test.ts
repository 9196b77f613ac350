/** Gossip encryption: enabled on a running cluster, and key rotation. tls.test.ts deploys a cluster that has it from the start. */

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import type { ClusterSecrets } from '../../../src/main/engine/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { GOSSIP_KEY } from '../../../src/shared/desired/index.js';
import { changeCount } from '../../../src/shared/plan/index.js';
import type { Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import {
  applyTo,
  bareHosts,
  onHost,
  planFor,
  rangeDocument,
  rootScript,
  statusOf,
  until,
} from '../support/range.js';
import { secretsIn } from '../support/secrets.js';
import { secretsFor } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';
import { lostOf, ONE_ELECTION_MS, writingWhile } from '../support/writing.js';

const SECURE = { secure: { ...NOT_SECURED, gossip: true } };

/** What each agent says of its own gossip, in document order. */
async function gossip(topology: Topology): Promise<unknown[]> {
  return await Promise.all(
    topology.hosts.map(({ name }) =>
      onHost(topology, name, async (connection) => (await consulApi(connection).self()).gossip),
    ),
  );
}

const ENCRYPTED = { encrypted: true, verifyOutgoing: true, verifyIncoming: true };
const everywhere = <T>(topology: Topology, value: T): T[] => topology.hosts.map(() => value);

/** The keys that each host's agent has, in document order. */
async function keys(topology: Topology): Promise<string[][]> {
  return await Promise.all(
    topology.hosts.map(({ name }) =>
      onHost(topology, name, async (connection) => [
        ...new Set((await consulApi(connection).keyring()).flatMap((pool) => Object.keys(pool.keys))),
      ]),
    ),
  );
}

const changesLeft = async (topology: Topology, secrets: ClusterSecrets): Promise<number> =>
  changeCount(await planFor(topology, { secrets: secrets.forPlan() }));

const kinds = (steps: readonly Step[], kind: Step['action']['kind']): Step[] =>
  steps.filter((step) => step.action.kind === kind);

let topology: Topology;
/** Every agent answers and is healthy. */
const settled = (): Promise<void> =>
  until('all is well', 60_000, async () => (await statusOf(topology)).problems.length === 0);

beforeAll(async () => {
  topology = await rangeDocument(SECURE);
  await bareHosts(topology);
}, 240_000);
afterAll(async () => {
  await bareHosts(topology);
}, 120_000);

describe('a cluster with unencrypted gossip', () => {
  beforeEach(afterEarlierSteps);
  let secrets: ClusterSecrets;
  beforeAll(async () => {
    const { summary } = await applyTo(await rangeDocument());
    expect(summary.result).toBe('done');
    secrets = await secretsFor(topology);
  }, 120_000);

  it('refuses encryption without a store for the key, or while an agent is down', async () => {
    const homeless = await planFor(topology);
    expect(homeless.issues.filter((issue) => issue.severity === 'blocker')).toMatchObject([
      { code: 'secrets-needed' },
    ]);
    const away = topology.hosts[2]?.name ?? '';
    await rootScript(topology, away, 'docker stop -t 10 consul03');
    const lonely = await planFor(topology, { secrets: secrets.forPlan() });
    expect(lonely.issues.filter((issue) => issue.severity === 'blocker')).toMatchObject([
      { code: 'everyone-needed', host: away },
    ]);
    await rootScript(topology, away, 'docker start consul03');
    await expect
      .poll(() => statusOf(topology).then(({ problems }) => problems), { timeout: 60_000 })
      .toEqual([]);
  });

  it('is encrypted in three rounds with concurrent writes, even if a run is interrupted', async () => {
    const stop = new AbortController();
    let cut = '';
    const written = await writingWhile(topology, async () => {
      const first = await applyTo(topology, {
        secrets,
        signal: stop.signal,
        onStep: (event) => {
          // In the second round, when one agent is ahead of the others.
          if (event.type !== 'step' || event.state !== 'done' || !english(event.title).includes('(round 2'))
            return;
          cut = english(event.title);
          stop.abort();
        },
      });
      expect(first.summary.result).toBe('cancelled');
      expect(cut).toContain('round 2 of 3');
      await settled();
      const rest = await planFor(topology, { secrets: secrets.forPlan() });
      // Agents already in the second round restart once more, the others twice.
      expect(kinds(rest.steps, 'container-restart')).toHaveLength(2 + 3);
      expect(kinds(rest.steps, 'container-replace')).toHaveLength(0);
      const second = await applyTo(topology, { secrets });
      expect(second.summary.failed).toEqual([]);
      expect(second.summary.result).toBe('done');
    });
    expect(await gossip(topology)).toEqual(everywhere(topology, ENCRYPTED));
    expect(await changesLeft(topology, secrets)).toBe(0);
    expect(written.longestGapMs).toBeLessThan(ONE_ELECTION_MS);
    expect(written.acknowledged.length).toBeGreaterThan(20);
    expect(await lostOf(topology, written)).toEqual([]);
  }, 400_000);

  it('rotates its key without a restart, and resumes an interrupted rotation', {
    tags: ['further'],
    timeout: 120_000,
  }, async () => {
    const old = secrets.value(GOSSIP_KEY);
    expect(await keys(topology)).toEqual(everywhere(topology, [old]));
    await secrets.makeNextKey();
    const stop = new AbortController();
    const first = await applyTo(topology, {
      secrets,
      signal: stop.signal,
      onStep: (event) => {
        if (event.type === 'step' && event.state === 'done' && event.step.includes('keyring')) stop.abort();
      },
    });
    expect(first.summary.result).toBe('cancelled');
    expect((await keys(topology)).map((each) => each.length)).toEqual(everywhere(topology, 2));
    // A plain apply detects the pending key.
    const second = await applyTo(topology, { secrets });
    expect(second.summary.failed).toEqual([]);
    expect(second.summary.result).toBe('done');
    const now = secrets.value(GOSSIP_KEY);
    expect(now).not.toBe(old);
    expect(await keys(topology)).toEqual(everywhere(topology, [now]));
    for (const { plan } of [first, second])
      expect(kinds(plan.steps, 'container-restart').concat(kinds(plan.steps, 'container-replace'))).toEqual(
        [],
      );
    expect(JSON.stringify([first, second])).not.toContain(old);
    expect(JSON.stringify([first, second])).not.toContain(now);
    expect(await changesLeft(topology, secrets)).toBe(0);
    expect((await statusOf(topology)).problems).toEqual([]);
  });

  it('blocks the plan if the local key differs or is missing, or if encryption is turned off', async () => {
    const other = await planFor(topology, { secrets: (await secretsFor(topology)).forPlan() });
    expect(other.issues.filter((issue) => issue.severity === 'blocker').map(({ code }) => code)).toEqual(
      everywhere(topology, 'other-key'),
    );
    const empty = await secretsIn(topology, memoryStore());
    const lost = await planFor(topology, { secrets: empty.forPlan() });
    expect(lost.issues.filter((issue) => issue.severity === 'blocker').map(({ code }) => code)).toEqual(
      everywhere(topology, 'secrets-missing'),
    );
    const off = await planFor(await rangeDocument());
    expect(off.issues.filter((issue) => issue.severity === 'blocker').map(({ code }) => code)).toEqual(
      everywhere(topology, 'gossip-off'),
    );
  });
});
