/** A sole server in a container, before and after its adoption: what is refused, killed runs, and new agents that fail. */
import { describe, expect, it } from 'vitest';
import { imageThatRuns, startByHand } from '../../foreign/containers.js';
import { agentsAfterWatchdog, removeAgents, START_MS } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import { CONSUL, until } from '../support/range.js';
import {
  client,
  containers,
  DELETE_LOG,
  EMPTY_LOG,
  ignoresWal,
  server,
  soleContainer,
} from './sole-container.js';

const inRaft = (script: string): Promise<string> =>
  server.run(`docker exec -w /consul/data/raft consul01 sh -ec '${script}'`);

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

describe('a sole server in a container', { timeout: 600_000, retry: 0 }, () => {
  const { story, withEdit, expectOriginalData } = soleContainer();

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

  it.for([
    { log: EMPTY_LOG, options: [] },
    { log: EMPTY_LOG, options: ['--undo'] },
    { log: DELETE_LOG, options: [] },
  ])(
    'returns to its original data after a kill, when the new log has become the longer one: $log $options',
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

  it('is adopted after these failures', async () => {
    await story.change('adopt');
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
