/** Adopts a sole server in a container: what is refused, new agents that fail or lose the log, and the way back. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { imageFamily } from '../../../src/shared/consul/index.js';
import type { Topology } from '../../../src/shared/topology/index.js';
import { has } from '../../../src/shared/versions/index.js';
import { imageThatRuns, startByHand } from '../../foreign/containers.js';
import { agentsAfterWatchdog, machinesOf, removeAgents, START_MS } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import type { Machine } from '../../lifecycle/machine.js';
import { CONSUL, range, until } from '../support/range.js';
import { afterEarlierSteps } from '../support/steps.js';

const [server, client] = machinesOf(range) as [Machine, Machine];
const ignoresWal = !has(imageFamily(CONSUL).version, 'data', 'raft/wal');
const DELETE_LOG = 'rm -rf raft.db wal';
/** The file stays the same, so only the agent's answers show the loss. */
const EMPTY_LOG = ignoresWal ? ': >raft.db' : DELETE_LOG;

let story: AdoptionStory;

const containers = (): Promise<string> =>
  server.run(
    `docker inspect -f '{{.Name}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' $(docker ps -aq)`,
  );
const inRaft = (script: string): Promise<string> =>
  server.run(`docker exec -w /consul/data/raft consul01 sh -ec '${script}'`);

async function withEdit<T>(change: Partial<Topology>, work: () => Promise<T>): Promise<T> {
  const text = readFileSync(story.file, 'utf8');
  story.edit(() => change);
  return await work().finally(() => writeFileSync(story.file, text));
}

/** Returns the error of a command on files that look like a WAL. The running agent keeps its open file, and must not be restarted. */
async function refusalOfWal(command: () => Promise<string>): Promise<string> {
  const started = (): Promise<string> => server.run(`docker inspect -f '{{.State.StartedAt}}' consul01`);
  const before = await started();
  await inRaft('mv raft.db open.db; mkdir wal; : >wal/wal-meta.db');
  const output = await command();
  expect(await started()).toBe(before);
  await inRaft('mv open.db raft.db; rm -r wal');
  return output;
}

/** Checks that every acknowledged write is in the cluster, or in the damaged copy that an error names. */
async function expectOriginalData(output: string): Promise<void> {
  const { application } = story;
  const damaged = /is kept in (\S+raftyard-damaged-\w+)/.exec(output)?.[1];
  expect(damaged, output).toBeDefined();
  const kept = await server.run(
    `cd ${damaged}/raft && { grep --exclude-dir=snapshots -rahoE '"shop/[0-9]+"' . || true; }`,
  );
  expect(kept).not.toContain('"shop/1"');
  application.expectOnly(
    new Set([...application.acknowledged()].filter((key) => !kept.includes(`"${key}"`))),
  );
  expect(await containers()).toBe('/consul01 running always');
  await story.judge();
}

