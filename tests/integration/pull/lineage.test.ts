/** Old copies of a document, second computers and unreachable hosts cannot overwrite a secured cluster. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { LocalRecords } from '../../../src/main/engine/lineage/local-records.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { Computer } from '../support/computer.js';
import { bareHosts, rangeDocument, rootScript } from '../support/range.js';
import { ALL } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

const SHOP = 'applications:\n  - { name: shop, hosts: [docker01], keys: { write: [shop/] } }\n';
const BILLING = '  - { name: billing, hosts: [docker01], keys: { write: [billing/] } }\n';
const REVISION = '/opt/consul/.raftyard/revision.json';

describe('a cluster that two computers manage', { timeout: 300_000 }, () => {
  const ann = new Computer();
  const bob = new Computer();
  const kit = join(ann.folder, 'kit.json');
  let all: Topology;

  /** A document with one server on a host. @param listed the other hosts */
  const on = (host: string, ...listed: string[]): Topology => ({
    ...all,
    hosts: all.hosts.filter(({ name }) => name === host || listed.includes(name)),
    datacenters: all.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes.slice(0, 1).map((node) => ({ ...node, host })),
    })),
  });
  const asApplication = (name: string, command: string): Promise<string> =>
    rootScript(
      all,
      'docker01',
      `docker exec --env-file /opt/consul/applications/${name}.env "$(docker ps -q)" consul ${command}`,
    );
  const containersOn = (host: string): Promise<string> => rootScript(all, host, 'docker ps -aq');
  const revision = async () => JSON.parse(await rootScript(all, 'docker01', `cat ${REVISION}`));

  beforeAll(async () => {
    all = await rangeDocument({ ...ALL, name: 'production', firewall: 'leave' });
    await bareHosts(all);
    ann.write(`${serialiseTopology(on('docker01'))}# Ann’s comment\n${SHOP}`);
    await ann.must('apply', ann.file, '--yes');
    await asApplication('shop', 'kv put shop/order 42');
    await ann.must('secrets', 'kit', ann.file, '--out', kit, '--kit-passphrase-file', ann.passphrase);
    await bob.must('secrets', 'restore', kit, '--kit-passphrase-file', bob.passphrase);
  }, 240_000);
  afterAll(() => bareHosts(all), 120_000);
  beforeEach(afterEarlierSteps);

  it('has the applied document on its server, readable only by root', async () => {
    expect(await revision()).toMatchObject({ number: 1, document: ann.document });
    expect(await rootScript(all, 'docker01', `stat -c '%U %a' ${REVISION}`)).toBe('root 600');
  });

  it('is not replaced by an empty one while its server is unreachable', async () => {
    const moved = on('docker02', 'docker01');
    const hosts = moved.hosts.map((host) =>
      host.name === 'docker01' ? { ...host, ssh: { ...host.ssh, port: 1 } } : host,
    );
    for (const [document, former] of [
      [{ ...moved, hosts }, 'docker01'],
      [on('docker02'), all.hosts[0]?.advertise],
    ] as const) {
      bob.write(document);
      const refused = await bob.unlocked('apply', bob.file, '--yes');
      expect(refused.code).toBe(1);
      expect(refused.text).toContain(`would start without its data: it ran on ${former}`);
      expect(refused.text).toContain('--start-empty dc1');
    }
    expect(await containersOn('docker02')).toBe('');
  });

  it('protects its secrets and snapshots from a copy of its document', async () => {
    await ann.must('snapshot', 'save', ann.file);
    const copy = join(ann.folder, 'staging.raftyard');
    ann.write({ ...on('docker02'), name: 'staging' }, copy);
    const refused = await ann.unlocked('apply', copy, '--yes');
    expect(refused.code).toBe(1);
    expect(refused.text).toContain('The ID of this document belongs to the cluster production');
    expect(await containersOn('docker02')).toBe('');
    const certificates = await ann.unlocked(
      'secrets',
      'certificates',
      copy,
      '--out',
      join(ann.folder, 'tls'),
    );
    expect(certificates.text).toContain('belongs to the cluster production');

    // A computer without records cannot know that the ID is taken.
    const runner = new Computer();
    ann.write(
      { ...on('docker02'), name: 'staging', secure: { gossip: false, tls: false, acl: false } },
      copy,
    );
    await runner.must('apply', copy, '--yes');
    await ann.must('snapshot', 'save', copy, '--keep', '1');
    expect(
      readdirSync(join(ann.home, 'snapshots', all.id)).filter((name) => name.endsWith('.snap')),
    ).toHaveLength(2);
    await runner.must('destroy', copy, '--yes', '--no-snapshot');
    expect(await rootScript(all, 'docker02', 'ls -A /opt')).toBe('');
  });

  it('keeps a colleague’s application when an old document is applied or destroyed', async () => {
    bob.write(ann.document);
    await bob.must('plan', bob.file);
    bob.write(`${ann.document}${BILLING}`);
    await bob.must('apply', bob.file, '--yes');
    for (const command of ['apply', 'destroy']) {
      const refused = await ann.unlocked(command, ann.file, '--yes');
      expect(refused.code).toBe(1);
      expect(refused.text).toMatch(/revision 2 by \S+@\S+ at .* UTC \(added applications\.billing\)/);
      expect(refused.text).toContain(`raftyard ${command} --overwrite`);
    }
    const drift = await ann.unlocked('drift', ann.file);
    expect([drift.code, drift.text]).toEqual([2, expect.stringContaining('added applications.billing')]);
    await asApplication('billing', 'kv put billing/invoice 7');
  });

  it('applies the old document with --overwrite, and then blocks the other computer', async () => {
    await ann.must('apply', ann.file, '--yes', '--overwrite');
    expect(await revision()).toMatchObject({ number: 3, changed: ['applications.billing'] });
    expect((await bob.unlocked('plan', bob.file)).text).toContain('(removed applications.billing)');
    expect(await asApplication('shop', 'kv get shop/order')).toBe('42');
  });

  it('protects a computer that has only run status, and names a document that git took back', async () => {
    const [cy, runner] = [new Computer(), new Computer()];
    const old = ann.document;
    for (const one of [cy, runner]) one.write(old);
    await cy.run('status', cy.file, '--vault', join(cy.folder, 'none.json'));
    ann.write(`${old}${BILLING}`);
    await ann.must('apply', ann.file, '--yes');
    const older = /matches the older revision 3 .*added applications\.billing/;
    for (const one of [cy, runner])
      await one.must('secrets', 'restore', kit, '--kit-passphrase-file', one.passphrase);
    const refused = await cy.unlocked('apply', cy.file, '--yes');
    expect([refused.code, refused.text]).toEqual([1, expect.stringMatching(older)]);
    await cy.must('pull', cy.file, '--yes');
    cy.write(old);
    // Going back would revoke the application’s token, so it is blocked although this computer has seen the revision.
    expect(await cy.unlocked('plan', cy.file)).toMatchObject({ code: 1, text: expect.stringMatching(older) });
    await cy.must('pull', cy.file, '--yes');
    expect(cy.document).toContain('billing');
    expect((await runner.must('apply', runner.file, '--yes', '--overwrite')).text).toMatch(older);
    ann.write(old);
    await ann.must('apply', ann.file, '--yes');
  });

  it('reopens no private port for an older document on a fresh computer, unless --overwrite says so', {
    tags: ['further'],
  }, async () => {
    const runner = new Computer();
    const old = ann.document;
    runner.write(old);
    await runner.must('secrets', 'restore', kit, '--kit-passphrase-file', runner.passphrase);
    ann.write(`${old}privatePorts: [5432]\n`);
    await ann.must('apply', ann.file, '--yes');
    const refused = await runner.unlocked('apply', runner.file, '--yes');
    expect([refused.code, refused.text]).toEqual([
      1,
      expect.stringMatching(/matches the older.*privatePorts\.5432.*apply --overwrite/),
    ]);
    await ann.must('plan', ann.file, '--detailed-exitcode');
    await runner.must('apply', runner.file, '--yes', '--overwrite');
    ann.write(old);
    await ann.must('plan', ann.file, '--detailed-exitcode');
  });

  it('gets a lineage without a change or a restart if an earlier version deployed it', {
    tags: ['further'],
  }, async () => {
    const state = '/opt/consul/.raftyard/state.json';
    const {
      lineage: _lineage,
      revision: _revision,
      ...earlier
    } = JSON.parse(await rootScript(all, 'docker01', `cat ${state}`));
    await rootScript(
      all,
      'docker01',
      `rm ${REVISION}; cat > ${state} <<'END'\n${JSON.stringify(earlier)}\nEND`,
    );
    const traces = `cat ${state}; ls -A /opt/consul/.raftyard`;
    const started = `docker inspect -f '{{.State.StartedAt}}' "$(docker ps -q)"`;
    const before = await Promise.all([traces, started].map((script) => rootScript(all, 'docker01', script)));
    await ann.must('plan', ann.file, '--detailed-exitcode');
    expect(await rootScript(all, 'docker01', traces)).toBe(before[0]);
    await ann.must('apply', ann.file, '--yes');
    const { lineage } = JSON.parse(await rootScript(all, 'docker01', `cat ${state}`));
    expect(await revision()).toMatchObject({ lineage: lineage.id, document: ann.document });
    expect(await rootScript(all, 'docker01', started)).toBe(before[1]);
  });

  it('keeps a colleague’s changes on a client while its server is unreachable', async () => {
    bob.write(ann.document);
    await bob.must('plan', bob.file);
    const two = on('docker01', 'docker02');
    const datacenters = all.datacenters.map(({ name, nodes }) => ({
      name,
      nodes: nodes
        .slice(0, 2)
        .map((node, index) => (index === 0 ? node : { ...node, role: 'client' as const })),
    }));
    const grown = { ...two, datacenters, firewall: 'open' as const };
    const hosts = two.hosts.map((host, index) =>
      index === 0 ? { ...host, ssh: { ...host.ssh, port: 1 } } : host,
    );
    const applications = `${SHOP}${BILLING.replace('docker01', 'docker02')}`;
    ann.write(`${serialiseTopology(grown)}${applications}`);
    await ann.must('apply', ann.file, '--yes');
    bob.write(`${serialiseTopology({ ...grown, hosts })}${SHOP}`);
    const refused = await bob.unlocked('apply', bob.file, '--yes');
    expect([refused.code, refused.text]).toEqual([
      1,
      expect.stringContaining('another computer made on docker02'),
    ]);
    expect(await rootScript(all, 'docker02', 'ls /opt/consul/applications')).toBe('billing.env');

    // A run that no server's host has recorded must not become the base of later comparisons.
    const records = new LocalRecords(join(ann.home, 'journal'), all.id);
    const applied = await revision();
    ann.write(bob.document);
    await ann.unlocked('apply', ann.file, '--yes');
    expect(await rootScript(all, 'docker02', 'find /opt/consul -name billing.env')).toBe('');
    expect(records.seen(applied.lineage)?.id).toBe(applied.id);
  }, 300_000);

  it('has its data copied before a computer without its secrets destroys it', async () => {
    const runner = new Computer();
    runner.write((await revision()).document);
    const destroyed = await runner.run('destroy', runner.file, '--yes');
    expect(destroyed.code, destroyed.text).toBe(0);
    expect(await rootScript(all, 'docker01', 'docker volume ls -q')).toBe('');
    const folder = join(runner.home, 'snapshots', all.id, 'data');
    const [copy = ''] = readdirSync(folder).filter((name) => name.endsWith('.tar.gz'));
    expect(gunzipSync(readFileSync(join(folder, copy))).includes('shop/order')).toBe(true);
  });
});
