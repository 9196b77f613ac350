/** An old document does not undo what another computer has applied. */
import { describe, expect, it } from 'vitest';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { deployedDigest, documentChanges } from '../../../src/shared/plan/lineage/changes.js';
import { olderMatch, withDigests } from '../../../src/shared/plan/lineage/older.js';
import { servicesLeftIssues } from '../../../src/shared/plan/lineage/removed-applications.js';
import { movedServersIssue, revisionIssue, standingOf } from '../../../src/shared/plan/lineage/revisions.js';
import type { Revision } from '../../../src/shared/plan/lineage/types.js';
import { english } from '../../../src/shared/text/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { bareFacts } from './fixture.js';
import { deployed, servers } from './six-hosts.js';

const base = servers(1);
const grown = servers(3);

function revision(topology: Topology, who: string, previous?: [Revision, Topology]): Revision {
  const number = (previous?.[0].number ?? 0) + 1;
  return {
    clusterId: topology.id,
    lineage: 'first',
    number,
    id: `${who}-${number}`,
    who,
    at: '2026-01-02T03:04:05.000Z',
    changed: previous === undefined ? [] : documentChanges(previous[1], topology).map(({ key }) => key),
    document: serialiseTopology(topology),
    earlier: previous === undefined ? [] : [previous[0], ...previous[0].earlier],
  };
}

const first = revision(base, 'ann@one');
const second = revision(grown, 'bob@two', [first, base]);
const latest: Topology = { ...grown, raftMultiplier: 4 };
const third = revision(latest, 'cy@three', [second, grown]);
const changing = planApply(base, bareFacts(base));

function issueOf(
  topology: Topology,
  seen: Revision | undefined,
  { overwrite = false, current = third } = {},
) {
  const standing = standingOf(topology, { current, seen, appliedBefore: false });
  const issue = revisionIssue(changing, standing, current, overwrite);
  return issue && { ...issue, message: english(issue.message), hint: issue.hint && english(issue.hint) };
}

it('names the services of a removed application, if no ACLs show who registered them', () => {
  const billing = { ...presetApplication('generic', 'billing'), services: ['invoices'], hosts: [] };
  const before = { ...base, applications: [billing] };
  const left = (topology: Topology) =>
    servicesLeftIssues(topology, revision(before, 'ann@one')).map(({ message }) => english(message));
  expect(left(base)).toEqual([expect.stringMatching(/that billing registered stay registered: invoices$/)]);
  expect(left(before)).toEqual([]);
  expect(left({ ...base, secure: { ...base.secure, acl: true } })).toEqual([]);
});

describe('a document that lacks unseen revisions', () => {
  it('is blocked, with who changed what', () => {
    expect(issueOf(base, first)).toEqual({
      severity: 'blocker',
      code: 'revision-unseen',
      message:
        'This plan undoes changes that were applied from another computer: revision 3 by cy@three at 2026-01-02 03:04 UTC (changed raftMultiplier from 1 to 4), revision 2 by bob@two at 2026-01-02 03:04 UTC (added nodes.node2, added nodes.node3)',
      hint: expect.stringMatching(/raftyard pull FILE.*raftyard apply --overwrite/),
    });
  });

  it('is blocked if it gives the same key another value', () => {
    expect(issueOf({ ...latest, raftMultiplier: 2 }, first)?.severity).toBe('blocker');
  });

  it('needs only the usual confirmation with --overwrite', () => {
    expect(issueOf(base, first, { overwrite: true })?.severity).toBe('confirm');
  });

  it('only gets a warning if its plan changes nothing', () => {
    const standing = standingOf(base, { current: third, seen: first, appliedBefore: false });
    const empty = { kind: 'apply', steps: [], issues: [] } as const;
    expect(revisionIssue(empty, standing, third, false)?.severity).toBe('warning');
  });

  it('is blocked if the revision cannot be read', () => {
    expect(issueOf(latest, first, { current: { ...third, document: 'raftyard: 2' } })?.severity).toBe(
      'blocker',
    );
  });

  it('is blocked if the servers have moved to hosts that it does not list', () => {
    const on = (address: string, updated = '2026-02-01T00:00:00.000Z') => {
      const lineage = {
        id: 'first',
        follows: [],
        name: 'shop',
        updated,
        servers: [{ datacenter: 'dc1', addresses: [address] }],
      };
      const found = deployed(base)['docker01'];
      if (found?.reachable !== true) throw new Error('the server was not deployed');
      // The host has the revision from its time as a server.
      const facts = { docker01: { ...found, workdir: { ...found.workdir, lineage, revision: first } } };
      return movedServersIssue({ kind: 'destroy' }, base, facts, first, false);
    };
    expect(on('192.0.2.99')).toMatchObject({ severity: 'blocker', code: 'revision-unseen' });
    expect(on('192.0.2.1')).toBeNull();
    expect(on('192.0.2.99', '2025-01-01T00:00:00.000Z')).toBeNull();
  });

  it('shows no control characters from the host', () => {
    const current = { ...third, who: '\x1b[2Jeve\n@three' };
    expect(issueOf(base, first, { current })?.message).toContain('by eve @three');
  });
});

