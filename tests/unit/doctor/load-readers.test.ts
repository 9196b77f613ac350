/** What `doctor` reads about load from metrics, debug logs and hosts. The samples have the form of real ones. */
import { describe, expect, it } from 'vitest';
import { metricsAnswer } from '../../../src/main/consul/metrics.js';
import { intervalOf } from '../../../src/main/features/doctor/load/interval.js';
import { httpRequest } from '../../../src/main/features/doctor/load/requests.js';
import { identifier, socketsIn, socketsOfAgent } from '../../../src/main/features/doctor/load/sockets.js';
import { LISTENING, Tally } from '../../../src/main/features/doctor/load/stream.js';
import { usageIn } from '../../../src/main/features/doctor/load/usage.js';
import { sections } from '../../../src/main/host/script-sections.js';
import { perSecond } from '../../../src/shared/doctor/load/signs.js';

const ID = '3f9a11c2-7b1e-4c55-9d02-5e6f7a8b9c0d';

describe('metrics', () => {
  const sample = (Name: string, Count: number, Labels = {}) => ({
    Name,
    Count,
    Sum: Count,
    Min: 1,
    Max: 1,
    Labels,
  });
  const byName = sample('consul.http.PUT.v1.kv._', 70);
  const byLabel = sample('other.api.http', 70, { method: 'PUT', path: 'v1_kv_' });
  const read = (Samples: object[], Counters: object[] = []) =>
    intervalOf(metricsAnswer.parse({ Timestamp: '', Gauges: [], Counters, Samples }));

  it.for([[byName], [byLabel], [byName, byLabel]])(
    'count an endpoint once, however a version names it (%#)',
    (all) => {
      expect(read(all).routes).toEqual([{ method: 'PUT', text: '/v1/kv/*', count: 70 }]);
    },
  );

  it('count no rejections for a rate limit that only logs', () => {
    const counters = ['permissive', 'enforcing'].map((mode, at) =>
      sample('consul.rpc.rate_limit.exceeded', 5 + at, { mode }),
    );
    expect(read([], counters).overServerLimit).toBe(6);
  });
});

it.for([
  [`/v1/kv/app/a?acquire=${ID}&token=secret`, '/v1/kv/app/a'],
  [`/v1/kv/vault/${ID}/lock`, '/v1/kv/vault/*/lock'],
  ['/v1/acl/info/a-legacy-token', '/v1/acl/info/*'],
  ['/v1/acl/token/self', '/v1/acl/token/self'],
  [`/v1/session/renew/${ID}`, '/v1/session/renew/*'],
  ['/v1/query/a-query/execute?near=_agent', '/v1/query/*'],
  ['/v1/agent/check/pass/web?note=secret', '/v1/agent/check/pass/web'],
  ['/a-secret', '/*'],
] as const)('shows %s as %s', ([url, shown]) => {
  const { route, subject } = httpRequest(url);
  expect(`${route}${subject}`).toBe(shown);
});

const HOST = {
  host: 'host1',
  addresses: ['10.0.0.1', '172.17.0.1'],
  containers: [
    { id: 'c0ffee', name: 'shop', addresses: ['172.17.0.2'] },
    { id: 'decade', name: 'proxy', addresses: [] },
  ],
};

function hostWith(lines: string) {
  const host = { ...HOST, ...socketsIn(sections(lines), HOST.containers) };
  return { host, identify: identifier('host1', [host]) };
}

