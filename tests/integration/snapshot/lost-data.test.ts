/** The default cluster loses the data of all its servers. Its operator, who logs in with sudo, follows only what Raftyard advises. */

import { readFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { sha256 } from '../../../src/main/lib/sha256.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../computer.js';
import { afterEarlierSteps, more } from '../steps.js';
import {
  bareHosts,
  CONSUL,
  rangeDocument,
  rootScript,
  STEADY_LEADER,
  serverAndClient,
  until,
} from '../support.js';

/** What `init --service-discovery` writes. */
const DEFAULTS = {
  defaults: 2,
  api: 'containers',
  secure: { gossip: true, tls: true, acl: true },
  dns: { containers: true, resolver: true },
  registerContainers: true,
};

const KEPT = 2;
const FOLDER = '/opt/consul/snapshots';
const RUN_TIMER = "systemctl reset-failed; systemctl start --all 'raftyard-snapshot-*.service'";
const AGENT = '$(docker ps -aq -f label=raftyard.cluster)';
const DELETE_DATA = `docker rm -f ${AGENT}; docker volume rm $(docker volume ls -q -f label=raftyard.cluster)`;
const RESTART_EMPTY = `docker stop -t 1 ${AGENT}; rm -rf /var/lib/docker/volumes/raftyard-*/_data/*; docker start ${AGENT}`;

interface Problem {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}

/** A cluster with a key, a user's token and two names, all of which are in its last daily snapshot. */
function clusterOf(shape: (all: Topology) => Topology) {
  const computer = new Computer();
  let topology: Topology;
  let token = '';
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

  async function expectData(): Promise<void> {
    expect(await request('kv/color?raw')).toBe('blue');
    const names = { web: topology.hosts[0]?.advertise, legacy: '192.0.2.7' };
    for (const [name, address = ''] of Object.entries(names))
      await until(`${name} in a container on another host`, 60_000, async () => {
        const lookUp = `docker run --rm --entrypoint nslookup ${CONSUL} -type=a ${name}.service.consul || true`;
        return (await on('docker02', lookUp)).includes(address);
      });
  }

  beforeEach(afterEarlierSteps);
  beforeAll(async () => {
    const all = await rangeDocument(STEADY_LEADER, 'op');
    await bareHosts(all);
    topology = shape(all);
    computer.write(stringify({ ...parse(serialiseTopology(topology)), ...DEFAULTS, dailySnapshots: KEPT }));
    await computer.must('apply', computer.file, '--yes');
    await on(
      'docker01',
      `docker run -d --init --name web -p 8080:80 -l SERVICE_NAME=web --entrypoint httpd ${CONSUL} -f -p 80`,
    );
    token = await on('docker01', 'cat /opt/consul/.secret/snapshot-token');
    const management = `-X PUT -d '{"Policies": [{"Name": "global-management"}]}'`;
    token = JSON.parse(await request('acl/token', management)).SecretID;
    await request('kv/color', '-X PUT -d blue');
    await request(
      'catalog/register',
      `-X PUT -d '{"Node": "old", "Address": "192.0.2.7", "Service": {"Service": "legacy"}}'`,
    );
    await onServers(RUN_TIMER);
  }, 600_000);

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

  /** @param whileEmpty runs between the two advised commands, and gets the host that has the snapshot */
  async function expectRecoveryByAdvice(whileEmpty?: (host: string) => Promise<void>): Promise<string> {
    const advised = await advice();
    const [newest = ''] = (await onServers(`echo $(hostname):$(cd ${FOLDER}; ls *.snap | tail -n 1)`)).sort(
      (a, b) => b.slice(-25).localeCompare(a.slice(-25)),
    );
    expect(advised).toEqual(['apply --start-empty dc1', `snapshot restore FILE ${newest}`]);
    const refused = await computer.unlocked('apply', computer.file, '--yes');
    expect(refused.code).not.toBe(0);
    expect(refused.text).toContain('blocker data-lost');
    const { findings } = JSON.parse((await computer.unlocked('doctor', computer.file, '--json')).stdout);
    expect(findings[0]).toMatchObject({ code: 'data-lost', next: expect.stringContaining(advised[1] ?? '') });
    const [start = '', restore = ''] = advised;
    expect(await follow(start)).toContain(restore);
    await whileEmpty?.(newest.split(':')[0] ?? '');
    await follow(restore);
    await expectData();
    await until('a healthy cluster', 60_000, async () => {
      const { problems, warnings } = await status();
      expect(problems).toEqual([]);
      return warnings.every(({ code }) => code !== 'not-restored');
    });
    return newest;
  }

  return { computer, on, onServers, status, follow, expectData, expectRecoveryByAdvice };
}

describe('three servers whose data is deleted', () => {
  const { computer, on, onServers, status, follow, expectData, expectRecoveryByAdvice } = clusterOf(
    (all) => all,
  );
  /** The host and the file of the last snapshot from before the loss. */
  let spared: string[] = [];
  let restoreCopy = '';

  it('get back their keys, tokens and names, also after the timer has pruned its folder', async () => {
    await onServers(DELETE_DATA);
    const newest = await expectRecoveryByAdvice(async (host) => {
      expect((await status()).warnings.map(({ code }) => code)).toContain('not-restored');
      for (let run = 0; run <= KEPT; run += 1) await on(host, RUN_TIMER);
      // All but one are of the empty cluster.
      expect(await on(host, `ls ${FOLDER}/*.snap | wc -l`)).toBe(String(KEPT + 1));
    });
    spared = newest.split(':');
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

  // In CI, acl-reset/tokens.test.ts restores a snapshot from this computer onto wiped hosts.
  more.it(
    'get their data from that copy after a new deployment',
    async () => {
      await computer.must('apply', computer.file, '--yes');
      await follow(restoreCopy);
      await expectData();
    },
    600_000,
  );
});

more.describe('a server and a client', () => {
  const { onServers, expectRecoveryByAdvice } = clusterOf(serverAndClient);

  it.each([
    ['is deleted', DELETE_DATA],
    ['restarts with an empty volume', `${RUN_TIMER}; ${RESTART_EMPTY}`],
  ])(
    'get their data back after the server %s',
    async (_how, script) => {
      await onServers(script);
      await expectRecoveryByAdvice();
    },
    600_000,
  );
});
