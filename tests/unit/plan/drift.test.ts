import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { ContainerFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import {
  type Drift,
  driftOf,
  isConverged,
  type PlanSecrets,
  planApply,
} from '../../../src/shared/plan/index.js';
import { msg, renderMessages } from '../../../src/shared/text/index.js';
import { isSecured } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { changed } from '../capabilities/registrar/fixture.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { FIXTURES, recordedCluster } from './recorded.js';
import { applied, at, KNOWN, secured } from './secured.js';

const topology = threeServers();
const bare = bareFacts(topology);
const there = appliedFacts(topology, bare, planApply(topology, bare));

/** The hosts as applied, with one of them changed. */
function after(change: (found: ReachableFacts) => Partial<ReachableFacts>, host = 'docker02'): Facts {
  const found = there[host];
  if (found?.reachable !== true) throw new Error(`no facts of ${host}`);
  return { ...there, [host]: { ...found, ...change(found) } };
}

const container = (change: Partial<ContainerFacts>) =>
  after(({ containers }) => ({ containers: containers.map((one) => ({ ...one, ...change })) }));

function driftIn(facts: Facts, wanted: Topology = topology): Drift {
  const plan = planApply(wanted, facts);
  const drift = driftOf(wanted, facts, plan);
  // The plan and its drift never disagree.
  expect(drift.state === 'none').toBe(isConverged(plan) && drift.groups.length === 0);
  return drift;
}

const optionText = (drift: Drift): Record<string, readonly string[]> =>
  Object.fromEntries(
    drift.groups.map(({ cause, differences }) => [
      cause,
      differences.map(({ what }) => renderMessages(what)),
    ]),
  );

describe('drift', () => {
  it('is absent when everything matches the last apply', () => {
    expect(driftIn(there)).toEqual({ state: 'none', groups: [], unseen: [] });
  });

  it('names a missing and a stopped container', () => {
    expect(optionText(driftIn(after(() => ({ containers: [], agent: undefined }) as never)))).toMatchObject({
      missing: [expect.stringContaining('there is no container')],
    });
    expect(optionText(driftIn(container({ running: false })))).toMatchObject({
      missing: [expect.stringContaining('is stopped')],
    });
  });

  it('names the options of a changed command, and never their values', () => {
    const had = there['docker02'];
    const command = had?.reachable === true ? (had.containers[0]?.command ?? []) : [];
    const drift = driftIn(container({ command: [...command, '-encrypt=a-secret', '-log-level', 'trace'] }));
    const [line = ''] = optionText(drift)['container'] ?? [];
    expect(line).toMatch(/-encrypt, -log-level/);
    expect(JSON.stringify(renderMessages(drift))).not.toContain('a-secret');
    expect(drift.groups.map(({ ways }) => ways.map(({ by }) => by))).toEqual([['apply', 'document']]);
  });

  it('names a container that someone else created, and explains how to adopt it', () => {
    const drift = driftIn(container({ labels: {} }));
    expect(optionText(drift)).toEqual({ foreign: [expect.stringContaining('was not created by Raftyard')] });
    expect(renderMessages(drift.groups[0]?.differences[0]?.hint)).toContain('raftyard adopt');
  });

  it('names edited files, closed ports and MinQuorum', () => {
    const edited = after(({ workdir }) => ({
      workdir: { ...workdir, files: workdir.files.map((file) => ({ ...file, sha256: 'another' })) },
    }));
    expect(optionText(driftIn(edited))['file']?.[0]).toMatch(/: edited manually$/);
    const closed = after(({ firewall }) => ({
      firewall: { ...firewall, runtime: firewall.runtime.slice(1) },
    }));
    expect(optionText(driftIn(closed))).toEqual({
      firewall: [expect.stringMatching(/^firewalld is missing: /)],
    });
    const lowered = after(
      ({ agent }) => ({ ...(agent && { agent: { ...agent, autopilot: { minQuorum: 0 } } }) }),
      'docker01',
    );
    expect(optionText(driftIn(lowered))).toEqual({ autopilot: ['dc1: MinQuorum 0'] });
  });

  it('names a server that votes and is in no document', () => {
    const joined = after(
      ({ agent }) => ({
        ...(agent && {
          agent: {
            ...agent,
            peers: [...agent.peers, '192.0.2.99:8300'],
            members: [...(agent.members ?? []), { name: 'stray', address: '192.0.2.99', alive: true }],
          },
        }),
      }),
      'docker01',
    );
    expect(optionText(driftIn(joined))).toEqual({ member: ['stray (192.0.2.99) is a voter in dc1'] });
  });

  it('puts what a removed node left into one group', () => {
    const [datacenter] = topology.datacenters;
    const smaller = {
      ...topology,
      datacenters: datacenter === undefined ? [] : [{ ...datacenter, nodes: datacenter.nodes.slice(0, 2) }],
    };
    const drift = optionText(driftIn(there, smaller));
    expect(drift['former']).toEqual(
      expect.arrayContaining([expect.stringContaining('a member'), expect.stringContaining('the container')]),
    );
    expect(drift).not.toHaveProperty('missing');
  });

  it('is unknown where a host cannot be reached, and known where another one differs', () => {
    const away: Facts = {
      ...there,
      docker03: {
        host: 'docker03',
        reachable: false,
        error: new RaftyardError('host-unreachable', msg`no route`).toEnvelope(),
      },
    };
    expect(driftIn(away)).toMatchObject({ state: 'unknown', groups: [], unseen: [{ host: 'docker03' }] });
    const both = { ...container({ running: false }), docker03: away['docker03'] } as Facts;
    expect(driftIn(both)).toMatchObject({ state: 'drift', unseen: [{ host: 'docker03' }] });
  });

  it('is unknown rather than a false alarm on a computer without the cluster’s keys', () => {
    const facts = at([3, 3, 3], applied(secured));
    const seen = (secrets: PlanSecrets | undefined) =>
      driftOf(secured, facts, planApply(secured, facts, secrets === undefined ? {} : { secrets }));
    expect(seen(KNOWN).state).toBe('none');
    const none = { rotate: false, digest: () => undefined };
    expect(seen(none)).toMatchObject({ state: 'unknown', groups: [] });
    expect(seen(undefined)).toMatchObject({ state: 'unknown', groups: [] });
  });
});

describe.each([
  ['a locked vault', {}],
  ['an empty vault', { secrets: { rotate: false, digest: () => undefined } }],
])('drift with %s', (_name, options) => {
  const releases = join(FIXTURES, 'deployed-by');
  const clusters = readdirSync(releases)
    .flatMap((commit) =>
      readdirSync(join(releases, commit)).map((file) => ({
        name: `${commit}/${file}`,
        ...recordedCluster(file.replace('.json', ''), 'unchanged', commit),
      })),
    )
    .filter(({ name, topology }) => isSecured(topology.secure) && !name.endsWith('/imported.json'));

  it.each(clusters)('finds no more than with the secrets in $name', (cluster) => {
    const { topology, facts } = cluster;
    const known = driftOf(topology, facts, planApply(topology, facts, cluster.options));
    const blind = driftOf(topology, facts, planApply(topology, facts, options));
    expect(blind.state).not.toBe('none');
    expect(Object.values(optionText(known)).flat()).toEqual(
      expect.arrayContaining(Object.values(optionText(blind)).flat()),
    );
  });

  it('still shows an agent that is stopped', () => {
    const { topology, facts } = recordedCluster('tls');
    const stopped = changed(facts, ({ host, containers }) =>
      host === 'docker02'
        ? { containers: containers.map((one) => ({ ...one, running: false })), listeners: [] }
        : {},
    );
    expect(optionText(driftOf(topology, stopped, planApply(topology, stopped, options)))).toEqual({
      missing: ['node2: consul02 is stopped'],
    });
  });
});
