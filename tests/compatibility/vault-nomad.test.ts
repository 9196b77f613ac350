import { expect, it } from 'vitest';
import { shell, story } from './applications/reader.js';
import { IMAGE } from './support.js';

const reader = story({
  docker01: ['hashicorp/nomad:1.11'],
  docker02: ['hashicorp/nomad:1.11', 'hashicorp/vault'],
  docker03: ['hashicorp/nomad:1.11', 'hashicorp/vault'],
});
const HOSTS = ['docker01', 'docker02', 'docker03'];
const SETTLED = { timeout: 180_000, interval: 4000 };

const resolves = (name: string, ...hosts: string[]): Promise<void> =>
  expect
    .poll(() => reader().resolve(name), SETTLED)
    .toEqual(hosts.map((host) => reader().addressOf(host)).toSorted());

it('lets a job take a lock, fire its event and create its query, also after a rotation', async () => {
  await reader().apply(
    'shop.raftyard',
    ...['Vault', 'Nomad', 'a job'].map((name) => `shop.raftyard, for ${name}`),
  );
  await reader().raftyard('app rotate shop.raftyard job --yes');
  await reader().raftyard('app check shop.raftyard job');
  const env = '/opt/consul/applications/job.env';
  const consul = (words: string) =>
    shell('docker01', `docker run --rm --env-file ${env} --entrypoint consul ${IMAGE} ${words}`);
  expect(await consul('lock locks/nightly echo held')).toContain('held');
  expect(await consul('event -name deploy')).toContain('Event ID');
  await expect(consul('event -name other')).rejects.toThrow('403');
  const query = JSON.stringify({ Name: 'job-web', Service: { Service: 'web' } });
  expect(
    await shell(
      'docker01',
      `. ${env}; curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" -d '${query}' $CONSUL_HTTP_ADDR/v1/query`,
    ),
  ).toContain('"ID"');
}, 900_000);

it('keeps a secret in Vault when its active server stops', async () => {
  const vault = (host: string, words: string, token = '') =>
    reader().compose(host, 'vault', `exec -T -e VAULT_TOKEN=${token} vault vault ${words}`);
  for (const host of ['docker02', 'docker03']) {
    await reader().up(host, 'vault');
    await expect
      .poll(() => shell(host, 'curl -s 127.0.0.1:8200/v1/sys/seal-status'), SETTLED)
      .toContain('"sealed":true');
  }
  const { root_token: token, unseal_keys_hex: keys } = JSON.parse(
    await vault('docker02', 'operator init -key-shares=1 -key-threshold=1 -format=json'),
  );
  await vault('docker02', `operator unseal ${keys[0]}`);
  await resolves('active.vault.service.consul', 'docker02');
  await vault('docker03', `operator unseal ${keys[0]}`);
  await resolves('standby.vault.service.consul', 'docker03');
  await vault('docker02', 'write cubbyhole/shop answer=42', token);
  await reader().compose('docker02', 'vault', 'stop');
  await resolves('active.vault.service.consul', 'docker03');
  expect(await vault('docker03', 'read -field=answer cubbyhole/shop', token)).toBe('42');
  await reader().compose('docker03', 'vault', 'stop');
}, 900_000);

it('lets three Nomad servers find each other', async () => {
  for (const host of HOSTS) await reader().up(host, 'nomad');
  await expect
    .poll(async () => JSON.parse(await shell('docker01', 'curl -s 127.0.0.1:4646/v1/status/peers')), SETTLED)
    .toHaveLength(3);
  await resolves('http.nomad.service.consul', ...HOSTS);
  expect(await reader().compose('docker01', 'nomad', 'exec -T nomad nomad acl bootstrap')).toContain(
    'management',
  );
  for (const host of HOSTS)
    expect(await reader().compose(host, 'nomad', 'logs')).not.toContain('Permission denied');
  await reader().raftyard('app check shop.raftyard nomad --host docker02 --network nomad_default');
  await reader().life.nothingLeft();
}, 900_000);
