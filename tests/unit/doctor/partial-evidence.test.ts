/** Recorded incidents, changed so that a part of the evidence is missing or different. */
import { describe, expect, it } from 'vitest';
import { evaluate, hasTimedOut } from '../../../src/shared/doctor/index.js';
import { repairOf } from '../../../src/shared/doctor/repairs/index.js';
import { parseReport, reportText } from '../../../src/shared/doctor/report.js';
import type { InspectedEvidence } from '../../../src/shared/doctor/types.js';
import type { AgentData, InspectedAgent } from '../../../src/shared/live/inspection.js';
import { mergedMembers } from '../../../src/shared/live/merge.js';
import { buildLiveState } from '../../../src/shared/live/state.js';
import { complete, type Gap, mapReading, unavailable, visibleIn } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { RPC_ISSUE } from '../../../src/shared/versions/rpc-issue.js';
import { recordings } from '../../incidents/recordings.js';
import { shownBy } from '../../incidents/single-agent.js';
import { faultsOf } from '../../incidents/verdict.js';

const all = recordings().filter(({ version }) => version === '1.16.3');

function recorded(name: string, access = 'host', form = access === 'document' ? 'managed' : 'unit') {
  const found = all.find((one) => one.name === name && one.form === form)?.read();
  return parseReport(JSON.stringify(found?.find((one) => one.access === access)?.report), name).evidence;
}

function withAgents(
  evidence: InspectedEvidence,
  change: (agent: InspectedAgent) => Partial<InspectedAgent> | false,
): InspectedEvidence {
  const agents = evidence.inspection.agents.map((agent) => ({ ...agent, ...change(agent) }));
  return { ...evidence, inspection: { ...evidence.inspection, agents } };
}

const withStores = (evidence: InspectedEvidence, raftStores: AgentData['raftStores']) =>
  withAgents(evidence, ({ data }) => ({ data: mapReading(data, (own) => ({ ...own, raftStores })) }));

const replaced = (evidence: InspectedEvidence, old: string | RegExp, by: string): InspectedEvidence =>
  JSON.parse(JSON.stringify(evidence).replaceAll(old, by));

function onlyFirst(evidence: InspectedEvidence, sight: Parameters<typeof shownBy>[2]): InspectedEvidence {
  const [agent] = evidence.inspection.agents;
  if (agent === undefined) throw new Error('no agent was recorded');
  return shownBy(evidence, agent, sight);
}

function firstFault(evidence: InspectedEvidence) {
  const [finding] = faultsOf(evaluate(evidence));
  if (finding === undefined) throw new Error('no fault was found');
  return { ...finding, next: english(finding.next), repair: repairOf(finding, evidence) };
}

describe('advice to bootstrap', () => {
  const missing = recorded('bootstrap-expect-missing');

  it.for(['boltdb', 'wal'] as const)('has commands if every server has only an empty %s store', (store) => {
    const { unconfirmed, repair } = firstFault(withStores(missing, [store]));
    expect([unconfirmed, repair?.steps.length]).toEqual([undefined, 2]);
  });

  it('has none if a data directory has a second log store, or was not listed', () => {
    for (const stores of [['boltdb', 'wal'] as const, undefined])
      expect(firstFault(withStores(missing, stores))).toMatchObject({ unconfirmed: true, repair: undefined });
    expect(JSON.stringify(firstFault(withStores(missing, ['boltdb', 'wal'])).evidence)).toContain('raft/wal');
  });

  it('has none while fewer servers were read than they expect', () => {
    expect(firstFault(withStores(recorded('f09-bootstrap-expect-unmet'), ['wal']))).toMatchObject({
      code: 'bootstrap-unmet',
      next: expect.stringMatching(/^First check .* do not lower bootstrap_expect/),
      repair: undefined,
    });
  });
});

describe('a lost quorum', () => {
  it('comes before the unreachable hosts, with a recovery', () => {
    const evidence = onlyFirst(recorded('f07-two-servers-down', 'document'), 'document');
    expect(firstFault(evidence)).toMatchObject({
      code: 'servers-down',
      next: expect.stringMatching(/^First check the other servers/),
      repair: { operation: { kind: 'recover' }, gone: ['node3', 'node2'] },
    });
  });

  it('is not recovered if starting a server is enough', () => {
    const evidence = recorded('f07-two-servers-down', 'document');
    const { inspection } = evidence;
    const facts = unavailable({ cause: 'failed', reason: 'no route to host', code: 'host-unreachable' });
    const lost = inspection.agents.find(({ node }) => node === 'node3')?.host;
    const mixed = {
      ...evidence,
      inspection: {
        ...inspection,
        agents: inspection.agents.filter(({ host }) => host !== lost),
        hosts: inspection.hosts.map((host) => (host.name === lost ? { ...host, facts } : host)),
      },
    };
    expect(faultsOf(evaluate(mixed)).map(({ code }) => code)).toEqual(['agent-stopped', 'host-unreachable']);
  });
});

