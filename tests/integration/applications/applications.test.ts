/** The access of applications on a secured cluster, through the command line, judged from containers that have only their env file. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AccessCheck } from '../../../src/shared/capabilities/applications/desired/results.js';
import { withFirewalld } from '../../support/shortcuts.js';
import { until } from '../support/range.js';
import { ENV, OTHER, SERVER, SHOP, shopCluster } from './shop-cluster.js';

withFirewalld();

describe('applications', { timeout: 400_000 }, () => {
  const {
    folder,
    command,
    save,
    apply,
    settled,
    onClient,
    consul,
    token,
    isValid,
    instances,
    expectNoTokenShown,
  } = shopCluster();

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

  it('are printed with the contents of their env file', async () => {
    expect(await command(0, 'app env FILE shop')).toBe(`${await onClient(`cat ${ENV}`)}\n`);
  });

  it('have an edited env file reported, and repaired by apply', { tags: ['further'] }, async () => {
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

  it('lose their own instances, their token and their file when they are removed', async () => {
    const secret = await token();
    await consul(ENV, 'services register -name shop -id ours');
    await consul(ENV.replace('shop', 'other'), 'services register -name shop -id theirs');
    await until('both are in the catalog', 30_000, async () => (await instances('shop')).length === 2);
    await apply(OTHER);
    expect([await instances('shop'), await isValid(secret)]).toEqual([['theirs'], false]);
    expect(await onClient('curl -s 127.0.0.1:8500/v1/agent/services')).not.toContain('ours');
    expect(await onClient('ls /opt/consul/applications')).toBe('other.env');
    await settled();
    expectNoTokenShown();
  });
});
