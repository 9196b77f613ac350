/** Docker is reached through sudo with a password, within the number of sessions that sshd allows. */
import type { Readable } from 'node:stream';
import { beforeAll, describe, expect, it } from 'vitest';
import { diagnoseCluster } from '../../../src/main/features/doctor/diagnose.js';
import type { SshClientName, Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld, withSteadyLeader } from '../../support/shortcuts.js';
import {
  applyTo,
  CONSUL,
  firstNodes,
  onHost,
  operationsOn,
  rootScript,
  withoutSharedConnections,
} from '../support/range.js';
import { HOST, withSshd } from '../support/sshd.js';
import { asRoot, documentOfPw, expectNoPasswordOnHosts, withSudoUser } from './sudo-user.js';

withFirewalld();
withSteadyLeader();

withoutSharedConnections();
withSudoUser();

const through = (client: SshClientName, topology: Topology): Topology => ({
  ...topology,
  hosts: topology.hosts.map((host) => ({ ...host, ssh: { ...host.ssh, client } })),
});

const CLIENTS = ['builtin', 'openssh'] as const;

const countOn = async (host: string, command: string): Promise<number> =>
  Number(await rootScript(asRoot, host, `${command} || true`));
const refusedSessions = (host: string) =>
  countOn(host, `journalctl -q -t sshd -t sshd-session | grep -c 'no more sessions'`);
const dockerHelpers = (host: string) => countOn(host, `grep -ls dial-stdi[o] /proc/[0-9]*/cmdline | wc -l`);

/** Follows Docker's events, which are never read, during many requests and commands at once. */
const keepBusy = (topology: Topology, host: string): Promise<void> =>
  onHost(topology, host, async (connection) => {
    const docker = await connection.docker();
    const events = ((await docker.getEvents()) as Readable).on('error', () => undefined);
    const asRootUser = async () => (await connection.exec(['id', '-u'], { root: true })).stdout;
    const pings = Array.from({ length: 24 }, async () => String(await docker.ping()));
    const answers = await Promise.all([...pings, ...Array.from({ length: 12 }, asRootUser)]);
    expect(new Set(answers)).toEqual(new Set(['OK', '0\n']));
    events.destroy();
  });

it.each([
  ['builtin', 1],
  ['openssh', 2],
] as const)('the %s client reaches Docker through sudo with MaxSessions %i', async (client, most) => {
  const before = await refusedSessions(HOST);
  await withSshd(asRoot, `MaxSessions ${most}`, () => keepBusy(through(client, documentOfPw()), HOST));
  expect(await refusedSessions(HOST)).toBeGreaterThan(before);
});

describe('the right sudo password', () => {
  let topology: Topology;

  beforeAll(async () => {
    topology = firstNodes(documentOfPw(), 1);
    expect((await applyTo(topology)).summary.result).toBe('done');
  });

  it.each(CLIENTS)('takes no more sessions than sshd allows, and leaves no helper: %s', async (client) => {
    const target = { kind: 'document', topology: through(client, topology) } as const;
    const run = `docker run -d --name app$n -l test=sessions --network none --entrypoint sleep ${CONSUL} 600`;
    await rootScript(asRoot, 'docker01', `for n in $(seq 12); do docker inspect app$n || ${run}; done`);
    const before = await refusedSessions('docker01');
    const { signal } = new AbortController();
    const { result } = await diagnoseCluster(operationsOn(target.topology), target, { signal });
    expect(JSON.stringify(result)).not.toMatch(/SSH (connection|sessions)/);
    await keepBusy(target.topology, 'docker01');
    expect(await refusedSessions('docker01')).toBe(before);
    await expect.poll(() => dockerHelpers('docker01'), { timeout: 30_000 }).toBe(0);
  });

  it('is in no file, no container and no log of the hosts', () => expectNoPasswordOnHosts(topology));
});
