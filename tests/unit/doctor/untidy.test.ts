/** Replays the healthy but untidy set-ups. The rules were corrected on them, so this guards against regressions and is no measurement. */
import { expect, it } from 'vitest';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { resultLines } from '../../../src/main/features/doctor/cli/print.js';
import { caseOf, evaluate } from '../../../src/shared/doctor/index.js';
import { entriesOf, reviewMutes } from '../../../src/shared/doctor/mute-review.js';
import { reachedInstances } from '../../../src/shared/doctor/paths/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import type { Mute } from '../../../src/shared/values/mutes.js';
import { untidyReports } from '../../incidents/untidy/recordings.js';
import { faultsOf } from '../../incidents/verdict.js';

const REPORTS = untidyReports();

/** These names have no instance in DNS. The recording of Vault has a number for its tag `standby`, whose check looks new except at its own agent. */
const DOWN: Readonly<Record<string, readonly Mute[]>> = {
  u03: [{ service: 'mysqld_exporter', state: 'down' }],
  'u09-vault-storage/host': [{ service: 'vault', tag: 'tag-1', state: 'down' }],
  u10: [{ datacenter: 'dc1', service: 'stock-sidecar-proxy', state: 'down' }],
};

/** While these were recorded, the reading of a log and a request to an agent timed out. */
const PARTLY_READ = ['u07-patroni-roles/host', 'u09-vault-storage/host'];

it.each(Object.keys(REPORTS))(
  'finds no fault but dead names in %s, and names all its risks in five lines',
  (name) => {
    const { evidence } = parseReport(JSON.stringify(REPORTS[name]), name);
    const mutes = DOWN[name] ?? DOWN[name.slice(0, 3)] ?? [];
    expect(faultsOf(evaluate(evidence)).flatMap((one) => one.mutes)).toEqual(
      mutes.map((mute) => ({ ...mute, node: expect.any(String), instance: expect.any(String) })),
    );
    const exact = entriesOf(reviewMutes(evidence, [], () => true));
    expect(reviewMutes(evidence, exact, () => true)).toEqual({
      add: [],
      outdated: [],
      unused: [],
      remaining: [],
    });
    const result = evaluate(evidence, mutes);
    expect(faultsOf(result)).toEqual([]);
    const [headline, ...notes] = resultLines(result, styleIn('en', false), { verbose: false }).filter(
      Boolean,
    );
    expect(headline).toContain(
      PARTLY_READ.includes(name)
        ? ': health unknown'
        : name.endsWith('/address')
          ? ': no fault is visible through the API'
          : ': Consul is healthy',
    );
    expect(notes.join()).not.toContain('could not start');
    expect(notes.length).toBeLessThanOrEqual(5);
    for (const { code } of result.findings) expect(notes.join()).toContain(code);
    expect(evaluate(evidence, [...mutes, ...result.findings]).findings).toEqual([]);
  },
);

it.each([
  ['u03-prometheus-inventory', /mysqld_exporter/g, 'orders', 'service-down'],
  ['u04-traefik-and-registrator', /wiki-443/g, 'wiki', 'instance-not-listening'],
  ['u04-traefik-and-registrator', /wiki-443/g, 'api-443', 'instance-not-listening'],
  ['u04-traefik-and-registrator', /wiki-443/g, 'blog-443', 'instance-not-listening'],
  [
    'u08-nomad-home-lab',
    /("node":"node3","id":"consul-ui","service":)"consul-ui"/g,
    '$1"orders-8080"',
    'member-failed',
  ],
])(
  'finds the application that has lost its last instance in %s, with %s replaced by %s',
  (name, old, by, code) => {
    const { evidence } = parseReport(JSON.stringify(REPORTS[`${name}/host`]).replaceAll(old, by), name);
    const faults = faultsOf(evaluate(evidence, [{ code }]));
    expect(faults).toMatchObject([{ code }]);
    const offered = faults.flatMap(
      ({ mutes, symptoms }) => mutes ?? symptoms.flatMap((one) => one.mutes ?? []),
    );
    expect(faultsOf(evaluate(evidence, offered))).toEqual([]);
  },
);

it('accepts one instance that only the doctor finds dead, until it can be reached or is gone', () => {
  const name = 'u04-traefik-and-registrator/host';
  const { evidence } = parseReport(JSON.stringify(REPORTS[name]).replaceAll('wiki-443', 'api-443'), name);
  const code = 'instance-not-listening';
  const [dead, ...others] = entriesOf(reviewMutes(evidence, [], () => true)).filter((one) => one.code);
  expect([dead, others]).toMatchObject([{ code, service: 'api-443', instance: expect.any(String) }, []]);
  const gone = { ...dead, instance: 'another' };
  const [reached] = reachedInstances(caseOf(evidence).start).map(({ service, node, id }) => ({
    code,
    service,
    node,
    instance: id,
  }));
  expect(faultsOf(evaluate(evidence, [gone]))).toMatchObject([{ code }]);
  expect(reviewMutes(evidence, [{ ...dead }, gone, { ...reached }], () => true)).toEqual({
    add: [],
    outdated: [reached],
    unused: [gone],
    remaining: [],
  });
});
