/** The plan that replaces all secrets. */
import { describe, expect, it } from 'vitest';
import type { App } from '../../../src/main/cli/app.js';
import type { Change } from '../../../src/main/operations/cluster.js';
import {
  namedTokens,
  type RotateAllOptions,
  rotateAll,
} from '../../../src/main/operations/rotate/cli/rotate-all.js';
import {
  applicationPolicy,
  applicationToken,
} from '../../../src/shared/capabilities/applications/desired/acl.js';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import { previousToken } from '../../../src/shared/capabilities/applications/plan/rotation.js';
import { aclObjects, desiredNodes, templateOf, WRITE_TOKEN } from '../../../src/shared/desired/index.js';
import type { AclFacts, Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { type PlanSecrets, planApply } from '../../../src/shared/plan/index.js';
import type {
  ExposedAccess,
  OtherToken,
  PlannedExposure,
} from '../../../src/shared/plan/security/exposed-access.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import { grantsControl } from '../../../src/shared/values/acl-privileges.js';
import { appliedFacts, bareFacts, threeServers } from './fixture.js';
import { before, blockers, knowing, STAGES, stepsOfKind, VALUES } from './secured.js';

const topology = threeServers({
  secure: { ...NOT_SECURED, gossip: true, acl: true },
  applications: ['shop', 'vault'].map((name) => presetApplication('generic', name)),
});
const wanted = aclObjects(topology);
const values = {
  ...VALUES,
  ...Object.fromEntries(wanted.tokens.map(({ secret }) => [secret, `old ${secret}`])),
};
const known = knowing(values);
const [SHOP, VAULT] = [applicationToken('shop'), applicationToken('vault')];

const other = (accessor: string, more: Partial<OtherToken> = {}): OtherToken => ({
  accessor,
  description: '',
  links: [],
  privileged: false,
  ...more,
});
const ACCESS: ExposedAccess = {
  others: [
    other('admin', { privileged: true }),
    other('local', { datacenter: 'dc1' }),
    other('default', { usedByAgents: true }),
  ],
  privileged: [VAULT, WRITE_TOKEN],
  anonymous: { links: [], privileged: false },
  authMethods: ['kubernetes'],
};

interface Given {
  readonly exposure?: Partial<PlannedExposure>;
  readonly acl?: Partial<Record<keyof AclFacts, unknown>>;
  readonly moreTokens?: readonly string[];
  readonly secrets?: Partial<PlanSecrets>;
  readonly change?: (facts: ReachableFacts) => Facts[string];
}

function planWith({ exposure, acl, moreTokens = [], secrets, change = (same) => same }: Given = {}): Plan {
  const bare = bareFacts(topology);
  const applied = appliedFacts(topology, bare, planApply(topology, bare, { secrets: known }));
  const tokens = [
    ...wanted.tokens,
    ...moreTokens.map((secret) => ({ secret, policies: [applicationPolicy('shop')] })),
  ];
  const found = {
    tokens: Object.fromEntries(tokens.map(({ secret, policies }) => [secret, { stored: true, policies }])),
    rules: Object.fromEntries(wanted.policies.map(({ name, rules }) => [name, rules])),
    earlier: [],
    dns: true,
    storeAhead: false,
  };
  const facts = desiredNodes(topology).map(({ host, node, secret }) => {
    const own = applied[host] as ReachableFacts;
    const file = secret && { path: secret.path, mode: secret.mode, sha256: known.digest(templateOf(secret)) };
    const secured = {
      ...own,
      agent: { ...own.agent, gossip: STAGES[3], acl: { enabled: true, deny: true } },
      workdir: {
        ...own.workdir,
        files: [...own.workdir.files.filter(({ path }) => path !== file?.path), file],
      },
      ...(node === 'node1' && { acl: { node, container: 'consul01', found, exposed: ACCESS, ...acl } }),
    };
    return [host, change(secured as ReachableFacts)];
  });
  return planApply(topology, Object.fromEntries(facts), {
    secrets: {
      ...known,
      rotate: true,
      asked: 'reset-acl',
      exposure: { stage: 'prepared', revoke: [], exposedPending: false, ...exposure },
      ...secrets,
    } as PlanSecrets,
  });
}

const first = (plan: Plan, kind: Step['action']['kind']): Step => stepsOfKind(plan, kind)[0] as Step;
const said = ({ issues }: Plan, code: string): string =>
  issues.flatMap((issue) => (issue.code === code ? english(issue.message) : [])).join('\n');

describe('the replacement of all secrets', () => {
  it('revokes privileged tokens, replaces the others, then the gossip key, and checks last', () => {
    const plan = planWith();
    expect(blockers(plan)).toEqual([]);
    const revocation = first(plan, 'acl-token-remove');
    expect(revocation.action).toMatchObject({ tokens: [VAULT, previousToken('vault'), WRITE_TOKEN] });
    expect(before(plan, first(plan, 'acl-bootstrap'))).toContain(revocation.id);
    const beforeKey = before(plan, first(plan, 'keyring'));
    const given = stepsOfKind(plan, 'agent-token');
    expect(given).toHaveLength(3);
    for (const { id } of [first(plan, 'acl-tokens'), ...given]) expect(beforeKey).toContain(id);
    expect(before(plan, first(plan, 'exposure-check'))).toContain(first(plan, 'secret-promote').id);
  });

  it('revokes a token that was revoked before, without being asked to', () => {
    const exposed = { ...ACCESS, others: [other('back', { revived: true }), other('stays')] };
    expect(first(planWith({ acl: { exposed } }), 'acl-token-remove').action).toMatchObject({
      accessors: ['back'],
    });
  });

  it('hands over an application’s token, unless it is privileged', () => {
    const plan = planWith();
    const { action } = first(plan, 'acl-tokens');
    if (action.kind !== 'acl-tokens') throw new Error(action.kind);
    expect(action.tokens.flatMap(({ secret }) => (secret.includes('application') ? secret : []))).toEqual([
      previousToken('shop'),
      SHOP,
      VAULT,
    ]);
    expect(action.renew).toContain(VAULT);
    expect(action.renew).not.toContain(SHOP);
    expect(said(plan, 'application-restart')).toMatch(/token: vault$/);
    expect(said(plan, 'token-overlap')).toBe('The previous token of shop stays valid');
  });

  it('revokes only the chosen tokens of others, never one that agents use, and names the rest', () => {
    expect(first(planWith(), 'acl-token-remove').action).toMatchObject({ accessors: [] });
    expect(said(planWith(), 'not-replaced')).toMatch(
      /Privileged.*admin\n.*local \(dc1\)\n.*default\n.*kubernetes\n.*KV/,
    );
    const plan = planWith({ exposure: { revoke: ['admin', 'local', 'default'] } });
    expect(stepsOfKind(plan, 'acl-token-remove').map(({ action }) => action)).toMatchObject([
      { accessors: ['admin'] },
      { accessors: ['local'], local: true },
    ]);
    expect(said(plan, 'not-replaced')).toMatch(/^The agents keep.*default\n/);
  });

  it('does not replace the tokens again once they are done', () => {
    const plan = planWith({
      exposure: { stage: 'rest' },
      moreTokens: [previousToken('shop')],
      secrets: { ...knowing({ ...values, [previousToken('shop')]: 'old' }, true), asked: undefined as never },
    });
    expect(plan.steps.filter(({ action }) => /^(acl|application-revoke)/.test(action.kind))).toEqual([]);
    expect(stepsOfKind(plan, 'exposure-check')).toHaveLength(1);
  });

  it('asks about members that would receive the new gossip key', () => {
    const stranger = { name: 'laptop', address: '192.0.2.99', alive: true };
    const change = (facts: ReachableFacts) =>
      ({ ...facts, agent: { ...facts.agent, members: [stranger] } }) as ReachableFacts;
    expect(said(planWith({ change }), 'unknown-members')).toContain('laptop (192.0.2.99)');
    expect(said(planWith(), 'unknown-members')).toBe('');
  });

  const down = (facts: ReachableFacts) =>
    facts.host === 'docker03'
      ? ({
          host: facts.host,
          reachable: false,
          error: { code: 'host-unreachable', message: 'down' },
        } as never)
      : facts;
  it.each<[string, Given, string]>([
    ['the management token is rejected', { acl: { found: 'rejected', exposed: undefined } }, 'other-tokens'],
    ['the other tokens were not read', { acl: { exposed: undefined } }, 'server-needed'],
    ['a pending key is exposed too', { exposure: { exposedPending: true } }, 'exposed-pending'],
    ['an application already has two tokens', { moreTokens: [previousToken('shop')] }, 'token-rotation'],
    [
      'anonymous requests are privileged',
      { acl: { exposed: { ...ACCESS, anonymous: { links: ['global-management'], privileged: true } } } },
      'exposed-access',
    ],
    ['a host is unreachable', { change: down }, 'exposure-waits'],
  ])('is blocked if %s', (_, given, code) => {
    expect(blockers(planWith(given))).toContain(code);
  });
});

it('plans a preview once, unless it must resolve --revoke first', async () => {
  const planned = { plan: planWith(), facts: { docker01: { reachable: true, acl: { exposed: ACCESS } } } };
  const preview = async (options: RotateAllOptions): Promise<readonly Change[]> => {
    const changes: Change[] = [];
    const plan = async (_: unknown, change: Change) => {
      changes.push(change);
      return planned;
    };
    const cluster = async () => ({ plan, secrets: { opened: async () => undefined } });
    const app = { dryRun: true, json: true, cluster, largeResult: async () => undefined };
    await rotateAll(app as unknown as App, topology, options);
    return changes;
  };
  expect(await preview({})).toEqual([{ kind: 'rotate', all: { revoke: [] } }]);
  expect((await preview({ revoke: ['privileged'] })).at(-1)).toEqual({
    kind: 'rotate',
    all: { revoke: ['admin'] },
  });
});

it.each([
  [undefined, 'privileged tokens that Raftyard did not create would stay valid'],
  ['prepared', 'privileged tokens that Raftyard did not create would stay valid'],
  ['tokens', 'goes on'],
])('needs --revoke with --yes only to begin: at the stage %s, %s', async (stage, outcome) => {
  const planned = { plan: planWith(), facts: { docker01: { reachable: true, acl: { exposed: ACCESS } } } };
  const secrets = {
    opened: async () => ({ recordedExposure: stage && { stage, revoke: [] } }),
    of: () => Promise.reject(new Error('goes on')),
  };
  const app = { cluster: async () => ({ plan: async () => planned, secrets }) };
  await expect(rotateAll(app as unknown as App, topology, { yes: true })).rejects.toThrow(outcome);
});

it('resolves --revoke, and names what it does not know', () => {
  const named = (...names: string[]) => namedTokens(ACCESS.others, names).map(({ accessor }) => accessor);
  expect(named('privileged')).toEqual(['admin']);
  expect(named('local')).toEqual(['local']);
  expect(named('all')).toHaveLength(3);
  expect(named('none')).toEqual([]);
  expect(() => named('none', 'admin')).toThrow('cannot be combined');
  expect(() => named('all', 'admn')).toThrow('admn');
});

it.each([
  ['acl = "write"', true],
  ['{"operator": "write"}', true],
  ['keyring="read"', true],
  ['acl = "read"\noperator = "read"\nkey_prefix "" { policy = "write" }', false],
])('decides whether %s gives control', (rules, control) => {
  expect(grantsControl(rules)).toBe(control);
});
