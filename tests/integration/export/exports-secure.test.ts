/** Exports of a secured cluster: with the key and certificates supplied manually once, the result equals that of apply. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { consulApi } from '../../../src/main/consul/client.js';
import { ClusterSecrets } from '../../../src/main/engine/index.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { desiredNodes, GOSSIP_KEY } from '../../../src/shared/desired/index.js';
import { NOT_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { remoteEngines } from '../support/compose.js';
import { commandsOf, document, healthy, upload, using, written } from '../support/exported.js';
import { containerIds } from '../support/inspect.js';
import { nothingChanged, playbook } from '../support/playbook.js';
import { firstNodes, onHost, planFor, rootScript, until } from '../support/range.js';

withSteadyLeader();

const SECURE = { ...NOT_SECURED, gossip: true, tls: true };
const SECRET = '/opt/consul/.secret/agent/secret.json';

async function allEncrypted(topology: Topology): Promise<void> {
  for (const { name } of topology.hosts)
    expect(await onHost(topology, name, (connection) => consulApi(connection).self())).toMatchObject({
      gossip: { encrypted: true, verifyOutgoing: true, verifyIncoming: true },
      tls: { configured: true, verifyOutgoing: true, verifyIncoming: true, verifyServerHostname: true },
    });
}

/** The folder of a host, as `raftyard secrets certificates` writes it. */
function certificates(topology: Topology, secrets: ClusterSecrets) {
  return desiredNodes(topology).flatMap(({ host, secret }) =>
    (secret?.files ?? []).map(({ path, template }) => ({
      host,
      name: basename(path),
      content: secrets.render(template),
    })),
  );
}

/** Copies a host's certificates next to its exported files. */
async function carry(topology: Topology, secrets: ClusterSecrets, name: string): Promise<void> {
  await onHost(topology, name, async (connection) => {
    await connection.exec(['mkdir', '-p', '/root/exported/tls'], { root: true });
    for (const file of certificates(topology, secrets).filter(({ host }) => host === name))
      await connection.writeFile(`/root/exported/tls/${file.name}`, file.content, 0o600);
  });
}

async function newSecrets(topology: Topology): Promise<ClusterSecrets> {
  const secrets = await ClusterSecrets.of(topology, memoryStore());
  await secrets.make();
  return secrets;
}

/** Compose starts the agent of a host only where the README's commands have written the secrets; then it is encrypted. */
async function startedByCompose(topology: Topology, name: string): Promise<void> {
  const one = { ...topology, hosts: topology.hosts.filter((host) => host.name === name) };
  const directory = written(topology, 'compose');
  const engines = remoteEngines();
  try {
    // As a full disk leaves it.
    await rootScript(topology, name, `mv ${SECRET} /root/secret.json; touch ${SECRET}`);
    await expect(engines.up(one, directory)).rejects.toThrow(/exit(ed with code)? 1/);
    expect(await rootScript(topology, name, 'docker ps -q')).toBe('');
    expect(await rootScript(topology, name, 'docker logs $(docker ps -aqf status=exited) 2>&1')).toContain(
      'run the commands in README.md first',
    );
    await rootScript(topology, name, `mv /root/secret.json ${SECRET}`);
    await engines.up(one, directory);
    const self = () => onHost(topology, name, (connection) => consulApi(connection).self());
    await until('an encrypted agent', 30_000, async () => (await self()).gossip?.encrypted === true);
    await refusesRestart(topology, name);
    await rootScript(
      topology,
      name,
      'docker rm -f -v $(docker ps -aq); docker volume ls -q | xargs -r docker volume rm',
    );
  } finally {
    await engines.close();
  }
}

/** Docker itself restarts the container of a host with an empty secret file, as after a power failure. */
async function refusesRestart(topology: Topology, name: string): Promise<void> {
  const on = (text: string): Promise<string> => rootScript(topology, name, text);
  const id = await on('docker ps -q');
  await on(`mv ${SECRET} /root/secret.json; touch ${SECRET}; docker restart -t 0 ${id}`);
  await until('the refusal', 20_000, async () =>
    (await on(`docker logs --tail 1 ${id} 2>&1`)).includes('secret.json is missing or incomplete'),
  );
  expect(await on(`ss -Hltn 'sport = :8500'`)).toBe('');
  await on(`mv /root/secret.json ${SECRET}`);
  const self = () => onHost(topology, name, (connection) => consulApi(connection).self());
  await until('an encrypted agent', 30_000, async () => (await self()).gossip?.encrypted === true);
}

