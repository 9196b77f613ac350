/** The rules on load, on reports of real clusters on Consul 1.8.7 and 1.16.3. Their causes are model-labelled. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import type { AgentLoad, Interval, Usage } from '../../../src/shared/doctor/load/evidence.js';
import { needsConfirming } from '../../../src/shared/doctor/load/signs.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import type { InspectedEvidence } from '../../../src/shared/doctor/types.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { faultsOf } from '../../incidents/verdict.js';

function recorded(name: string): InspectedEvidence {
  const file = `tests/fixtures/doctor-reports/load-${name}.json.br`;
  return parseReport(brotliDecompressSync(readFileSync(file)).toString(), name).evidence;
}

function firstOf(evidence: InspectedEvidence): string {
  const [first] = evaluate(evidence).findings;
  return `${first?.severity} ${first?.code} ${first?.node}: ${first && english(first.message)}`;
}

it.for([
  [
    'cpu-quota',
    /^fault cpu-limit node1: .* 2% of a CPU; python3 \(gen-poll.service\) on node1 .*health\/service\/web/,
  ],
  ['server-rate-limit', /^fault connection-limit node1: .*rate limit; node2 gets .*PUT \/v1\/kv\/\*/],
  [
    'leaked-connections',
    /^fault connection-limit node2: .*python3 \(gen-leak.service\) on node2 holds \d{3} connections/,
  ],
  ['large-watches', /^risk caller-busy node1: .*incident-watcher.service.*GET \/v1\/kv\/tree\//],
  ['own-recursor', /^fault dns-loop node2: .*127.0.0.1:8600 is the agent itself/],
  ['large-writes', /^risk caller-busy node2: python3 .*PUT \/v1\/kv\/app\/blob.*log grows by 444 kB/],
  ['registration-loop', /^risk caller-busy node2: gen-register.service .*PUT \/v1\/agent\/service\/register/],
  ['flapping-check', /^risk caller-busy node2: .*PUT \/v1\/agent\/check\/\w+\/x1/],
] as const)('finds the cause and the caller of %s first', ([name, expected]) => {
  expect(firstOf(recorded(name))).toMatch(expected);
});

it('lists the callers beside Raft’s writes and the size of its log', () => {
  expect(evaluate(recorded('large-writes')).load).toMatchObject({
    callers: [{ node: 'node2', unit: 'gen-big.service', requests: [{ method: 'PUT', perSecond: 1.5 }] }],
    raft: [{ datacenter: 'dc1', writesPerSecond: 1.6, logBytes: expect.closeTo(8.5e6, -6) }],
  });
});

