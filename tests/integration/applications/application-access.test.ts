/** The access of applications from other networks and datacenters, and after wiped hosts, an ACL reset and a destroy. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import type { AccessCheck } from '../../../src/shared/capabilities/applications/desired/results.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { bareHosts, until } from '../support/range.js';
import { ALL } from '../support/secured.js';
import { CLIENT, ENV, OTHER, SHOP, shopCluster } from './shop-cluster.js';

withFirewalld();

describe('applications', { timeout: 400_000 }, () => {
  const cluster = shopCluster();
  const {
    folder,
    passphrase,
    tokens,
    command,
    save,
    apply,
    settled,
    onClient,
    consul,
    token,
    isValid,
    instances,
  } = cluster;

  beforeAll(async () => {
    await apply(SHOP, OTHER);
    await consul(ENV, 'kv put shop/a 1');
  }, 400_000);

  it('get no request at an outdated address, which status reports', async () => {
    // This host's loopback: even a faulty check would send nothing to another machine.
    await onClient(
      `cp -p ${ENV} /root/kept.env; sed -i 's/^CONSUL_HTTP_ADDR=.*/CONSUL_HTTP_ADDR=127.0.0.9:8500/' ${ENV}`,
    );
    const { hosts } = JSON.parse(await command(1, 'app check FILE shop --json')) as AccessCheck;
    expect(hosts[0]?.results).toMatchObject([{ kind: 'file', ok: false }]);
    const status = await command(0, 'status FILE --json');
    expect(status).toMatch(/shop.env on docker02 has the address \S+127.0.0.9:8500/);
    expect(status).not.toContain('other.env');
    await onClient(`mv /root/kept.env ${ENV}`);
  });

  it('are checked from a named network, and under the name that Spring registers', async () => {
    await onClient(`docker network create plain; docker network create --internal closed
      docker network create -o com.docker.network.bridge.name=br-shop named`);
    try {
      expect(await command(0, 'app check FILE shop --network plain')).toContain('on the network plain');
      expect(await command(1, 'app check FILE shop --network closed')).toContain('has no route');
      expect(await command(1, 'app check FILE shop --network named')).toContain('bridge.name');
      const spring = {
        ...presetApplication('spring', 'my_app'),
        services: ['my_app'],
        hosts: [CLIENT],
        locks: true,
      };
      await apply(SHOP, OTHER, {
        ...spring,
        rules: 'service_prefix "job-" { policy = "write", intentions = "write" }',
      });
      const output = await command(1, 'app check FILE my_app');
      expect(output.match(/✗.*/g)).toEqual(['✗ register the service my-app']);
      expect(output).toMatch(/Containers on named cannot reach[\s\S]*also needs readAgent/);
      await consul(ENV.replace('shop', 'my_app'), 'services register -name job-1');
      await until('job-1 is in the catalog', 30_000, async () => (await instances('job-1')).length === 1);
      await settled();
      await apply(SHOP, OTHER);
      expect(await instances('job-1')).toEqual([]);
    } finally {
      await onClient('docker network rm plain closed named');
    }
  });

  it('keep both tokens on wiped hosts, from the recovery kit alone', async () => {
    const old = await token();
    await command(0, 'app rotate FILE shop --yes');
    const fresh = await token();
    const [kit, snapshot] = ['kit.json', 'last.snap'].map((name) => join(folder, name));
    await command(0, `secrets kit FILE --out ${kit} --kit-passphrase-file ${passphrase}`);
    await command(0, `snapshot save FILE --out ${snapshot}`);
    await bareHosts(cluster.topology);
    cluster.vault = join(folder, 'second-vault.json');
    await command(0, `secrets restore ${kit} --kit-passphrase-file ${passphrase}`);
    await command(0, 'apply FILE --yes');
    await command(0, `snapshot restore FILE ${snapshot} --replace apps`);
    expect([await token(), await isValid(old), await consul(ENV, 'kv get shop/a')]).toEqual([
      fresh,
      true,
      '1',
    ]);
    await settled();
  });

  it('lose both tokens at an ACL reset, which names them', async () => {
    await consul(ENV, 'services register -name shop-worker -id stranded');
    expect(await command(0, 'acl-reset FILE --yes')).toMatch(/shop\s+\(docker02\),\s+other\s+\(docker02\)/);
    expect(await Promise.all([...tokens].map(isValid))).not.toContain(true);
    expect(await isValid(await token())).toBe(true);
    expect(await consul(ENV, 'event -name deploy')).toContain('Event ID');
    await settled();
  });

  it('lose the instances of a service that is no longer granted, even with a revoked token', async () => {
    expect(await instances('shop-worker')).toEqual(['stranded']);
    await apply({ ...SHOP, services: ['shop'] }, OTHER);
    expect(await instances('shop-worker')).toEqual([]);
    await settled();
    cluster.expectNoTokenShown();
  });

  it('leave nothing after a destroy, and get only the address without ACLs', async () => {
    await command(0, 'destroy FILE --yes --no-snapshot');
    expect(await onClient('ls -A /opt')).not.toContain('consul');
    cluster.topology = {
      ...cluster.topology,
      id: randomUUID(),
      api: 'loopback',
      secure: { gossip: false, tls: false, acl: false },
    };
    await apply(SHOP);
    expect(await onClient(`sed 1d ${ENV}`)).toBe(
      'CONSUL_HTTP_ADDR=127.0.0.1:8500\nSPRING_CLOUD_CONSUL_HOST=127.0.0.1\nSPRING_CLOUD_CONSUL_PORT=8500',
    );
    expect(await command(0, 'app check FILE shop')).toContain('bridge networks need api: containers');
    await apply();
    expect(await onClient('ls /opt/consul')).not.toContain('applications');
  });

  it('are removed from a second datacenter, whose agent was down at first', async () => {
    await bareHosts(cluster.topology);
    const nodes = cluster.topology.datacenters.flatMap((datacenter) => datacenter.nodes);
    const datacenters = nodes.map((node, index) => ({
      name: `dc${index + 1}`,
      nodes: [{ ...node, role: 'server' as const, bootstrap: true }],
    }));
    cluster.topology = { ...cluster.topology, ...ALL, id: randomUUID(), api: 'containers', datacenters };
    await apply(SHOP);
    await command(0, 'app check FILE shop');
    const secret = await token();
    await consul(ENV, 'services register -name shop -id far');
    await onClient('docker stop $(docker ps -q)');
    save([]);
    expect(await command(1, 'apply FILE --yes')).toMatch(
      /Cannot reach the agents on docker02.*did not show: Deregister the services of shop/s,
    );
    expect([await isValid(secret), await instances('shop')]).toEqual([false, ['far']]);
    await apply();
    expect(await instances('shop')).toEqual([]);
    await settled();
  });
});
