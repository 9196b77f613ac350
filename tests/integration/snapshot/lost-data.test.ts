/** The default cluster loses the data of all its servers. Its operator, who logs in with sudo, follows only what Raftyard advises. */

import { readFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { sha256 } from '../../../src/main/lib/sha256.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../support/computer.js';
import {
  bareHosts,
  CONSUL,
  firstNodes,
  rangeDocument,
  rootScript,
  STEADY_LEADER,
  serverAndClient,
  until,
} from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

/** What `init --service-discovery` writes. */
const DEFAULTS = {
  defaults: 2,
  api: 'containers',
  secure: { gossip: true, tls: true, acl: true },
  dns: { containers: true, resolver: true },
  registerContainers: true,
};

const KEPT = 2;
const FIRST_COLOR = 'blue';
const FOLDER = '/opt/consul/snapshots';
const RUN_TIMER = "systemctl reset-failed; systemctl start --all 'raftyard-snapshot-*.service'";
const AGENT = '$(docker ps -aq -f label=raftyard.cluster)';
const DELETE_DATA = `docker rm -f ${AGENT}; docker volume rm $(docker volume ls -q -f label=raftyard.cluster)`;
const STOP = `docker stop -t 1 ${AGENT}`;
const START = `docker start ${AGENT}`;
const DATA = '/var/lib/docker/volumes/raftyard-*/_data';
const RESTART_EMPTY = `${STOP}; rm -rf ${DATA}/*; ${START}`;

interface Problem {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

/** A cluster whose last daily snapshot has a key. With the defaults, it also has a user's token and two names. */
function clusterOf(shape: (all: Topology) => Topology, { hasDefaults = true, needsPassword = false } = {}) {
  const computer = new Computer();
  let topology: Topology;
  let token = '';
  let color = FIRST_COLOR;
  const on = (host: string, script: string): Promise<string> => rootScript(topology, host, script);
  const servers = (): string[] =>
    topology.datacenters.flatMap(({ nodes }) =>
      nodes.flatMap(({ role, host }) => (role === 'server' ? host : [])),
    );
  const onServers = (script: string): Promise<string[]> =>
    Promise.all(servers().map((host) => on(host, script)));
  const request = (path: string, options = ''): Promise<string> =>
    on('docker01', `curl -sSf -H 'X-Consul-Token: ${token}' ${options} '127.0.0.1:8500/v1/${path}'`);
  const status = async (): Promise<Record<'problems' | 'warnings', Problem[]>> =>
    JSON.parse((await computer.unlocked('status', computer.file, '--json')).stdout);

  /** Runs a command that a message has in parentheses, and confirms it. */
  async function follow(advised: string): Promise<string> {
    const words = advised.split(' ').map((word) => (word === 'FILE' ? computer.file : word));
    const confirmed = words[0] === 'apply' ? [computer.file, '--yes'] : ['--replace', topology.name];
    return (await computer.must(...words, ...confirmed)).text;
  }

  async function expectData(expected = color): Promise<void> {
    expect(await request('kv/color?raw')).toBe(expected);
    if (!hasDefaults) return;
    const names = { web: topology.hosts[0]?.advertise, legacy: '192.0.2.7' };
    for (const [name, address = ''] of Object.entries(names))
      await until(`${name} in a container on another host`, 60_000, async () => {
        const lookUp = `docker run --rm --entrypoint nslookup ${CONSUL} -type=a ${name}.service.consul || true`;
        return (await on('docker02', lookUp)).includes(address);
      });
  }

  beforeEach(afterEarlierSteps);
  beforeAll(async () => {
    const all = await rangeDocument(STEADY_LEADER, needsPassword ? 'pw' : 'op');
    await bareHosts(all);
    topology = shape(all);
    const settings = { ...(hasDefaults && DEFAULTS), dailySnapshots: KEPT };
    computer.write(stringify({ ...parse(serialiseTopology(topology)), ...settings }));
    await computer.must('apply', computer.file, '--yes');
    if (hasDefaults) await addTokenAndNames();
    // Without these writes, a new cluster would pass the Raft index of this young one within seconds.
    await request('kv/color?[1-200]', `-X PUT -d ${color}`);
    await onServers(RUN_TIMER);
  }, 600_000);

  async function addTokenAndNames(): Promise<void> {
    await on(
      'docker01',
      `docker run -d --init --name web -p 8080:80 -l SERVICE_NAME=web --entrypoint httpd ${CONSUL} -f -p 80`,
    );
    token = await on('docker01', 'cat /opt/consul/.secret/snapshot-token');
    const management = `-X PUT -d '{"Policies": [{"Name": "global-management"}]}'`;
    token = JSON.parse(await request('acl/token', management)).SecretID;
    await request(
      'catalog/register',
      `-X PUT -d '{"Node": "old", "Address": "192.0.2.7", "Service": {"Service": "legacy"}}'`,
    );
  }

  /** Saves a snapshot on this computer as a cron job would, and returns its name. */
  async function saveHere(): Promise<string> {
    const { text } = await computer.must('snapshot', 'save', computer.file, '--keep', '7');
    return /dc1-[\w-]+\.snap/.exec(text)?.[0] ?? '';
  }

  async function changeKey(): Promise<void> {
    color = `${color}er`;
    await request('kv/color', `-X PUT -d ${color}`);
  }

  async function saveNewKeyHere(): Promise<string> {
    await changeKey();
    return await saveHere();
  }

  /** A server that ran on would give its data back to the others. */
  async function deleteRaft(): Promise<void> {
    await onServers(`${STOP}; rm -r ${DATA}/raft`);
    await onServers(START);
    await until('a new leader', 60_000, async () => (await request('status/leader')).includes(':8300'));
  }

  /** Returns the hosts' archive with the highest Raft index, and the latest of several such. */
  async function newestOnHosts(): Promise<string> {
    const last = await onServers(`cd ${FOLDER}; file=$(ls *.snap | tail -n 1)
      echo $(tar -xzOf $file meta.json | grep -o '"Index":[0-9]*' | cut -d: -f2) $(hostname):$file`);
    const [newest = ''] = last.sort(
      (a, b) => Number.parseInt(b, 10) - Number.parseInt(a, 10) || b.slice(-25).localeCompare(a.slice(-25)),
    );
    return newest.split(' ')[1] ?? '';
  }

  /** Returns the commands that `status` advises, once its first problem is the loss. */
  async function advice(): Promise<string[]> {
    let hint = '';
    await until('status reports the loss', 60_000, async () => {
      const [first] = (await status()).problems;
      expect(first?.code).toBe('data-lost');
      hint = first?.hint ?? '';
      return true;
    });
    return hint.match(/(?<=\(raftyard )[^)]+/g) ?? [];
  }

  async function expectRestored(): Promise<void> {
    await expectData();
    await until('a healthy cluster', 60_000, async () => {
      const { problems, warnings } = await status();
      expect(problems).toEqual([]);
      return warnings.every(({ code }) => code !== 'not-restored');
    });
  }

  /** Expects that `status` and the plan remind of exactly this restore. */
  async function expectReminder(restore: string): Promise<void> {
    const reminder = (await status()).warnings.find(({ code }) => code === 'not-restored');
    expect(reminder?.hint).toContain(`(raftyard ${restore})`);
    expect((await computer.unlocked('plan', computer.file)).text).toContain(restore.split(' ').at(-1));
  }

  /** @param whileEmpty runs between the two advised commands */
  async function expectRecoveryByAdvice(newest: string, whileEmpty?: () => Promise<unknown>): Promise<void> {
    const advised = await advice();
    expect(advised).toEqual(['apply --start-empty dc1', `snapshot restore FILE ${newest}`]);
    const refused = await computer.unlocked('apply', computer.file, '--yes');
    expect(refused.code).not.toBe(0);
    expect(refused.text).toContain('blocker data-lost');
    const { stdout } = await computer.unlocked('doctor', computer.file, '--json');
    expect(JSON.parse(stdout).findings[0]).toMatchObject({
      code: 'data-lost',
      next: expect.stringContaining(advised[1] ?? ''),
    });
    expect(refused.text + stdout).not.toContain('acl-reset');
    expect(refused.text).not.toMatch(/no leader|latest secrets/);
    const [start = '', restore = ''] = advised;
    expect(await follow(start)).toContain(restore.replace('FILE', computer.file));
    await whileEmpty?.();
    await expectReminder(restore);
    await follow(restore);
    await expectRestored();
  }

  return {
    computer,
    on,
    onServers,
    advice,
    follow,
    saveHere,
    changeKey,
    saveNewKeyHere,
    deleteRaft,
    newestOnHosts,
    expectData,
    expectRestored,
    expectReminder,
    expectRecoveryByAdvice,
  };
}

describe('three servers whose data is deleted', () => {
  const cluster = clusterOf((all) => all);
  const { computer, on, onServers, follow, expectData, expectRecoveryByAdvice } = cluster;
  /** The host and the file of the last snapshot from before the loss. */
  let spared: string[] = [];
  let restoreCopy = '';

  it('get back their keys, tokens and names, also after the timer has pruned its folder', async () => {
    const newest = await cluster.newestOnHosts();
    spared = newest.split(':');
    const [host = ''] = spared;
    await onServers(DELETE_DATA);
    await expectRecoveryByAdvice(newest, async () => {
      for (let run = 0; run <= KEPT; run += 1) await on(host, RUN_TIMER);
      // All but one are of the empty cluster.
      expect(await on(host, `ls ${FOLDER}/*.snap | wc -l`)).toBe(String(KEPT + 1));
    });
  }, 900_000);

  it('get back a later key from this computer, after only their raft directories were deleted', async () => {
    const newest = await cluster.saveNewKeyHere();
    await cluster.deleteRaft();
    const refused = await computer.unlocked('snapshot', 'save', computer.file);
    expect(refused.text).toContain('may have lost their data');
    await expectRecoveryByAdvice(newest, cluster.saveHere);
  }, 900_000);

  it('leave a copy of that snapshot on this computer when they are destroyed', async () => {
    const [host = '', file] = spared;
    const digest = await on(host, `sha256sum <${FOLDER}/${file} | cut -c -64`);
    const { text } = await computer.must('destroy', computer.file, '--yes');
    expect(await onServers(`ls -d ${FOLDER} || true`)).toEqual(['', '', '']);
    const saved = new RegExp(`${file} from ${host} is saved in (\\S+\\.snap)[^(]+\\(raftyard ([^)]+)`).exec(
      text,
    );
    restoreCopy = saved?.[2] ?? '';
    expect(sha256(readFileSync(saved?.[1] ?? ''))).toBe(digest);
  }, 600_000);

  it('get their data from that copy after a new deployment', async () => {
    // The container web has outlived the cluster, so the plan needs to know whether its port is public.
    computer.write(stringify({ ...parse(computer.document), publicPorts: [8080] }));
    await computer.must('apply', computer.file, '--yes');
    await follow(restoreCopy);
    await expectData(FIRST_COLOR);
  }, 600_000);
});

describe('a server without ACLs whose raft directory is deleted', () => {
  const cluster = clusterOf((all) => firstNodes(all, 1), { hasDefaults: false });

  it('gets back its keys from its host, although this computer has saved its empty state', async () => {
    const newest = await cluster.newestOnHosts();
    await cluster.deleteRaft();
    await cluster.advice();
    const muting = await cluster.computer.unlocked('mute', cluster.computer.file, '--yes');
    expect(muting).toMatchObject({ code: 1, text: expect.stringMatching(/mutes were not changed.*data/) });
    await cluster.saveHere();
    const [restore = ''] = await cluster.advice();
    expect(restore).toBe(`snapshot restore FILE ${newest}`);
    await cluster.onServers(RUN_TIMER);
    await cluster.expectReminder(restore);
    const { stdout } = await cluster.computer.unlocked('doctor', cluster.computer.file, '--json');
    expect(JSON.parse(stdout).findings[0].next).toContain(restore);
    await cluster.follow(restore);
    await cluster.expectRestored();
  }, 600_000);
});

describe('a login that needs a password for sudo', () => {
  const cluster = clusterOf(serverAndClient, { needsPassword: true });
  const { computer } = cluster;
  const run = (command: string) => computer.unlocked(command, computer.file);

  it('is sent from status to the plan, which names the host’s newer snapshot', async () => {
    expect(await run('status')).toMatchObject({
      code: 0,
      text: expect.stringContaining('the snapshots on docker01'),
    });
    await cluster.saveHere();
    await cluster.changeKey();
    await cluster.onServers(RUN_TIMER);
    const newest = await cluster.newestOnHosts();
    await cluster.deleteRaft();
    expect(await cluster.advice()).toEqual(['plan', 'apply --start-empty dc1']);
    expect((await run('status')).text).not.toMatch(/\.snap|acl-reset/);
    const restore = `snapshot restore FILE ${newest}`;
    expect((await run('plan')).text).toContain(restore.replace('FILE', cluster.computer.file));
    expect(await cluster.follow('apply --start-empty dc1')).not.toMatch(/no leader|latest secrets/);
    expect((await run('status')).text).toMatch(/warning: dc1 runs without the data.*only root can read/);
    await cluster.follow(restore);
    await cluster.expectRestored();
  }, 600_000);
});

describe('a server and a client', () => {
  const { onServers, saveNewKeyHere, deleteRaft, newestOnHosts, expectRecoveryByAdvice } =
    clusterOf(serverAndClient);

  it.each([
    ['is deleted', () => onServers(DELETE_DATA)],
    ['restarts with an empty volume', () => onServers(RESTART_EMPTY)],
  ])(
    'get their data back after the server %s',
    async (_how, lose) => {
      await onServers(RUN_TIMER);
      const newest = await newestOnHosts();
      await lose();
      await expectRecoveryByAdvice(newest);
    },
    600_000,
  );

  it('get back a later key from this computer, after only the raft directory was deleted', async () => {
    await onServers(RUN_TIMER);
    const newest = await saveNewKeyHere();
    await deleteRaft();
    await expectRecoveryByAdvice(newest, () => onServers(RUN_TIMER));
  }, 600_000);
});