describe('two healthy servers with other measurements', () => {
  const base = recorded('cpu-quota');
  const QUIET = { began: '', routes: [], sent: 5, received: 5, overOwnLimit: 0, overServerLimit: 0 };
  const timer = (meanMs: number, count = 50) => ({ count, meanMs, minMs: 2 });

  function agent(
    node: string,
    intervals: Partial<Interval>[] = [{}],
    usage: Partial<Usage> = {},
    more: Partial<AgentLoad> = {},
  ): AgentLoad {
    return {
      node,
      intervals: complete(intervals.map((one) => ({ ...QUIET, ...one }))),
      usage: complete({ ms: 3000, cpuMs: 100, droppedQueries: 0, ...usage }),
      ...more,
    };
  }

  const twice = (one: Partial<Interval>) => [one, one];
  const applied = (from: number, to: number) => ({ applied: { ms: 5000, from, to } });
  const withLoad = (...agents: AgentLoad[]): InspectedEvidence => ({ ...base, load: { at: 0, agents } });
  const slowCommit = { commit: timer(300), store: timer(5) };
  const quota = { cores: 0.1, throttled: 0.9 };

  it.for([
    ['writes-slow node1', [agent('node1', twice(slowCommit))]],
    ['disk-slow node1', [agent('node1', twice({ commit: timer(300), store: timer(280) }))]],
    ['disk-slow node2', [agent('node1', twice(slowCommit)), agent('node2', twice({ store: timer(280) }))]],
    [
      'follower-lagging node2',
      [agent('node1', [{}], {}, applied(900, 1400)), agent('node2', [{}], {}, applied(500, 600))],
    ],
    [
      'memory-limit node2',
      [agent('node2', [{}], { memory: { own: 95e6, used: 99e6, limit: 1e8, majorFaults: 0 } })],
    ],
    ['dns-timeouts node2', [agent('node2', twice({ dns: timer(900) }))]],
    ['dns-timeouts node1', [agent('node1', [{}], { droppedQueries: 400 })]],
  ] as const)('have the fault %s, which a brief reading confirms first', ([expected, agents]) => {
    expect(firstOf(withLoad(...agents))).toContain(`fault ${expected}:`);
    expect(agents.some((one) => needsConfirming(one, agents))).toBe(true);
  });

  it.for([
    ['one slow interval', [agent('node1', [slowCommit, {}])]],
    ['a slow interval that is not confirmed', [agent('node1', [slowCommit])]],
    ['a single slow write', [agent('node1', twice({ commit: timer(900, 2) }))]],
    ['CPUs that other work keeps busy', [agent('node1', twice(slowCommit), { cpuPressure: 0.99 })]],
    ['throttling during the inspection', [agent('node1', [{}], { ms: 1000, quota })]],
    ['a quota that other programs use up', [agent('node1', [{}], { cpuMs: 20, quota })]],
    [
      'a page cache at the memory limit',
      [agent('node1', [{}], { memory: { own: 4e7, used: 1e8, limit: 1e8, majorFaults: 3 } })],
    ],
    [
      'a follower that is a moment behind',
      [agent('node1', [{}], {}, applied(900, 1400)), agent('node2', [{}], {}, applied(880, 1390))],
    ],
    ['rejections that have ended', [agent('node1', [{ overOwnLimit: 90 }, {}])]],
  ] as const)('have no fault for %s', ([, agents]) => {
    expect(evaluate(withLoad(...agents)).health).toBe('healthy');
  });

  it.for([
    ['are slow', {}, ['fault reads-slow node2']],
    ['are blocking queries', { traits: ['blocking'] }, []],
    ['are too few to tell', { count: 3 }, []],
    ['are fast', { meanMs: 20 }, []],
  ] as const)('judge the reads that were heard, which %s', ([, changes, expected]) => {
    const caller = { address: '127.0.0.1', program: 'shop' };
    const read = {
      caller,
      method: 'GET',
      text: '/v1/kv/app/*',
      count: 20,
      meanMs: 3000,
      traits: [],
      ...changes,
    };
    const heard = complete({
      ...{ ms: 10_000, capped: false, total: read.count, checkRuns: 0, rateLimited: 0 },
      ...{ requests: [read], synced: [], unanswered: [] },
    });
    const faults = faultsOf(evaluate(withLoad(agent('node2', [{}], {}, { heard }))));
    expect(faults.map(({ severity, code, node }) => `${severity} ${code} ${node}`)).toEqual(expected);
    for (const { message } of faults)
      expect(english(message)).toMatch(/takes 3(\.0)? s to answer GET \/v1\/kv\/app/);
  });

  it('have a first risk that names the node of a tight loop, without listening or waiting', () => {
    const routes = [{ method: 'GET', text: '/v1/health/service/*', count: 9000 }];
    const busy = agent('node2', [{ routes, sent: 9000 }], { cpuMs: 2500 });
    expect(firstOf(withLoad(agent('node1', [{ received: 9000 }]), busy))).toMatch(
      /^risk caller-busy node2: node2 gets 900 requests per second/,
    );
    expect(needsConfirming(busy, [])).toBe(false);
  });

  it('are measured again under a small CPU quota, even if the brief reading was quiet', () => {
    const quiet = (cores: number) =>
      agent('node1', [{}], { ms: 650, cpuMs: 10, quota: { cores, throttled: 0 } });
    expect([0.2, 2].map((cores) => needsConfirming(quiet(cores), []))).toEqual([true, false]);
  });

  it('have a note if the requests come from agents that were not read', () => {
    const { health, notes } = evaluate(withLoad(agent('node1', [{ received: 9000 }])));
    expect([health, ...notes.map(({ code }) => code)]).toEqual(['healthy', 'load-elsewhere']);
  });
});