describe('a debug log', () => {
  const { identify } = hostWith(`cgroup=7 /system.slice/poller.service
program=7 python3
cgroup=8 /system.slice/docker-decade.scope
seen=tcp ESTAB 0 0 127.0.0.1:40003 127.0.0.1:8500 cgroup:/system.slice/poller.service
seen=tcp ESTAB 0 0 [::ffff:127.0.0.1]:50000 [::ffff:127.0.0.1]:8500 users:(("envoy",pid=8,fd=3))`);
  const finished = (from: string, url: string, ms = 0) =>
    JSON.stringify({
      '@message': 'Request finished',
      '@timestamp': new Date(ms).toISOString(),
      method: 'GET',
      latency: '350µs',
      from,
      url,
    });
  const times = (count: number, line: (at: number) => string) =>
    Array.from({ length: count }, (_, at) => line(at));
  const heardOf = (lines: readonly string[]) => {
    const tally = new Tally();
    for (const line of lines) tally.take(line);
    return tally.heard(LISTENING.ms, identify);
  };

  it('names containers and programs, also for short connections of which one was sampled', () => {
    const { requests } = heardOf([
      ...times(40, (at) => finished(`127.0.0.1:${40_000 + at}`, `/v1/kv/jobs/${at}`)),
      ...times(30, () => finished('127.0.0.1:50000', '/v1/kv/jobs/1')),
      ...times(20, (at) => finished(`172.17.0.2:${40_000 + at}`, '/v1/catalog/services?index=1')),
      ...times(10, () => finished('127.0.0.1:60000', '/v1/status/leader')),
      finished('10.9.9.9:40003', '/v1/kv/?recurse'),
      'not JSON',
    ]);
    expect(requests.map(({ caller, text, count, traits }) => [caller, text, count, ...traits])).toEqual([
      [
        { address: '127.0.0.1', host: 'host1', unit: 'poller.service', program: 'python3', pid: 7 },
        '/v1/kv/jobs/*',
        40,
      ],
      [
        { address: '127.0.0.1', host: 'host1', container: 'proxy', program: 'envoy', pid: 8 },
        '/v1/kv/jobs/1',
        30,
      ],
      [
        { address: '172.17.0.2', host: 'host1', container: 'shop' },
        '/v1/catalog/services',
        20,
        'blocking',
        'stuck',
      ],
      [{ address: '127.0.0.1', host: 'host1' }, '/v1/status/leader', 10],
      [{ address: '10.9.9.9' }, '/v1/kv/', 1, 'recursive'],
    ]);
  });

  it('does not call a blocking query stuck whose index advances', () => {
    const [group] = heardOf(times(50, (at) => finished('127.0.0.1:50000', `/v1/kv/a?index=${at}`))).requests;
    expect(group?.traits).toEqual(['blocking']);
  });

  it('has the right rate when it ends at the limit of lines', () => {
    const { capped, total, ms } = heardOf(
      times(LISTENING.lines + 500, (at) => finished('127.0.0.1:50000', '/v1/kv/a', at / 5)),
    );
    expect([capped, total]).toEqual([true, LISTENING.lines]);
    expect(perSecond(total, ms) / 5000).toBeCloseTo(1);
  });
});

it('tells held connections from those that their client has given up', () => {
  const ports = [1, 2, 3].map((at) => 40_000 + at);
  const { host, identify } = hostWith(
    [
      ...ports.map((port) => `open=tcp CLOSE-WAIT 0 0 127.0.0.1:8500 127.0.0.1:${port}`),
      ...ports.map(
        (port) => `seen=tcp ESTAB 0 0 127.0.0.1:${port + 10} 127.0.0.1:8500 cgroup:/system.slice/app.service`,
      ),
      'open=tcp ESTAB 0 0 172.17.0.1:8500 172.17.0.2:50000',
    ].join('\n'),
  );
  expect(socketsOfAgent(host, 1, [8500], identify)).toMatchObject({
    held: [{ caller: { container: 'shop' }, count: 1 }],
    abandoned: 3,
    reconnecting: { unit: 'app.service' },
  });
});

describe('a process', () => {
  const sampleAt = (seconds: number) => `uptime=${seconds}.00 9.00
stat=7 (con) sul) S 1 7 7 0 -1 0 0 0 ${seconds * 3} 0 ${seconds * 15} ${seconds * 5} 0 0
throttled=${seconds * 8}
pressure=avg10=0.00 avg60=0.00 avg300=0.00 total=${seconds * 250_000}
drops=0`;

  it('is compared with the limits of its cgroup', () => {
    const limits = 'quota=20000 100000\nlimit=max\nlimit=1048576\nused=900000\nown=512 kB';
    expect(usageIn(sections([sampleAt(100), sampleAt(104), limits].join('\n')))).toEqual({
      ms: 4000,
      cpuMs: 800,
      quota: { cores: 0.2, throttled: 0.8 },
      memory: { own: 524_288, used: 900_000, limit: 1_048_576, majorFaults: 12 },
      cpuPressure: 0.25,
      droppedQueries: 0,
    });
  });

  it('has no known usage if it ended between the samples', () => {
    expect(usageIn(sections(`${sampleAt(100)}\nuptime=104.00 9.00`))).toBeUndefined();
  });
});