describe('a sole server in a container', { timeout: 600_000, retry: 0 }, () => {
  const ended = new AbortController();
  beforeAll(async () => {
    await removeAgents([server]);
    // The entrypoint then runs setcap on the program, which Docker lists as changed.
    const lowPorts = '-e CONSUL_ALLOW_PRIVILEGED_PORTS=yes';
    await startByHand([server], CONSUL, `-hcl 'performance { raft_multiplier = 1 }'`, '', lowPorts);
    story = new AdoptionStory(ended.signal, [server]);
    await story.begin();
  });
  beforeEach(afterEarlierSteps);
  afterAll(async () => {
    ended.abort();
    await removeAgents([server]);
  });

  it('is validated with the program in its container, whatever its size', async () => {
    expect(await server.run('docker diff consul01')).toContain('C /bin/consul');
    await story.run(0, 'restart', 'node1', '--dry-run');
    const inBin = (script: string) => server.run(`docker exec -w /bin consul01 sh -ec '${script}'`);
    await inBin(`mv consul kept; printf "#!/bin/sh\\necho half a download; exit 1\\n" >consul
      head -c 40000000 /dev/zero >>consul; chmod 755 consul`);
    const output = await story.fail('restart', 'node1').finally(() => inBin('mv kept consul'));
    expect(output).toContain('consul cannot be run: half a download');
  });

  it.runIf(ignoresWal)('is refused if a new agent would ignore its log', async () => {
    expect(await refusalOfWal(() => story.fail('adopt'))).toContain('its Raft log is in raft/wal');
  });

  it('runs again with every write if the new agent fails', async () => {
    await story.writingDuring('a failed adoption', async () => {
      const output = await withEdit({ agentOptions: ['-protocol=99'] }, () => story.fail('adopt'));
      expect(output).toContain('the old agent is running again');
      expect(output).not.toContain('damaged');
    });
    expect(await containers()).toBe('/consul01 running always');
    await story.judge();
  });

  it('returns to its original data if the new agent starts without the log', async () => {
    const image = await imageThatRuns(server, CONSUL, EMPTY_LOG);
    let output = '';
    await story.writingDuring('a lost log', async () => {
      output = await withEdit({ image }, () => story.fail('adopt', '--no-snapshot'));
    });
    expect(output).toContain('started without its Raft log');
    await expectOriginalData(output);
  });

  it.for([
    { log: EMPTY_LOG, options: [] },
    { log: EMPTY_LOG, options: ['--undo'] },
    { log: DELETE_LOG, options: [] },
  ])(
    'does so after a kill, when the new log has become the longer one: $log $options',
    async ({ log, options }) => {
      const image = await imageThatRuns(server, CONSUL, `sleep 2 && ${log}`);
      const output = await withEdit({ image }, async () => {
        await story.killAdoption(/waiting: (?!.*voters)/);
        await server.run(`timeout 120 sh -c 'until curl -sf -X PUT localhost:8500/v1/kv/busy; do sleep 0.2; done'
        curl -sf -X PUT 'localhost:8500/v1/kv/busy/[1-1000]' >/dev/null`);
        return await story.fail('adopt', ...options);
      });
      await expectOriginalData(output);
    },
  );

  it('is started again by its host if the run is killed', async () => {
    await story.killAdoption(/copying its data/);
    // Spares the wait for the end of the lease.
    await server.run('rm /run/consul-handover-*');
    expect(await agentsAfterWatchdog(server)).toBe(1);
    expect(await containers()).toBe('/consul01 running always');
    await story.judge();
  });

  it('is adopted with every write', async () => {
    await story.change('adopt');
    expect(await containers()).toBe('/consul01 running always\n/consul01-before-adoption exited no');
    await story.judgeManaged();
  });

  it.runIf(ignoresWal)('is not recreated if the new container would ignore its log', async () => {
    const apply = () => withEdit({ logLimit: '50MB' }, () => story.fail('apply', '--expose-api'));
    expect(await refusalOfWal(apply)).toContain('is not configured to read it');
  });

  it('starts again after a new container has crashed and left its metadata empty', async () => {
    const data = await server.run(
      `docker inspect -f '{{range .Mounts}}{{if eq .Destination "/consul/data"}}{{.Source}}{{end}}{{end}}' consul01`,
    );
    // An apply refuses to stop a server whose file is empty already.
    await server.run(
      `setsid sh -c 'docker wait consul01; : >${data}/server_metadata.json; touch /run/emptied' >/dev/null 2>&1 &`,
    );
    const output = await withEdit({ agentOptions: ['-no-such-option'] }, () =>
      story.fail('apply', '--expose-api'),
    );
    expect(output).toContain('the old container is running again');
    expect(await server.run(`rm /run/emptied && find ${data} -name server_metadata.json -empty`)).toBe('');
    await story.judge();
  });

  it('returns to its volume if it loses the log while its data moves', async () => {
    const image = await imageThatRuns(server, CONSUL, DELETE_LOG);
    const output = await withEdit({ image, data: 'anonymous' }, () => story.fail('apply', '--expose-api'));
    const damaged = /damaged copy is kept in the volume (\w+)/.exec(output)?.[1];
    expect((await server.run('docker volume ls -q')).split('\n'), output).toContain(damaged);
    await story.judge();
  });

  it('keeps its volume if the old agent starts without the log, and goes back later', async () => {
    const entrypoint = await server.run(`docker exec consul01 sh -c 'command -v docker-entrypoint.sh'`);
    const install = (edit: string) =>
      server.run(`set -e; docker cp consul01-before-adoption:${entrypoint} entrypoint; sed -i '${edit}' entrypoint
        docker cp entrypoint consul01-before-adoption:${entrypoint}; rm entrypoint`);
    await install(`1a (cd /consul/data/raft && ${DELETE_LOG})`);
    expect(await story.fail('adopt', '--undo')).toContain('the current data is in the volume');
    await install('2d');
    await story.change('adopt', '--undo');
    await story.judge();
  });
});

it('goes back if a check fails in the container, and leaves the next agent untouched', {
  timeout: 600_000,
}, async (test) => {
  await removeAgents([server, client]);
  test.onTestFinished(() => removeAgents([server, client]));
  await startByHand([server], CONSUL, `-hcl 'performance { raft_multiplier = 1 }'`);
  // Only the old container knows the name that the check uses.
  await client.run(`docker run -d --restart always -h node2 --net=host --name consul --entrypoint sh ${CONSUL} \\
    -c 'echo 127.0.0.1 db.test >>/etc/hosts; exec consul agent -data-dir /consul/data -bind ${client.address} -retry-join ${server.address}'`);
  const two = new AdoptionStory(test.signal, [server], [client]);
  await two.begin();
  const agent = two.application.on(client);
  await agent.put('agent/check/register', {
    Name: 'database',
    TCP: 'db.test:8500',
    Interval: '1s',
    Timeout: '1s',
  });
  const passes = async (): Promise<boolean> =>
    (await agent.get<{ database: { Status: string } }>('agent/checks')).database.Status === 'passing';
  await until('the check passes', START_MS, passes);
  const untouched = (): Promise<string> =>
    server.run(`docker inspect -f '{{.Id}} {{.State.StartedAt}}' $(docker ps -aq)`);
  const before = await untouched();

  const output = await two.fail('adopt', '--no-snapshot');
  expect(output).toMatch(/host02 was not adopted, and the old agent is running again.*database.*dial tcp/);
  expect(output).toContain('--continue-past');
  expect([await passes(), await untouched()]).toEqual([true, before]);
});
