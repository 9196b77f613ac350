/** Plan, apply and plan again, on agents that answer as each version does. */

import { describe, expect, it } from 'vitest';
import { changeCount, type PlanSecrets, planApply } from '../../../../src/shared/plan/index.js';
import type { Plan } from '../../../../src/shared/plan/types.js';
import { english } from '../../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../../src/shared/topology/index.js';
import type { Secure, Topology } from '../../../../src/shared/topology/types.js';
import { newTopology } from '../../../support/plain-topology.js';
import { VERSIONS } from '../../consul-client/stand-in.js';
import { inOrder, StandInCluster, secretsKnown } from '../../support/stand-in-cluster.js';

const ALL: Secure = { gossip: true, tls: true, acl: true };
const FORMS: readonly (readonly [string, Secure])[] = [
  ['nothing', NOT_SECURED],
  ['gossip', { ...NOT_SECURED, gossip: true }],
  ['TLS', { ...NOT_SECURED, tls: true }],
  ['ACLs', { ...NOT_SECURED, acl: true }],
  ['all', ALL],
];

/** Three servers and a client. */
function documentOf(version: string, secure: Secure): Topology {
  const hosts = [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
  const made = newTopology({ name: 'shop', hosts, servers: 3, image: `hashicorp/consul:${version}`, secure });
  return { ...made, id: '11111111-2222-4333-8444-555555555555' };
}

const blockers = (plan: Plan): string[] =>
  plan.issues.filter(({ severity }) => severity === 'blocker').map(({ message }) => english(message));
const restarts = (plan: Plan): number =>
  plan.steps.filter(({ action }) => action.kind === 'container-restart').length;

async function planned(
  cluster: StandInCluster,
  topology: Topology,
  secrets?: Partial<PlanSecrets>,
): Promise<Plan> {
  const plan = planApply(topology, await cluster.preflight(topology), { secrets: secretsKnown(secrets) });
  expect(blockers(plan)).toEqual([]);
  return plan;
}

/** Runs the steps, or the first of them. */
function applied(
  cluster: StandInCluster,
  plan: Plan,
  most = Number.POSITIVE_INFINITY,
  each?: () => void,
): void {
  for (const step of inOrder(plan).slice(0, most)) {
    cluster.run(plan, step);
    each?.();
  }
}

const FIRST = new Map<string, Promise<Plan>>();
/** Returns a newly deployed cluster; the initial plan is the same each time. */
async function deployCluster(version: string, secure: Secure): Promise<StandInCluster> {
  const topology = documentOf(version, secure);
  const cluster = new StandInCluster(version, topology);
  const key = JSON.stringify([version, secure]);
  const plan = FIRST.get(key) ?? planned(cluster, topology);
  FIRST.set(key, plan);
  applied(cluster, await plan);
  return cluster;
}

describe.each(VERSIONS)('on Consul %s', (version) => {
  it.each([
    ['plain', NOT_SECURED],
    ['secured', ALL],
  ] as const)('a recorded %s cluster matches its document', async (form, secure) => {
    const topology = documentOf(version, secure);
    const facts = await (await deployCluster(version, secure)).preflight(topology, form);
    const plan = planApply(topology, facts, { secrets: secretsKnown() });
    expect(blockers(plan)).toEqual([]);
    expect(changeCount(plan)).toBe(0);
  });

  it.each(FORMS)('a cluster deployed with %s secured plans no changes', async (_name, secure) => {
    const cluster = await deployCluster(version, secure);
    const plan = await planned(cluster, documentOf(version, secure));
    expect(plan.steps.map(({ action }) => action.kind).filter((kind) => kind !== 'quorum')).toEqual([]);
    expect(changeCount(plan)).toBe(0);
  });

  it.each(FORMS.slice(1))(
    'a running cluster is secured with %s in rounds, and then plans no changes',
    async (_name, secure) => {
      const cluster = await deployCluster(version, NOT_SECURED);
      const topology = documentOf(version, secure);
      const first = await planned(cluster, topology);
      expect(restarts(first)).toBe(8);
      applied(cluster, first);
      expect(changeCount(await planned(cluster, topology))).toBe(0);
    },
  );

  it('security features are enabled one after the other, each once', async () => {
    const cluster = await deployCluster(version, NOT_SECURED);
    let secure: Secure = NOT_SECURED;
    for (const part of ['acl', 'gossip', 'tls'] as const) {
      secure = { ...secure, [part]: true };
      const topology = documentOf(version, secure);
      const plan = await planned(cluster, topology);
      expect(changeCount(plan), part).toBeGreaterThan(0);
      applied(cluster, plan);
      expect(changeCount(await planned(cluster, topology)), part).toBe(0);
    }
  });

  it('the gossip key is rotated without a restart, and ACLs are reset', async () => {
    const cluster = await deployCluster(version, ALL);
    const topology = documentOf(version, ALL);
    const rotated = await planned(cluster, topology, { rotate: true, asked: 'rotate' });
    expect(restarts(rotated)).toBe(0);
    expect(rotated.steps.map(({ action }) => (action.kind === 'keyring' ? action.op : ''))).toEqual(
      expect.arrayContaining(['install', 'use', 'remove']),
    );
    const reset = await planned(cluster, topology, { asked: 'reset-acl' });
    expect(restarts(reset)).toBe(0);
    expect(reset.steps.map(({ action }) => action.kind)).toContain('acl-bootstrap');
  });
});

describe.each([VERSIONS[0], VERSIONS.at(-1)].flatMap((version) => version ?? []))(
  'a partly secured cluster on Consul %s',
  (version) => {
    it.each([
      ['gossip', { rotate: true, asked: 'rotate' }, true],
      ['gossip', { asked: 'reset-acl' }, true],
      // An ACL roll-out regenerates the tokens anyway.
      ['acl', { asked: 'reset-acl' }, false],
      ['acl', { rotate: true, asked: 'rotate' }, true],
    ] as const)(
      'during the rollout of %s, %o is either carried out or refused',
      async (part, asked, refused) => {
        const cluster = await deployCluster(version, { ...ALL, [part]: false });
        const topology = documentOf(version, ALL);
        const rollOut = await planned(cluster, topology);
        const second = inOrder(rollOut).findIndex(({ title }) => english(title).includes('(round 2'));
        expect(second).toBeGreaterThan(0);
        applied(cluster, rollOut, second);
        const plan = planApply(topology, await cluster.preflight(topology), { secrets: secretsKnown(asked) });
        const codes = plan.issues.filter(({ severity }) => severity === 'blocker').map(({ code }) => code);
        expect(codes).toEqual(refused ? ['roll-out-first'] : []);
        // Without the request, the roll-out continues.
        expect(changeCount(await planned(cluster, topology))).toBeGreaterThan(0);
      },
    );
  },
);

/** Asserts that no agent sends plaintext while another accepts only encrypted traffic, and vice versa. */
function understood(cluster: StandInCluster): void {
  const { inForce } = cluster;
  const takesOnlyEncrypted = inForce.some(
    ({ encrypt, encrypt_verify_incoming: strict = true }) => encrypt !== undefined && strict,
  );
  const sendsClear = inForce.some(
    ({ encrypt, encrypt_verify_outgoing: strict = true }) => encrypt === undefined || !strict,
  );
  const sendsEncrypted = inForce.some(
    ({ encrypt, encrypt_verify_outgoing: strict = true }) => encrypt !== undefined && strict,
  );
  const knowsNoKey = inForce.some(({ encrypt }) => encrypt === undefined);
  expect({ cutOff: takesOnlyEncrypted && sendsClear, deaf: sendsEncrypted && knowsNoKey }).toEqual({
    cutOff: false,
    deaf: false,
  });
}

const CUT: readonly (readonly [string, string, Secure])[] = [
  // The last release line that reports effective settings, and one that reports its files.
  ['1.12.9', 'gossip', { ...NOT_SECURED, gossip: true }],
  ['1.22.0', 'gossip', { ...NOT_SECURED, gossip: true }],
  ['1.22.0', 'all', ALL],
];

describe.each(CUT)('on Consul %s, an interrupted rollout of %s', (version, _name, secure) => {
  const topology = documentOf(version, secure);

  it('resumes from every step, even after agent reloads, and isolates no agent', async () => {
    const plan = await planned(await deployCluster(version, NOT_SECURED), topology);
    const whole = inOrder(plan);
    const first = whole.findIndex(({ action }) => action.kind === 'container-restart');
    const cuts = whole.flatMap(({ action }, index) =>
      // Steps before the first restart change agents like any other apply.
      index >= first - 1 && (action.kind === 'secret-file' || action.kind === 'container-restart')
        ? [index + 1]
        : [],
    );
    expect(cuts.length).toBeGreaterThanOrEqual(16);
    for (const cut of cuts) {
      const cluster = await deployCluster(version, NOT_SECURED);
      applied(cluster, plan, cut);
      for (const host of cluster.hosts) cluster.reload(host);
      applied(cluster, await planned(cluster, topology), undefined, () => understood(cluster));
      expect(changeCount(await planned(cluster, topology)), `after ${cut} steps`).toBe(0);
      for (const one of cluster.inForce)
        expect(one, `after ${cut} steps`).toMatchObject({
          encrypt_verify_incoming: true,
          ...(secure.acl ? { acl: { default_policy: 'deny' } } : {}),
        });
    }
  });
});