describe('a document is current', () => {
  it('if it has the unseen changes, and edits of its own', () => {
    expect(issueOf({ ...latest, agentOptions: ['-log-level=debug'] }, first)).toBeNull();
  });

  it('if it reverts a revision that this computer has seen', () => {
    expect(issueOf(base, third)).toBeNull();
  });

  it('if the reachable servers have only an earlier revision', () => {
    expect(issueOf(latest, third, { current: second })).toBeNull();
  });

  it('and matches, whatever its SSH settings are', () => {
    const hosts = latest.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, user: 'ann', port: 2222 } }));
    const revisions = { current: third, seen: first, appliedBefore: true };
    expect(standingOf({ ...latest, hosts }, revisions).kind).toBe('matching');
  });
});

describe('a computer that has seen no revision', () => {
  it('gets a warning that names the differences', () => {
    expect(issueOf(base, undefined)).toMatchObject({
      severity: 'warning',
      code: 'revision-unknown',
      message: expect.stringContaining('nodes.node2'),
    });
  });

  it('is stopped from removing nodes if it has applied with an earlier version', () => {
    const revisions = { current: third, seen: undefined, appliedBefore: true };
    expect(standingOf(base, revisions).kind).toBe('behind');
    expect(standingOf(grown, revisions).kind).toBe('unknown');
  });
});

