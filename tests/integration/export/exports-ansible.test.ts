/** The exported playbook produces the same result as apply, and is idempotent. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { exportLogins } from '../../../src/main/features/export/logins.js';
import { SshConfiguration } from '../../../src/main/host/ssh/route.js';
import { desiredNodes } from '../../../src/shared/desired/index.js';
import { exportedScript } from '../../../src/shared/desired/script.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { document, folder, sameAsApply, using, written } from '../support/exported.js';
import { containerIds } from '../support/inspect.js';
import { nothingChanged, playbook } from '../support/playbook.js';
import { applyTo, CONSUL, firstNodes, PROGRIUM, rootScript, statusOf, until } from '../support/range.js';

withFirewalld();

describe('ansible', () => {
  let directory: string;

  const play = (...argv: string[]): ReturnType<typeof playbook> => playbook(directory, argv);
  const nothing = nothingChanged(3);
  /** The playbook replaces the start script of apply with one that writes the node's name, and checks for an ignored WAL. */
  const afterApply = (topology: Topology, started?: string) =>
    Object.fromEntries(
      desiredNodes(topology).map((node) => [
        node.host,
        { changed: Number(exportedScript(node) !== undefined) + Number(node.host === started), failed: 0 },
      ]),
    );

  it('creates the same cluster as apply, with sudo and firewalld; a second run changes nothing', async () => {
    const topology = await using(await document({}, 'op'));
    directory = written(topology, 'ansible');
    const first = await play();
    expect(first, first.output).toMatchObject({ code: 0 });
    for (const { name } of topology.hosts) {
      expect(first.recap[name]?.changed).toBeGreaterThan(0);
      expect(await rootScript(topology, name, 'firewall-cmd --state 2>&1')).toBe('running');
    }
    // No polling: the playbook has already waited for the cluster.
    const cluster = await statusOf(topology);
    expect(cluster.healthy).toBe(true);

    const second = await play();
    expect(second.recap, second.output).toEqual(nothing);

    await sameAsApply(topology);
    expect((await play()).recap).toEqual(afterApply(topology));
  }, 400_000);

  it('waits for an agent on the port of listen.http, and logs in by the SSH configuration', async () => {
    const one = firstNodes(await document({}, 'op'), 1);
    const hosts = one.hosts.map((host) => ({ ...host, listen: { http: ['127.0.0.1:18500'] } }));
    const topology = await using({ ...one, hosts });
    const configuration = join(folder, 'ssh_config');
    writeFileSync(configuration, `User op\nPort ${hosts[0]?.ssh.port}\n`);
    const open = { user: 'root', port: 22, open: ['user', 'port'] } as const;
    const omitting = {
      ...topology,
      hosts: hosts.map((host) => ({ ...host, ssh: { ...host.ssh, ...open } })),
    };
    const logins = exportLogins(omitting, new SshConfiguration([configuration]));
    const ran = await playbook(written(omitting, 'ansible', { logins }));
    expect(ran, ran.output).toMatchObject({ code: 0 });
    expect((await statusOf(topology)).healthy).toBe(true);
  }, 200_000);

  it('changes nothing in check mode, and starts a stopped agent', async () => {
    const topology = await using(await document({}));
    directory = written(topology, 'ansible');
    const checked = await play('--check');
    expect(checked, checked.output).toMatchObject({ code: 0 });
    const bare = 'docker ps -aq; ls -A /opt; firewall-cmd --list-rich-rules | grep ^rule || true';
    for (const { name } of topology.hosts) expect(await rootScript(topology, name, bare)).toBe('');
    await applyTo(topology);
    const before = await containerIds(topology);
    await rootScript(topology, 'docker02', 'docker stop consul02');
    const ran = await play();
    expect(ran.recap, ran.output).toEqual(afterApply(topology, 'docker02'));
    expect(await containerIds(topology)).toEqual(before);
  }, 400_000);

  it('creates the tutorial’s cluster with the firewall off, and keeps Docker’s own rules', async () => {
    const topology = await using(
      await document({ bootstrap: 'classic', firewall: 'disable', data: 'anonymous', image: PROGRIUM }),
    );
    directory = written(topology, 'ansible');
    const first = await play();
    expect(first, first.output).toMatchObject({ code: 0 });
    for (const { name } of topology.hosts) {
      expect(await rootScript(topology, name, 'systemctl is-active firewalld || true')).toBe('inactive');
      await rootScript(topology, name, 'iptables -t nat -n -L DOCKER');
    }
    expect((await statusOf(topology)).healthy).toBe(true);
    expect((await play()).recap).toEqual(nothing);
    await sameAsApply(topology);
  }, 400_000);

  it('replaces an outdated container one host at a time', async () => {
    const topology = await using(await document({}));
    await applyTo(topology);
    const before = await containerIds(topology);
    const changed = { ...topology, agentOptions: ['-log-level=debug'] };
    directory = written(changed, 'ansible');
    const ran = await play();
    expect(ran, ran.output).toMatchObject({ code: 0 });
    const after = await containerIds(topology);
    for (const id of before) expect(after).not.toContain(id);
    expect((await statusOf(changed)).healthy).toBe(true);
    expect((await play()).recap).toEqual(nothing);

    // Without docker03, the others are needed.
    await rootScript(topology, 'docker03', 'docker stop consul03');
    await until('the others to miss it', 60_000, async () =>
      / failed +server /.test(await rootScript(topology, 'docker01', 'docker exec consul01 consul members')),
    );
    directory = written({ ...topology, agentOptions: ['-log-level=trace'] }, 'ansible');
    const refused = await play();
    expect(refused.code).not.toBe(0);
    expect(refused.output).toContain('Other servers are down: node3');
    const running = await rootScript(topology, 'docker01', 'docker ps -q --no-trunc');
    expect(after).toContain(running.trim());
  }, 400_000);

  it('reports why an agent fails to start', async () => {
    const topology = await using(await document({ agentOptions: ['-unheard-of={{ 7 * 7 }}'] }));
    directory = written(topology, 'ansible');
    const yaml = join(directory, 'playbook.yaml');
    writeFileSync(yaml, readFileSync(yaml, 'utf8').replaceAll('retries: 120', 'retries: 1'));
    const ran = await play();
    expect(ran.code).not.toBe(0);
    expect(ran.output).toMatch(/Last log lines: .*unheard-of/);
  }, 200_000);

  it('stops at a foreign container, before anything is changed', async () => {
    const topology = await using(await document({}));
    await rootScript(topology, 'docker02', `docker create --name consul02 '${CONSUL}'`);
    directory = written(topology, 'ansible');
    const ran = await play();
    expect(ran.code).not.toBe(0);
    expect(ran.output).toContain(
      'A container named consul02 already exists and does not belong to this cluster',
    );
    expect(Object.values(ran.recap).map(({ changed }) => changed)).toEqual([0, 0, 0]);
    expect(await rootScript(topology, 'docker01', 'docker ps -aq')).toBe('');
  }, 200_000);

  it('stops if it is given no gossip key, before a container is started', async () => {
    const topology = await using(
      firstNodes(await document({ secure: { ...NOT_SECURED, gossip: true, tls: true } }), 1),
    );
    const refused = await playbook(written(topology, 'ansible'));
    expect(refused.code).not.toBe(0);
    expect(refused.output).toContain('Set CONSUL_SECRETS_DIR');
    for (const host of topology.hosts)
      expect(await rootScript(topology, host.name, 'docker ps -aq')).toBe('');
  }, 120_000);
});