describe('exports of a cluster with encrypted gossip', () => {
  it('are deployed by the scripts, left unchanged by the playbook, and adopted by apply', async () => {
    const topology = await using(firstNodes(await document({ secure: SECURE }), 2));
    const secrets = await newSecrets(topology);
    await Promise.all(
      topology.hosts.map(async ({ name }) => {
        await upload(topology, 'scripts', name, '/root/exported');
        await carry(topology, secrets, name);
        const [start = ''] = commandsOf(topology, 'scripts', name);
        await rootScript(
          topology,
          name,
          `set -e; cd /root/exported; (umask 077; echo '${secrets.value(GOSSIP_KEY)}' > gossip.key)\n${start}\ncd /; rm -rf /root/exported`,
        );
      }),
    );
    await healthy(topology);
    await allEncrypted(topology);
    const before = await containerIds(topology);

    const directory = written(topology, 'ansible');
    for (const { host, name, content } of certificates(topology, secrets)) {
      mkdirSync(join(directory, 'certificates', host), { recursive: true });
      writeFileSync(join(directory, 'certificates', host, name), content, { mode: 0o600 });
    }
    // The playbook replaces an outdated pair, and nothing else.
    const inSecrets = (script: string) =>
      rootScript(topology, 'docker02', `cd ${dirname(SECRET)}; ${script}`);
    const files = () => inSecrets('stat -c %a *; sha256sum *');
    const deployed = await files();
    await inSecrets('echo old | tee agent.pem agent-key.pem');
    const play = await playbook(directory, [], {
      CONSUL_GOSSIP_KEY: secrets.value(GOSSIP_KEY),
      CONSUL_TLS_DIR: join(directory, 'certificates'),
    });
    expect(play.recap, play.output).toEqual({ ...nothingChanged(2), docker02: { changed: 1, failed: 0 } });
    expect(await files()).toBe(deployed);
    expect(play.code, play.output).toBe(0);
    for (const secret of secrets.all) expect(play.output).not.toContain(secret);
    expect(await containerIds(topology)).toEqual(before);

    const plan = await planFor(topology, { secrets: secrets.forPlan() });
    expect(plan.issues.filter(({ severity }) => severity === 'blocker' || severity === 'conflict')).toEqual(
      [],
    );
    // The script and the playbook made the same files as apply would.
    expect(plan.steps.map(({ action }) => action.kind).filter((kind) => kind !== 'quorum')).toEqual([]);
    await refusesRestart(topology, 'docker02');
  }, 300_000);

  it('put the key where the agents of Compose and of plain Consul read it', async () => {
    const topology = await using(firstNodes(await document({ secure: SECURE }), 1));
    const name = topology.hosts[0]?.name ?? '';
    const secrets = await newSecrets(topology);
    for (const format of ['compose', 'config'] as const) {
      await rootScript(topology, name, 'rm -rf /opt/consul');
      await upload(topology, format, name, '/root/exported');
      await carry(topology, secrets, name);
      const [start = ''] = commandsOf(topology, format, name);
      const prepare = start.split('\n').filter((line) => !/^(docker|consul|\/bin\/sh) /.test(line));
      const sum = await rootScript(
        topology,
        name,
        `set -e; cd /root/exported; (umask 077; echo '${secrets.value(GOSSIP_KEY)}' > gossip.key)
${prepare.join('\n')}
cd /; rm -rf /root/exported
stat -c %a /opt/consul/.secret ${SECRET}; sha256sum < ${SECRET}`,
      );
      const plan = await planFor(topology, { secrets: secrets.forPlan() });
      expect(sum.split('\n').slice(0, 2), format).toEqual(['700', '444']);
      expect(plan.steps.some(({ action, host }) => action.kind === 'secret-file' && host === name)).toBe(
        false,
      );
      if (format === 'compose') await startedByCompose(topology, name);
    }
  }, 180_000);
});
