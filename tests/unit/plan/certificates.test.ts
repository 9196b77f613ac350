/** Plans for expired and damaged certificates, for a client that becomes a server, and for checks that failed before. */
import { describe, expect, it } from 'vitest';
import {
  aclObjects,
  desiredNodes,
  secretPlaceholder,
  templateOf,
} from '../../../src/shared/desired/index.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { failedCheckPath } from '../../../src/shared/plan/cluster/check-markers.js';
import { driftOf } from '../../../src/shared/plan/drift.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, type PlanSecrets, planApply } from '../../../src/shared/plan/index.js';
import { describeApply } from '../../../src/shared/plan/request/apply.js';
import { certificateValidity } from '../../../src/shared/plan/security/certificate-dates.js';
import type { Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { FULLY_SECURED } from '../../../src/shared/topology/index.js';
import { newTopology } from '../../support/plain-topology.js';
import { appliedFacts, bareFacts } from './fixture.js';
import { before, blockers, knowing, STAGES, stepsOfKind, VALUES } from './secured.js';

const hosts = [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
// The version that the fixture's agents report.
const topology = newTopology({
  name: 'shop',
  hosts,
  servers: 3,
  image: 'hashicorp/consul:1.20.1',
  secure: FULLY_SECURED,
});
const nodes = desiredNodes(topology);
const names = [
  'tls-ca',
  ...nodes.flatMap(({ node }) => [`tls-cert/${node}`, `tls-key/${node}`]),
  ...aclObjects(topology).tokens.map(({ secret }) => secret),
];
const secrets = knowing({ ...VALUES, ...Object.fromEntries(names.map((name) => [name, name])) });
const ENDS = '2020-01-01T00:00:00.000Z';
const EMPTY = sha256Hex('');
const plan = (facts: Facts, known: PlanSecrets = secrets) => planApply(topology, facts, { secrets: known });
const hostsOf = (steps: readonly Step[]): string[] => steps.map(({ host }) => host);

/** Returns the facts of the applied cluster, with a change on each host. */
function cluster(change: (host: ReachableFacts, server: boolean) => ReachableFacts = (host) => host): Facts {
  const bare = bareFacts(topology);
  const done = appliedFacts(topology, bare, plan(bare));
  return Object.fromEntries(
    nodes.map(({ host: name, node, role, secret }) => {
      const host = done[name];
      if (host?.reachable !== true || host.agent === undefined || secret === undefined) throw new Error(name);
      const files = [{ path: secret.path, template: templateOf(secret) }, ...secret.files].map(
        ({ path, template }) => ({ path, mode: secret.mode, sha256: secrets.digest(template) ?? '' }),
      );
      const certificate = {
        sha256: secrets.digest(secretPlaceholder(`tls-cert/${node}`)) ?? '',
        ends: ENDS,
        expired: false,
      };
      const tls = {
        configured: true,
        verifyOutgoing: true,
        verifyIncoming: true,
        verifyServerHostname: true,
      };
      const whole = {
        ...host,
        ...(role === 'server' ? { certificate } : {}),
        agent: { ...host.agent, gossip: STAGES[3], tls, acl: { enabled: true, deny: true } },
        workdir: {
          ...host.workdir,
          files: [...host.workdir.files, ...files],
        },
      } as ReachableFacts;
      return [name, change(whole, role === 'server')];
    }),
  );
}

const withFiles = (host: ReachableFacts, ending: string, sha256: string): ReachableFacts => ({
  ...host,
  workdir: {
    ...host.workdir,
    files: host.workdir.files.map((file) => (file.path.endsWith(ending) ? { ...file, sha256 } : file)),
  },
});
const expired = ({ agent: _agent, ...host }: ReachableFacts, server: boolean): ReachableFacts =>
  server ? { ...host, certificate: { sha256: 'old', ends: ENDS, expired: true } } : host;

describe('certificates in a plan', () => {
  it('need nothing while the servers present the stored ones', () => {
    expect(changeCount(plan(cluster()))).toBe(0);
  });

  it('are reloaded if the files are fresh and the servers present expired ones, before quorum and clients', () => {
    const facts = cluster(expired);
    const made = plan(facts);
    const reloads = stepsOfKind(made, 'agent-reload');
    expect(blockers(made)).toEqual([]);
    expect(stepsOfKind(made, 'secret-file')).toEqual([]);
    expect(hostsOf(reloads)).toEqual(['docker01', 'docker02', 'docker03']);
    const restarts = stepsOfKind(made, 'container-restart');
    expect(restarts).toMatchObject([{ host: 'docker04', action: { unlessBack: true } }]);
    for (const step of [...restarts, ...stepsOfKind(made, 'quorum')])
      expect([...before(made, step)]).toEqual(expect.arrayContaining(reloads.map(({ id }) => id)));
    const reported = driftOf(topology, facts, made).groups.flatMap(({ differences }) => differences);
    expect(reported.map(({ what }) => english(what))).toContain(`node1: its certificate expired at ${ENDS}`);
  });

  it.each([
    ['are stopped', { running: false }],
    ['refuse to start after eight days', { offForS: 8 * 24 * 3600 }],
  ])('restart a client that waits for its own, once servers that %s are back', (_, state) => {
    const restartsWith = (client: 'silent' | 'answers' | 'denies') => {
      const facts = cluster(({ agent, ...host }, server) => {
        if (server) return { ...host, containers: host.containers.map((one) => ({ ...one, ...state })) };
        if (client === 'denies')
          return { ...host, unread: { agent: { cause: 'denied', reason: 'ACL not found' } } };
        return client === 'answers' && agent ? { ...host, agent: { ...agent, leader: '' } } : host;
      });
      const made = plan(facts);
      const [quorum] = stepsOfKind(made, 'quorum');
      const { purposes } = describeApply({ topology, facts, plan: made });
      expect(purposes.map(({ text }) => english(text)).join()).not.toContain('Reconfigure');
      return stepsOfKind(made, 'container-restart').map((step) => ({
        host: step.host,
        action: step.action,
        followsQuorum: [...before(made, step)].includes(quorum?.id ?? ''),
      }));
    };
    expect(restartsWith('silent')).toMatchObject([
      { host: 'docker04', action: { unlessBack: true }, followsQuorum: true },
    ]);
    expect([restartsWith('answers'), restartsWith('denies')]).toEqual([[], []]);
  });

  it('restart a client only once its file has the token of a reset', () => {
    const facts = cluster((host, server) => {
      const outdated = withFiles(host, '/secret.json', 'old');
      return server ? outdated : withFiles(expired(outdated, false), '/ca.pem', 'old');
    });
    const { steps } = plan(facts, { ...secrets, asked: 'reset-acl' });
    const order = steps.flatMap(({ host, action }) =>
      host === 'docker04' ? (action.kind === 'secret-file' ? action.path : action.kind) : [],
    );
    expect(order.join(' ')).toMatch(/ca\.pem \S+secret\.json container-restart agent-token/);
  });

  it('are renewed even if the re-creation of their agents has to wait for a leader', () => {
    const facts = cluster((host, server) => withFiles(expired(host, server), '/agent.pem', 'old'));
    const made = planApply({ ...topology, agentOptions: ['-log-level=debug'] }, facts, { secrets });
    expect(stepsOfKind(made, 'container-replace')).toEqual([]);
    expect(stepsOfKind(made, 'secret-file')).toHaveLength(3);
    expect(stepsOfKind(made, 'agent-reload')).toHaveLength(3);
  });

  it('are written again if their files are empty', () => {
    const made = plan(
      cluster(({ agent: _agent, certificate: _certificate, ...host }) => withFiles(host, '.pem', EMPTY)),
    );
    expect(blockers(made)).toEqual([]);
    expect(stepsOfKind(made, 'secret-file')).toHaveLength(10);
    expect(hostsOf(stepsOfKind(made, 'container-restart'))).toEqual(['docker04']);
  });

  it('cannot come from an expired CA', () => {
    const certificates = { nodes: new Map(), ca: { ends: ENDS, expired: true } };
    expect(blockers(plan(cluster(), { ...secrets, certificates }))).toEqual(['ca-expired']);
  });

  it('that stay on a host are named with their expiry', () => {
    const certificates = { nodes: new Map([['node3', ENDS]]) };
    expect(english(certificateValidity(topology, 'node3', { certificates }))).toContain(
      `valid until ${ENDS}`,
    );
    expect(english(certificateValidity(topology, 'node3', undefined))).toContain('up to 8760h');
  });
});

it('gives a client that becomes a server its new settings before it starts', () => {
  const datacenters = topology.datacenters.map((datacenter) => ({
    ...datacenter,
    nodes: datacenter.nodes.map((node) => ({ ...node, role: 'server' as const })),
  }));
  const made = planApply({ ...topology, datacenters }, cluster(), { secrets });
  const earlier = stepsOfKind(made, 'container-replace')
    .filter(({ host }) => host === 'docker04')
    .flatMap((step) => [...before(made, step)]);
  const settings = made.steps.flatMap(({ id, host, action }) =>
    host === 'docker04' &&
    earlier.includes(id) &&
    action.kind === 'secret-file' &&
    action.path.endsWith('secret.json')
      ? [JSON.parse(action.template)]
      : [],
  );
  expect(settings).toMatchObject([
    { auto_encrypt: { allow_tls: true }, acl: { tokens: { agent: expect.any(String) } } },
  ]);
});

it.each(['network-check', 'members'] as const)('repeats a failed %s before it removes the marker', (kind) => {
  const path = failedCheckPath(topology.workdir, kind);
  const facts = cluster((host) =>
    host.host === 'docker02'
      ? {
          ...host,
          workdir: { ...host.workdir, files: [...host.workdir.files, { path, mode: 0o644, sha256: EMPTY }] },
        }
      : host,
  );
  const made = plan(facts);
  const checks = stepsOfKind(made, kind).map(({ id }) => id);
  expect(checks).not.toEqual([]);
  expect(changeCount(made)).toBe(1);
  expect(stepsOfKind(made, 'file-remove')).toMatchObject([
    { host: 'docker02', action: { path }, needs: checks },
  ]);
  expect(stepsOfKind(planDestroy(topology, facts), 'file-remove').map(({ action }) => action)).toContainEqual(
    expect.objectContaining({ path }),
  );
});
