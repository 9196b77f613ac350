/** The access of applications on a secured cluster, through the command line, judged from containers that have only their env file. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import type { AccessCheck } from '../../../src/shared/capabilities/applications/desired/results.js';
import type { Application } from '../../../src/shared/topology/applications.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { createQuickVault } from '../../support/quick-vault.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { temporaryFolder } from '../../support/temporary.js';
import {
  bareHosts,
  CONSUL,
  raftyard,
  rangeDocument,
  rootScript,
  serverAndClient,
  until,
} from '../support/range.js';
import { ALL } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

withFirewalld();

const [SERVER, CLIENT] = ['docker01', 'docker02'];
const ENV = '/opt/consul/applications/shop.env';

const SHOP: Application = {
  name: 'shop',
  hosts: [CLIENT],
  services: ['shop', 'shop-worker'],
  keys: { read: ['config/'], write: ['shop/'] },
  locks: true,
  readAgent: true,
  rules:
    'event "deploy" { policy = "write" }\nkey_prefix "shop/private/" { policy = "deny" }\noperator = "read"',
};
/** Shares a service name with the shop. */
const OTHER: Application = {
  ...presetApplication('generic', 'other'),
  services: ['shop'],
  hosts: [CLIENT],
  group: 'adm',
};

describe('applications', { timeout: 400_000 }, () => {
  const folder = temporaryFolder('raftyard-applications-');
  const file = join(folder, 'cluster.raftyard');
  const passphrase = join(folder, 'passphrase');
  let topology: Topology;
  let vault = join(folder, 'vault.json');
  /** The output of every command but `app env`. */
  let printed = '';
  const tokens = new Set<string>();

  /** Runs a command, in which FILE is the document. Returns its output. */
  async function command(code: number, line: string): Promise<string> {
    const words = line.split(' ').map((word) => (word === 'FILE' ? file : word));
    const options = ['--accept-new-host-keys', '--allow-secret-references'];
    const ran = await raftyard(...options, ...words, '--vault', vault, '--vault-passphrase-file', passphrase);
    expect(ran.code, `${line}\n${ran.stdout}${ran.stderr}`).toBe(code);
    if (!line.startsWith('app env')) printed += ran.stdout + ran.stderr;
    return code === 0 || line.includes('--json') ? ran.stdout : ran.stdout + ran.stderr;
  }
  const save = (applications: readonly Application[]): void =>
    writeFileSync(
      file,
      serialiseTopology({ ...topology, ...(applications.length === 0 ? {} : { applications }) }),
    );
  const apply = (...applications: readonly Application[]): Promise<string> => {
    save(applications);
    return command(0, 'apply FILE --yes');
  };
  const settled = (): Promise<string> => command(0, 'plan FILE --detailed-exitcode');
  const onClient = async (script: string): Promise<string> =>
    (await rootScript(topology, CLIENT, script)).trim();
  /** Runs Consul's command line in a container on the default bridge. */
  const consul = (env: string, words: string): Promise<string> =>
    onClient(`docker run --rm --env-file ${env} --entrypoint consul ${CONSUL} ${words} 2>&1`);
  const token = async (): Promise<string> => {
    const found = await onClient(`sed -n 's/^CONSUL_HTTP_TOKEN=//p' ${ENV}`);
    tokens.add(found);
    return found;
  };
  /** Asks the server, which caches no token. */
  const isValid = async (secret: string): Promise<boolean> =>
    (
      await rootScript(
        topology,
        SERVER,
        `curl -s -H 'X-Consul-Token: ${secret}' 127.0.0.1:8500/v1/acl/token/self`,
      )
    ).includes('AccessorID');
  const instances = async (service: string): Promise<string[]> => {
    const found = await onClient(`curl -s 127.0.0.1:8500/v1/catalog/service/${service}`);
    return (JSON.parse(found) as { ServiceID: string }[]).map(({ ServiceID }) => ServiceID).sort();
  };

  beforeEach(afterEarlierSteps);
  beforeAll(async () => {
    const three = await rangeDocument({ ...ALL, id: randomUUID(), name: 'apps', api: 'containers' });
    topology = serverAndClient(three);
    writeFileSync(passphrase, 'a passphrase for this test', { mode: 0o600 });
    createQuickVault(vault, 'a passphrase for this test');
    await bareHosts(topology);
  }, 240_000);
  afterAll(() => bareHosts(topology), 240_000);

  it('get an env file with which a container can do what is granted, and no more', async () => {
    await apply(SHOP, OTHER);
    expect(await onClient('cd /opt/consul/applications; stat -c "%n %a %U %G" *')).toBe(
      'other.env 640 root adm\nshop.env 600 root root',
    );
    await token();
    await consul(ENV, 'kv put shop/a 1');
    await expect(consul(ENV, 'kv put config/a 1')).rejects.toThrow('403');
    const { hosts } = JSON.parse(await command(0, 'app check FILE shop --json')) as AccessCheck;
    expect(hosts.flatMap(({ results }) => results.map(({ kind }) => kind)).join(' ')).toBe(
      'file reach token catalog service service read write locks agent rule rule rule limit',
    );
    expect(await onClient('docker ps -aq | wc -l; docker volume ls -q | wc -l')).toBe('1\n1');
    expect([await instances('shop'), await consul(ENV, 'kv get -keys shop/')]).toEqual([[], 'shop/a']);
  });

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

  it('are printed with the contents of their env file, which apply repairs', async () => {
    expect(await command(0, 'app env FILE shop')).toBe(`${await onClient(`cat ${ENV}`)}\n`);
    await settled();
    await onClient(
      `sed -i 's/^CONSUL_HTTP_TOKEN=.*/CONSUL_HTTP_TOKEN=${randomUUID()}/' ${ENV}; chmod 644 ${ENV}`,
    );
    expect(await command(1, 'app check FILE shop')).toMatch(/✗ .*shop.env[\s\S]*✗ Consul accepts the token/);
    expect(await command(0, 'status FILE --json')).toContain('shop.env on docker02 was edited');
    save([{ ...SHOP, services: ['shop', 'new'] }, OTHER]);
    expect(await command(1, `app check FILE shop --host ${SERVER}`)).toContain('✗ register the service new');
    save([{ ...SHOP, group: 'nobody-has-this' }, OTHER]);
    expect(await command(1, 'apply FILE --yes')).toContain('has no group nobody-has-this');
    await apply(SHOP, OTHER);
    expect([await onClient(`stat -c %a ${ENV}`), await isValid(await token())]).toEqual(['600', true]);
  });

  it('keep both rotation tokens after an older snapshot is restored, until the rotation finishes', async () => {
    const old = await token();
    await consul(ENV, 'services register -name shop -id early');
    const [before, during] = ['before', 'during'].map((name) => join(folder, `${name}.snap`));
    await command(0, `snapshot save FILE --out ${before}`);
    await command(0, 'app rotate FILE shop --yes');
    const fresh = await token();
    const valid = (): Promise<boolean[]> => Promise.all([old, fresh].map(isValid));
    expect([fresh === old, await valid()]).toEqual([false, [true, true]]);
    expect(await settled()).toMatch(/early\s+on\s+docker02/);
    expect(await command(1, 'app rotate FILE shop --yes')).toContain('is still valid');
    await command(0, `snapshot save FILE --out ${during}`);
    await command(0, `snapshot restore FILE ${before} --replace apps`);
    expect(await valid()).toEqual([true, true]);
    await consul(ENV, 'services register -name shop -id early');
    expect(await command(0, 'app rotate FILE shop --finish --yes')).not.toContain('early');
    expect(await valid()).toEqual([false, true]);
    await command(0, `snapshot restore FILE ${during} --replace apps`);
    expect(await valid()).toEqual([false, true]);
    await settled();
    await consul(ENV, 'services deregister -id early');
  });

  it('keep both tokens on wiped hosts, from the recovery kit alone', async () => {
    const old = await token();
    await command(0, 'app rotate FILE shop --yes');
    const fresh = await token();
    const [kit, snapshot] = ['kit.json', 'last.snap'].map((name) => join(folder, name));
    await command(0, `secrets kit FILE --out ${kit} --kit-passphrase-file ${passphrase}`);
    await command(0, `snapshot save FILE --out ${snapshot}`);
    await bareHosts(topology);
    vault = join(folder, 'second-vault.json');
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
  });

  it('lose their own instances, their token and their file when they are removed', async () => {
    const secret = await token();
    await consul(ENV, 'services register -name shop -id ours');
    await consul(ENV.replace('shop', 'other'), 'services register -name shop -id theirs');
    await until('both are in the catalog', 30_000, async () => (await instances('shop')).length === 2);
    await apply(OTHER);
    expect([await instances('shop'), await isValid(secret)]).toEqual([['theirs'], false]);
    expect(await onClient('curl -s 127.0.0.1:8500/v1/agent/services')).not.toContain('ours');
    expect(await onClient('ls /opt/consul/applications')).toBe('other.env');
    for (const one of tokens) expect(printed + readFileSync(file, 'utf8')).not.toContain(one);
  });

  it('leave nothing after a destroy, and get only the address without ACLs', async () => {
    await settled();
    await command(0, 'destroy FILE --yes --no-snapshot');
    expect(await onClient('ls -A /opt')).not.toContain('consul');
    topology = {
      ...topology,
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
    await bareHosts(topology);
    const nodes = topology.datacenters.flatMap((datacenter) => datacenter.nodes);
    const datacenters = nodes.map((node, index) => ({
      name: `dc${index + 1}`,
      nodes: [{ ...node, role: 'server' as const, bootstrap: true }],
    }));
    topology = { ...topology, ...ALL, id: randomUUID(), api: 'containers', datacenters };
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