describe('agents that this computer does not hear', () => {
  function unheard(access: string, gap: Omit<Gap, 'cause'>): InspectedEvidence {
    const evidence = recorded('healthy-secured', access);
    const failed = unavailable({ cause: 'failed', ...gap });
    const views = { leader: failed, members: failed, raft: failed, self: failed };
    return {
      ...withAgents(evidence, () => ({ leader: failed, peers: failed, members: failed })),
      datacenters: evidence.datacenters.map((seen) => ({
        ...seen,
        servers: seen.servers.map((view) => ({ ...view, ...views })),
      })),
    };
  }

  it.for([
    ['timeout', 'port 8501 did not respond within 4 s'],
    ['auth-failed', 'the variable TOKEN was not sent to root@10.0.0.1 port 22'],
    ['consul-api', 'ssl3_read_bytes:tlsv13 alert certificate required'],
  ])('have unknown health after %s', ([code = '', reason = '']) => {
    for (const access of ['host', 'document']) {
      const evidence = unheard(access, { code, reason });
      const result = evaluate(evidence);
      expect([result.health, faultsOf(result).map((one) => one.code)]).toEqual(['unknown', ['unreadable']]);
      expect(hasTimedOut(evidence, result)).toBe(code === 'timeout');
    }
  });

  it('have a fault if they refuse connections', () => {
    const evidence = unheard('host', { code: 'consul-api', reason: 'port 8500 refused the connection' });
    expect(evaluate(evidence).health).toBe('faulty');
  });
});

it('repairs the only server also while its restart loop has it running', () => {
  const evidence = withAgents(recorded('f19-offline-too-long'), ({ runtime }) => ({
    runtime: mapReading(runtime, (own) => ({ ...own, state: 'running' })),
  }));
  const { code, repair } = firstFault(evidence);
  expect([code, repair?.steps.length]).toEqual(['offline-too-long', 1]);
});

it('blames an unread peer list, and not the servers that it leaves out, and offers no start', () => {
  const evidence = recorded('f07-two-servers-down', 'document');
  const id = visibleIn(evidence.inspection.agents[0]?.data ?? complete(undefined))?.nodeId ?? '';
  const gone = [{ node: 'node1', id, since: '2026-01-01T00:00:00Z' }];
  const stopped = complete({ state: 'exited', hasPeerList: true } as const);
  const interrupted = {
    ...evidence,
    hosts: evidence.hosts.map((host, index) => (index === 0 ? host : { ...host, container: stopped })),
    survey: {
      ...evidence.survey,
      hosts: evidence.survey.hosts.map((host, index) =>
        index === 0 ? host : { ...host, health: mapReading(host.health, (own) => ({ ...own, gone })) },
      ),
    },
  };
  const { findings } = evaluate(interrupted);
  expect(findings.map(({ code }) => code)).toContain('work-unfinished');
  expect(findings.map(({ code }) => code)).not.toContain('returned');
  expect(findings.map((one) => repairOf(one, interrupted)?.operation?.kind)).not.toContain('start');
});

describe('the status of a server that was declared lost', () => {
  const evidence = recorded('healthy-after-rolling-restart', 'document');
  const members = evidence.datacenters.flatMap((seen) => mergedMembers(seen) ?? []);
  const problemsOf = (
    changed: InspectedEvidence,
    node: string,
    id = members.find(({ name }) => name === node)?.id,
  ) => {
    const gone = JSON.stringify([{ node, id, since: '2026-01-01T00:00:00Z' }]);
    return buildLiveState(replaced(changed, '"gone":[]', `"gone":${gone}`), null, evidence.startedAt)
      .problems;
  };
  const failed = unavailable({ cause: 'failed', reason: 'no answer' });

  it('names its return while it does not report on itself', () => {
    const datacenters = evidence.datacenters.map((seen) => ({
      ...seen,
      servers: seen.servers.map((view) => ({ ...view, self: failed })),
    }));
    const hasReturned = (node: string, id?: string) =>
      problemsOf({ ...evidence, datacenters }, node, id).some(({ code }) => code === 'returned');
    expect([hasReturned('node2'), hasReturned('node2', 'older')]).toEqual([true, false]);
  });

  it('warns against starting its host, unless the server was replaced', () => {
    const hosts = evidence.hosts.map((host, index) => (index === 1 ? { ...host, login: failed } : host));
    const hint = (id?: string) =>
      english(
        problemsOf({ ...evidence, hosts }, 'node2', id).find(({ code }) => code === 'host-unreachable')
          ?.hint ?? '',
      );
    expect([hint(), hint('older')]).toEqual([expect.stringContaining('must not start'), '']);
  });
});

