/** What the daily commands refuse before they touch a host, and what `logs` prints. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { HostConnection, HostConnector } from '../../../../src/main/host/types.js';
import { CLUSTER_LABEL, NODE_LABEL } from '../../../../src/shared/desired/labels.js';
import { RaftyardError } from '../../../../src/shared/errors.js';
import { type RecordedRun, withRun } from '../../../../src/shared/run/history.js';
import { FULLY_SECURED, NOT_SECURED, serialiseTopology } from '../../../../src/shared/topology/index.js';
import type { Topology } from '../../../../src/shared/topology/types.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { fakeIo, fakeServices, raftyard } from '../../cli/fake-io.js';
import { threeServers } from '../../plan/fixture.js';

const folder = temporaryFolder('raftyard-daily-');
const topology = threeServers();

function documentWith(name: string, change: Partial<Topology>): string {
  const file = join(folder, `${name}.raftyard`);
  writeFileSync(file, serialiseTopology({ ...topology, ...change }));
  return file;
}
const open = documentWith('open', { secure: NOT_SECURED });
const secured = documentWith('secured', { secure: FULLY_SECURED });
const production = documentWith('production', { secure: FULLY_SECURED, label: 'production' });

it.each<readonly [readonly string[], string]>([
  [['consul', open, '--', 'kv', 'put', 'a', 'b'], 'consul kv put is not a read-only command'],
  [['consul', secured, '--', 'kv', 'delete', '--write'], 'consul kv delete is not a read-only command'],
  [['consul', production, '--write', '--', 'kv', 'put', 'a', 'b'], '--production NAME'],
  [['consul', open, '--node', 'node1', '--datacenter', 'dc1', '--', 'members'], 'either --node or'],
  [['token', secured], 'requires confirmation'],
  [['token', production, '--yes'], '--production NAME'],
  [['token', open, '--yes'], 'ACLs are not enabled'],
  ...['59s', '25h', '60', 'never'].map(
    (ttl) => [['token', secured, '--yes', '--ttl', ttl], '1m and 24h'] as const,
  ),
  [['logs', open, 'node9'], 'no node node9'],
  [['restart', open], "missing required argument 'node'"],
  [['restart', open, 'node9'], 'no node node9'],
  [['restart', open, '--all'], 'requires confirmation'],
  [['restart', open, 'node1', '--all'], 'cannot be combined'],
  [['restart', open, '--all', '--anyway'], 'cannot be combined'],
  [['restart', production, 'node1'], '--production NAME'],
])('refuses %j', async (argv, reason) => {
  const { code, stdout, stderr } = await raftyard(argv);
  expect({ code, stdout, stderr }).toEqual({ code: 64, stdout: '', stderr: expect.stringContaining(reason) });
});

it('creates no token if the user declines', async () => {
  const { code, stdout, stderr } = await raftyard(['token', secured], fakeIo({ tty: true, answers: ['n'] }));
  expect([code, stdout]).toEqual([130, '']);
  expect(stderr).toContain('read, change and delete everything');
});

it('merges the logs of all nodes by time, and names the one that is missing', async () => {
  const at = (second: number): string => `2026-01-01T00:00:0${second}.000000000Z`;
  const logs = [`${at(1)} first\n${at(3)} \x1b[2Jthird\n`, `${at(2)} second\n`];
  const connector: HostConnector = {
    close: async () => undefined,
    connect: async (host) => {
      const index = topology.hosts.findIndex(({ name }) => name === host.name);
      const log = logs[index];
      if (log === undefined) throw new RaftyardError('host-unreachable', 'no route to the host');
      const Labels = { [CLUSTER_LABEL]: topology.id, [NODE_LABEL]: `node${index + 1}` };
      const container = {
        inspect: async () => ({ Id: 'id', Config: { Labels, Tty: true }, State: { Running: true } }),
        logs: async () => Buffer.from(log),
      };
      const connection = { host, docker: async () => ({ getContainer: () => container }) };
      return { connection: connection as unknown as HostConnection, release: () => undefined };
    },
  };
  const services = fakeServices({ createConnector: () => connector });
  const { code, stdout, stderr } = await raftyard(['logs', open], fakeIo(), services);
  expect([code, stdout]).toEqual([1, 'docker01 | first\ndocker02 | second\ndocker01 | third\n']);
  expect(stderr).toContain('cannot read the log of docker03: no route to the host');
  expect(await raftyard(['logs', open, 'docker02'], fakeIo(), services)).toMatchObject({
    code: 0,
    stdout: 'second\n',
  });
});

it('keeps other runs in the history however often a script writes', () => {
  const past = {
    at: '1',
    who: 'ann',
    kind: 'apply',
    plan: '',
    image: 'consul',
    operation: 'apply',
    what: [],
    titles: [],
  } as const;
  const others: readonly RecordedRun[] = [
    { ...past, run: 'apply' },
    { ...past, run: 'restart', operation: 'restart' },
  ];
  let runs = others;
  for (let n = 0; n < 50; n += 1) runs = withRun(runs, { ...past, run: `c${n}`, operation: 'consul' });
  expect([runs.slice(0, 2), runs.length]).toEqual([others, 17]);
});
