/** `raftyard consul`, `logs` and `restart` on real hosts. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import { run } from '../../story/cluster-life.js';
import { rangeDocument, rootScript, until } from '../support/range.js';
import { ALL, withEast } from '../support/secured.js';
import { consulArgs, deployCluster, life, onFirst, read, single, start, write } from './operated-cluster.js';

const local = (name: string, content: string | Buffer): string => {
  writeFileSync(join(life.folder, name), content);
  return join(life.folder, name);
};

describe('one secured server', { timeout: 300_000 }, () => {
  deployCluster(() => single(ALL));

  const inTmp = (): Promise<string> => onFirst('docker exec $(docker ps -q) ls -A /tmp');

  it('reads a local file, and leaves no copy in the container', async () => {
    const value = randomBytes(300_000);
    await write('kv', 'put', 'from-file', `@${local('my app.yml', value)}`);
    expect((await read('kv', 'get', '-base64', 'from-file')).stdout.trim()).toBe(value.toString('base64'));
    expect(await inTmp()).not.toContain('raftyard');
  });

  it('reads local configuration entries, rules and snapshots', async () => {
    await write('config', 'write', local('web.hcl', 'Kind = "service-defaults"\nName = "web"'));
    expect((await read('config', 'list', '-kind', 'service-defaults')).stdout).toContain('web');
    const rules = local('rules.hcl', 'operator = "read"');
    expect(await write('acl', 'policy', 'create', '-name', 'own', '-rules', `@${rules}`)).toContain(
      'operator',
    );
    const snapshot = join(life.folder, 'inspected.snap');
    await run(0, 'snapshot', 'save', life.file, '--out', snapshot, ...life.unlock);
    expect((await read('snapshot', 'inspect', snapshot)).stdout).toMatch(/Index\s+\d+/);
    expect((await read('validate', rules)).code).toBe(1);
    expect(await write('connect', 'ca', 'get-config')).toContain('Provider');
    expect(await inTmp()).not.toContain('raftyard');
  });

  it('refuses what would leave the agent with a revoked token', async () => {
    for (const args of [
      ['services', 'register', '-name', 'api'],
      ['maint', '-enable'],
    ])
      expect(await run(64, ...consulArgs(['--write'], args))).toContain('token that ends with the command');
    expect((await read('catalog', 'services')).stdout).toBe('consul\n');
    await write('maint', '-disable');
  });
});

describe('one server without ACLs', { timeout: 300_000 }, () => {
  deployCluster(() => single({ secure: NOT_SECURED }));

  it('writes only with --write', async () => {
    expect((await read('kv', 'put', 'a', 'b')).code).toBe(64);
    expect((await read('kv', 'get', 'a')).code).toBe(1);
    await write('kv', 'put', 'a', 'b');
    expect((await read('kv', 'get', 'a')).stdout).toBe('b\n');
  });

  it('registers a service from a local file', async () => {
    const service = local('api.json', '{"service": {"name": "api"}}');
    expect(await write('services', 'register', service)).toContain('Registered service: api');
    await write('services', 'deregister', service);
  });
});

describe('two secured datacenters', { timeout: 300_000 }, () => {
  deployCluster(async () => withEast(await rangeDocument(ALL)));

  it('writes to the second datacenter without management rights', async () => {
    const east = ['--write', '--datacenter', 'east'];
    await run(0, ...consulArgs(east, ['kv', 'put', 'where', 'east']));
    expect((await read('kv', 'get', '-datacenter=east', 'where')).stdout).toBe('east\n');
    expect(await run(1, ...consulArgs(east, ['acl', 'token', 'list']))).toContain('Permission denied');
  });
});

describe('three secured servers', { timeout: 600_000 }, () => {
  deployCluster(() => rangeDocument(ALL));
  const startedAt = (): Promise<string> => onFirst('docker inspect -f {{.State.StartedAt}} $(docker ps -q)');
  const stop = (host: string): Promise<string> => rootScript(life.plain, host, 'docker kill $(docker ps -q)');

  it('follows a log across a restart', async () => {
    const logs = start('logs', life.file, 'docker01', '-f', '--tail', '1');
    let printed = '';
    logs.stdout.on('data', (chunk) => {
      printed += chunk;
    });
    try {
      await until('the last line of the log', 60_000, async () => printed !== '');
      await run(0, 'restart', life.file, 'docker01', ...life.unlock);
      await until('the start in the log', 60_000, async () => printed.includes('Consul agent running'));
    } finally {
      logs.kill();
    }
    const all = await run(0, 'logs', life.file, '--tail', '2');
    expect(
      all
        .match(/^docker0\d(?= \| )/gm)
        ?.sort()
        .join(' '),
    ).toBe('docker01 docker01 docker02 docker02 docker03 docker03');
  });

  it('delays a restart until the quorum allows it', async () => {
    await write('kv', 'put', 'before', 'outage');
    await write('operator', 'autopilot', 'set-config', '-cleanup-dead-servers=false');
    const before = await startedAt();
    await stop('docker03');
    const restart = start('restart', life.file, 'node1', ...life.unlock);
    const ended = once(restart, 'close');
    expect(String((await once(restart.stderr, 'data'))[0])).toContain('waiting:');
    expect(await startedAt()).toBe(before);
    await rootScript(life.plain, 'docker03', 'docker start $(docker ps -aq)');
    expect((await ended)[0]).toBe(0);
    expect(await startedAt()).not.toBe(before);
  });

  it('reads without a leader, on the server that is left', async () => {
    // The other two have just restarted, and Consul 1.8 resolves tokens without a leader only some seconds after its start.
    await Promise.all([stop('docker01'), stop('docker03')]);
    expect(await read('kv', 'get', '-stale', 'before')).toMatchObject({ code: 0, stdout: 'outage\n' });
    expect((await read('operator', 'raft', 'list-peers', '-stale')).stdout).toContain('node2');
  });
});