describe('a document that matches an older revision', () => {
  const recorded = { ...third, earlier: [second, { ...first, digest: deployedDigest(base) }] };
  const harmless = {
    ...changing,
    steps: changing.steps.filter(({ action }) => action.kind === 'file'),
    issues: [],
  };
  function named(topology: Topology, current: Revision, seen: Revision | undefined) {
    const standing = standingOf(topology, { current, seen, appliedBefore: false });
    const issue = revisionIssue(harmless, standing, current, false, olderMatch(topology, current, seen));
    return issue && [issue.severity, issue.code, english(issue.message)];
  }
  const NAMED = expect.stringMatching(/^The document matches the older revision 1 by ann@one.*nodes\.node2/);

  it.each([
    ['the latest one', recorded, 'warning', 'revision-older'],
    ['none', undefined, 'warning', 'revision-unknown'],
    ['that one', first, 'blocker', 'revision-unseen'],
  ])('is named on a computer that has seen %s', (_, seen, severity, code) => {
    expect(named(base, recorded, seen)).toEqual([severity, code, NAMED]);
  });

  /** Returns the severities without and with --overwrite, for a document that the applied one has followed. */
  function severities(
    older: Topology,
    applied: Topology,
    plan: Parameters<typeof revisionIssue>[0] = harmless,
  ) {
    const earlier = { ...revision(older, 'ann@one'), digest: deployedDigest(older) };
    const current = { ...revision(applied, 'bob@two', [earlier, older]), digest: deployedDigest(applied) };
    const [fresh, upToDate] = [undefined, current].map((seen) => {
      const standing = standingOf(older, { current, seen, appliedBefore: false });
      const match = olderMatch(older, current, seen);
      return [false, true].map(
        (overwrite) => revisionIssue(plan, standing, current, overwrite, match)?.severity,
      );
    });
    expect(upToDate).toEqual(fresh);
    return fresh;
  }
  const REFUSED = ['blocker', 'confirm'];

  it.each<[string, Partial<Topology>, Partial<Topology>]>([
    ['drops a private port', {}, { privatePorts: ['5432'] }],
    ['narrows a private range', { privatePorts: ['6000-6050'] }, { privatePorts: ['6000-6099'] }],
    ['drops Consul’s private ports', { privatePorts: ['5432'] }, { privatePorts: ['consul', '5432'] }],
    ['adds a public port', { publicPorts: ['8080'] }, { publicPorts: [] }],
    ['drops the registrar', {}, { registerContainers: { variables: false } }],
    ['drops a registrar without options', {}, { registerContainers: {} }],
    ['opens the API to containers', { api: 'containers' }, { api: 'loopback' }],
  ])('needs --overwrite on any computer if it %s', (_, older, applied) => {
    expect(severities({ ...base, ...older }, { ...base, ...applied })).toEqual(REFUSED);
  });

  it.each<[Partial<Topology>, Partial<Topology>]>([
    [{ privatePorts: ['6000-6099'] }, { privatePorts: ['6001'] }],
    [{ publicPorts: ['8080'] }, { publicPorts: ['8000-8099'] }],
  ])('is only a warning if it closes ports: %j instead of %j', (older, applied) => {
    expect(severities({ ...base, ...older }, { ...base, ...applied })).toEqual(['warning', 'warning']);
  });

  it('is not the older one if only a repair has followed it', () => {
    const same = { ...base, registerContainers: {} };
    const earlier = { ...revision(same, 'ann@one'), digest: deployedDigest(same) };
    const current = { ...revision(same, 'bob@two', [earlier, same]), digest: earlier.digest };
    expect(olderMatch(same, current, undefined)).toBeUndefined();
    // Stored digests do not tell the two apart.
    expect(deployedDigest(base)).toBe(earlier.digest);
  });

  it('needs --overwrite if its plan has a confirmation, or opens the firewall', () => {
    const removal = planApply({ ...base, hosts: grown.hosts }, deployed(grown));
    expect(
      severities(base, grown, {
        ...harmless,
        issues: removal.issues.filter(({ severity }) => severity === 'confirm'),
      }),
    ).toEqual(REFUSED);
    expect(severities(grown, base, { ...planApply(grown, deployed(base)), issues: [] })).toEqual(REFUSED);
  });

  it('needs --overwrite if it admits more machines to a private port', () => {
    const admitting = (...from: string[]): Topology => ({ ...base, privatePorts: [{ port: '5432', from }] });
    const [older, applied] = [admitting('192.0.2.128/25'), admitting('192.0.2.200')];
    expect(severities(older, applied, planApply(older, deployed(applied)))).toEqual(REFUSED);
  });

  it('is named without digests on the hosts, if this computer saw it before its pulls', () => {
    const seen = withDigests(third, withDigests(second, first));
    expect(named(base, third, seen)).toEqual(['warning', 'revision-older', NAMED]);
  });

  it('is not named if it has edits, or if the latest revision went back to it', () => {
    expect(named({ ...base, raftMultiplier: 2 }, recorded, recorded)).toBeNull();
    const back = revision(base, 'ann@one', [recorded, latest]);
    expect(named(base, back, back)).toBeNull();
  });
});

it('names a private port that admits outside machines in words', () => {
  const before = servers(1);
  const after = { ...before, privatePorts: [{ port: '5432', from: ['192.0.2.50'] }] };
  expect(documentChanges(before, after).map(({ key }) => key)).toEqual(['privatePorts.5432 from 192.0.2.50']);
});