it('blames a server that was declared lost, and not its token, and offers no apply', () => {
  const evidence = recorded('f07-two-servers-down', 'document');
  const id = visibleIn(evidence.inspection.agents[0]?.data ?? complete(undefined))?.nodeId;
  const gone = JSON.stringify([{ node: 'node1', id, since: '2026-01-01T00:00:00Z' }]);
  const back = replaced(evidence, '"gone":[]', `"gone":${gone}`);
  const { findings } = evaluate(back);
  const returned = findings.filter(({ node }) => node === 'node1');
  expect(returned.map(({ code }) => code)).toEqual(['returned']);
  const ofApply = returned.map((one) => ({ ...one, code: 'token-rejected' as const }));
  expect(ofApply.map((one) => [repairOf(one, evidence)?.operation, repairOf(one, back)])).toEqual([
    [{ kind: 'apply' }, undefined],
  ]);
});

it('does not advise deregistering a service whose output has not reached the catalog', () => {
  const evidence = replaced(
    recorded('check-path-missing'),
    /"output":"HTTP GET(\\.|[^"\\])*"/g,
    '"output":""',
  );
  const { code, next } = firstFault(evidence);
  expect(code).toBe('service-down');
  expect(next).toContain('five minutes');
  expect(next).not.toContain('deregister');
});

it('does not take the name of a node’s check for a service', () => {
  const evidence = replaced(
    recorded('check-path-missing'),
    /"output":"HTTP GET(\\.|[^"\\])*"/g,
    '"output":""',
  );
  const datacenters = evidence.datacenters.map((one) => ({
    ...one,
    checks: mapReading(one.checks, (checks) =>
      checks.map((check) =>
        check.status === 'critical' ? { ...check, name: 'Disk check', service: '', serviceId: '' } : check,
      ),
    ),
  }));
  const messages = evaluate({ ...evidence, datacenters }).findings.map(({ message }) => english(message));
  expect(messages).toContainEqual(expect.stringMatching(/^the check “Disk check” on \S+ is critical, and/));
});

it('keeps an unfinished adoption in a report', () => {
  const evidence = replaced(
    recorded('healthy-secured', 'document'),
    '"gone":[]',
    '"gone":[],"adopting":true',
  );
  const { findings } = evaluate(parseReport(reportText(evidence), 'report').evidence);
  expect(findings.map(({ code }) => code)).toContain('adoption-unfinished');
});

it('removes secrets from findings and their symptoms', () => {
  const output = 'Get http://admin:hunter2@web/h?key=hunter2: EOF; mysqladmin -uroot -phunter2 ping';
  const evidence = replaced(
    recorded('check-path-missing'),
    /"output":"HTTP GET(\\.|[^"\\])*"/g,
    `"output":"${output}"`,
  );
  const printed = JSON.stringify(evaluate(evidence));
  expect(printed).toContain('@web/h');
  expect(printed).not.toContain('hunter2');
});

describe('the open issue with idle RPC streams', () => {
  function riskOn(version: string, access: string, ...lines: string[]) {
    const evidence = withAgents(
      replaced(
        recorded('healthy-with-service', access),
        /"version":"1\.16\.3[^"]*"/g,
        `"version":"${version}"`,
      ),
      ({ log }) => ({
        log: mapReading(log, (old) => [...old, ...lines.map((text) => ({ at: log.at, text }))]),
      }),
    );
    const { health, findings } = evaluate(evidence);
    expect(health).toBe('healthy');
    return findings.flatMap(({ code, next }) => (code === 'rpc-streams-dropped' ? english(next) : []));
  }
  const LOGGED = `[ERROR] agent.server.rpc: RPC error: error="${RPC_ISSUE.serverLog}"`;

  it('is named with its workaround if a server of an affected version logs it', () => {
    for (const version of ['2.0.4', '2.1.0'])
      expect(riskOn(version, 'host', LOGGED)).toEqual([
        expect.stringContaining('limits.rpc_handshake_timeout = "30s"'),
      ]);
    expect(riskOn('2.0.3', 'host', LOGGED)).toEqual([]);
  });

  it('is named without a log only for the version for which it is reported', () => {
    expect(riskOn('2.0.4', 'address')).toHaveLength(1);
    expect([...riskOn('2.1.0', 'address'), ...riskOn('2.1.0', 'host')]).toEqual([]);
  });
});
