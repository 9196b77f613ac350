/** The replacement of a CA: its plans, on hosts whose files follow the steps, and its entries in the secret store. */

import { createPrivateKey } from 'node:crypto';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { oldRootEnds, whyKept, withNewKey } from '../../../src/main/engine/apply/steps/connect-ca.js';
import { makeCa } from '../../../src/main/engine/secrets/ca.js';
import { newExposure } from '../../../src/main/engine/secrets/exposure.js';
import { changesTo, clusterPrefix, contentsOf } from '../../../src/main/engine/secrets/history.js';
import { ClusterSecrets } from '../../../src/main/engine/secrets/index.js';
import { exportRecord, kitState } from '../../../src/main/engine/secrets/kits.js';
import { merged, restored } from '../../../src/main/engine/secrets/merge.js';
import type { Change } from '../../../src/main/operations/cluster.js';
import { continueReplacement } from '../../../src/main/operations/rotate/replacement.js';
import { chooseSecrets } from '../../../src/main/operations/secrets/reclaim/choose.js';
import { certificatesIn, isTrusted } from '../../../src/main/probes/certificates/pem.js';
import { memoryStore } from '../../../src/main/store/secrets/memory.js';
import { desiredNodes, templateOf } from '../../../src/shared/desired/index.js';
import { suppliedCertificate } from '../../../src/shared/desired/kept-security.js';
import { sha256Hex } from '../../../src/shared/digest.js';
import type { Facts, ReachableFacts } from '../../../src/shared/plan/facts.js';
import { changeCount, isConverged } from '../../../src/shared/plan/index.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { english } from '../../../src/shared/text/index.js';
import { FULLY_SECURED } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { newAuthority } from '../../incidents/certificates.js';
import { newTopology } from '../../support/plain-topology.js';
import { makeSecretsFor, planChange } from '../support/definitions.js';
import { inOrder } from '../support/stand-in-cluster.js';
import { appliedFacts, bareFacts } from './fixture.js';
import { before, blockers, STAGES, stepsOfKind } from './secured.js';

const APPLY: Change = { kind: 'apply', options: {} };
const ROTATE: Change = { kind: 'rotate', ca: true };
const DIRECTORY = '/opt/consul/.secret/agent';
const TLS = { configured: true, verifyOutgoing: true, verifyIncoming: true, verifyServerHostname: true };

const hosts = [1, 2, 3, 4].map((n) => ({ name: `docker0${n}`, address: `192.0.2.${n}` }));
const documentWith = (acl: boolean): Topology =>
  newTopology({
    name: 'shop',
    hosts,
    servers: 3,
    image: 'hashicorp/consul:1.20.1',
    secure: { ...FULLY_SECURED, acl },
  });
const codes = ({ issues }: Plan): string[] => issues.map(({ code }) => code);
const hintOf = ({ issues }: Plan, code: string): string =>
  english(issues.find((issue) => issue.code === code)?.hint ?? '');
const caSteps = ({ steps }: Plan): string[] =>
  steps.flatMap(({ action: { kind } }) => (/^ca-|^connect-ca$|^container-restart$/.test(kind) ? kind : []));

/** Three servers and an auto-encrypt client. An agent reads its files when it is reloaded or restarted. */
class Cluster {
  readonly store = memoryStore();
  readonly files = new Map<string, string>();
  readonly loaded = new Map<string, string>();
  /** Hosts whose agents have not restarted since the old CA was removed from their files. */
  readonly due = new Set<string>();
  readonly restarted: string[] = [];
  readonly away = new Set<string>();
  secrets!: ClusterSecrets;
  #applied: Facts = {};

  constructor(readonly topology = documentWith(false)) {}

  async open(): Promise<void> {
    this.secrets = await ClusterSecrets.of(this.topology, this.store);
  }

  async deploy(): Promise<this> {
    await this.open();
    await this.secrets.make();
    const bare = bareFacts(this.topology);
    this.#applied = appliedFacts(this.topology, bare, planChange(APPLY, this.topology, bare, this.secrets));
    for (const { host, secret } of desiredNodes(this.topology)) {
      if (secret === undefined) throw new Error(host);
      for (const { path, template } of [{ path: secret.path, template: templateOf(secret) }, ...secret.files])
        this.files.set(`${host} ${path}`, this.secrets.render(template));
      this.#load(host);
    }
    return this;
  }

  #load(host: string): void {
    for (const name of ['ca.pem', 'agent.pem'])
      this.loaded.set(`${host} ${name}`, this.files.get(`${host} ${DIRECTORY}/${name}`) ?? '');
  }

  #factsOf(host: string): Facts[string] {
    const found = this.#applied[host];
    if (found?.reachable !== true || this.away.has(host))
      return { host, reachable: false, error: { code: 'host-unreachable', message: 'down' } } as never;
    const files = [...this.files].flatMap(([key, text]) =>
      key.startsWith(host) ? { path: key.slice(host.length + 1), mode: 0o444, sha256: sha256Hex(text) } : [],
    );
    const presented = this.loaded.get(`${host} agent.pem`) ?? '';
    const ends = certificatesIn(presented)[0]?.validTo ?? '';
    const containers = found.containers.map((one) => ({ ...one, startedAt: 'then' }));
    return {
      ...found,
      containers,
      ...(presented && {
        certificate: { sha256: sha256Hex(presented), ends, expired: Date.parse(ends) < Date.now() },
      }),
      agent: {
        ...found.agent,
        gossip: STAGES[3],
        tls: TLS,
        acl: { enabled: this.topology.secure.acl, deny: true },
      },
      workdir: {
        ...found.workdir,
        files: [...found.workdir.files, ...files],
        ...(this.due.has(host) && {
          restartDue: { container: containers[0]?.id, startedAt: 'then', inForce: {} },
        }),
      },
    } as ReachableFacts;
  }

  plan(change = APPLY, topology = this.topology): Plan {
    const facts = Object.fromEntries(hosts.map(({ name }) => [name, this.#factsOf(name)]));
    return planChange(change, topology, facts, this.secrets);
  }

  async run({ host, action }: Step): Promise<void> {
    if (action.kind === 'secret-file') {
      this.files.set(`${host} ${action.path}`, this.secrets.render(action.template));
      if (action.due !== undefined) this.due.add(host);
    }
    if (action.kind === 'agent-reload' || action.kind === 'container-restart') this.#load(host);
    if (action.kind === 'container-restart') {
      this.due.delete(host);
      this.restarted.push(host);
    }
    if (action.kind === 'ca-promote') await this.secrets.promoteCa();
  }

  /** Whether every agent trusts the certificate of every server. */
  get connected(): boolean {
    const read = (host: string, name: string) => certificatesIn(this.loaded.get(`${host} ${name}`) ?? '');
    return hosts.every(({ name }) =>
      hosts.slice(0, 3).every((server) => isTrusted(read(server.name, 'agent.pem'), read(name, 'ca.pem'))),
    );
  }

  async apply(change = APPLY, { steps = Number.POSITIVE_INFINITY, connected = true } = {}): Promise<Plan> {
    const plan = this.plan(change);
    expect(blockers(plan)).toEqual([]);
    await makeSecretsFor(change, this.secrets, plan);
    for (const step of inOrder(plan).slice(0, steps)) {
      await this.run(step);
      if (connected && /reload|restart/.test(step.action.kind))
        expect(this.connected, english(step.title)).toBe(true);
    }
    await this.open();
    return plan;
  }

  async contents() {
    return contentsOf(this.topology.id, await this.store.read(clusterPrefix(this.topology.id)));
  }

  expectReplaced(old: string): void {
    const ca = this.secrets.value('tls-ca');
    expect(ca).not.toBe(old);
    expect(hosts.map(({ name }) => this.loaded.get(`${name} ca.pem`))).toEqual(hosts.map(() => ca));
    expect(this.secrets.names.filter((name) => name.includes('next'))).toEqual([]);
    expect(this.connected).toBe(true);
    expect(isConverged(this.plan())).toBe(true);
  }
}

afterEach(() => vi.useRealTimers());

describe('a plan that replaces the CA', { timeout: 60_000 }, () => {
  it('creates nothing before it is confirmed, and restarts each agent once, the client last', async () => {
    const cluster = await new Cluster().deploy();
    const old = cluster.secrets.value('tls-ca');
    expect(codes(cluster.plan(ROTATE))).toEqual(expect.arrayContaining(['ca-clients', 'kits-outdated']));
    expect(cluster.secrets.replacingCa).toBe(false);
    const plan = await cluster.apply(ROTATE);
    expect(stepsOfKind(plan, 'keyring')).toEqual([]);
    expect(stepsOfKind(plan, 'ca-check')).toHaveLength(9);
    expect(cluster.restarted).toEqual(['docker02', 'docker03', 'docker01', 'docker04']);
    expect(plan.steps.slice(-2).map(({ action }) => action.kind)).toEqual(['connect-ca', 'ca-promote']);
    cluster.expectReplaced(old);
  });

  it('leaves exactly the remaining writes and restarts to an apply after any step', async () => {
    const cluster = await new Cluster().deploy();
    const steps = inOrder(await cluster.apply(ROTATE, { steps: 0 }));
    const work = (some: readonly Step[]): string[] =>
      some.flatMap(({ host, action }) => {
        if (action.kind === 'secret-file') return `${host} ${action.template}`;
        return action.kind === 'container-restart' ? host : [];
      });
    for (const [index, step] of steps.entries()) {
      await cluster.run(step);
      if (work([step]).length === 0) continue;
      const plan = cluster.plan();
      expect(blockers(plan)).toEqual([]);
      expect(work(plan.steps).sort(), english(step.title)).toEqual(work(steps.slice(index + 1)).sort());
    }
  });

  it('stops after the first round while an agent is unreachable', async () => {
    const cluster = await new Cluster().deploy();
    const old = cluster.secrets.value('tls-ca');
    cluster.away.add('docker04');
    expect(codes(await cluster.apply(ROTATE))).toContain('ca-waits');
    expect(cluster.restarted).toEqual([]);
    expect([changeCount(cluster.plan()), isConverged(cluster.plan())]).toEqual([0, false]);
    cluster.away.clear();
    await cluster.apply();
    cluster.expectReplaced(old);
  });

  it('comes after an unfinished rotation of the gossip key', async () => {
    const cluster = await new Cluster(documentWith(true)).deploy();
    await cluster.secrets.makeNextKey();
    const plan = cluster.plan(ROTATE);
    expect(blockers(plan)).toEqual([]);
    const [promotion] = stepsOfKind(plan, 'secret-promote');
    const writes = plan.steps.filter(({ action }) => 'path' in action && action.path.endsWith('/ca.pem'));
    expect(writes).toHaveLength(8);
    for (const write of writes) expect(before(plan, write)).toContain(promotion?.id);
  });

  describe('while all secrets are replaced, and the old tokens are valid but unread', () => {
    async function interrupted(): Promise<Cluster> {
      const cluster = await new Cluster(documentWith(true)).deploy();
      await cluster.secrets.recordExposure({ stage: 'prepared', since: Date.now(), revoke: [] });
      cluster.secrets.assumeExposed();
      await continueReplacement(cluster.secrets, undefined);
      await cluster.open();
      expect([cluster.secrets.rotating, cluster.secrets.replacingCa]).toEqual([true, true]);
      return cluster;
    }

    it('waits, like the gossip key, and says why', async () => {
      const plan = (await interrupted()).plan();
      expect(changeCount(plan)).toBe(0);
      const warnings = plan.issues.filter(({ severity }) => severity !== 'note');
      expect(warnings.map(({ code, message }) => [code, english(message)])).toEqual([
        ['exposure-waits', expect.stringContaining('the tokens could not be read')],
      ]);
      expect(isConverged(plan)).toBe(false);
    });

    it('is left alone by a reset of the tokens, which leads back to the replacement', async () => {
      const plan = (await interrupted()).plan({ kind: 'acl-reset' });
      expect(stepsOfKind(plan, 'acl-bootstrap')).toHaveLength(1);
      expect(caSteps(plan)).toEqual([]);
      expect(hintOf(plan, 'exposure-unfinished')).toContain('rotate --all');
    });

    it('does not block the repair of a cluster that lacks an agent', async () => {
      const cluster = await interrupted();
      cluster.away.add('docker04');
      const plan = cluster.plan();
      expect(blockers(plan)).toEqual([]);
      expect(stepsOfKind(plan, 'secret-file')).toEqual([]);
    });

    it('still replaces an expired CA, without which no token can be read', async () => {
      const cluster = await interrupted();
      const ends = cluster.secrets.certificates.find(({ node }) => node === null)?.ends ?? '';
      vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(ends) + 1 });
      const plan = cluster.plan();
      expect(stepsOfKind(plan, 'ca-promote')).toHaveLength(1);
      expect(stepsOfKind(plan, 'keyring')).toEqual([]);
    });
  });

  it('needs the user’s replacement for their own CA, even if it has the name of one of Raftyard’s', async () => {
    const cluster = new Cluster();
    await cluster.open();
    const own = await newAuthority([0, 3650], 'Consul CA of shop');
    await cluster.secrets.importCa({ ...own, certificate: `${own.certificate}\n` });
    await cluster.deploy();
    const old = cluster.secrets.value('tls-ca');
    expect(blockers(cluster.plan(ROTATE))).toEqual(['ca-own']);
    const next = await makeCa('next');
    await cluster.secrets.importCa(next);
    expect(cluster.secrets.value('tls-ca')).toBe(old);
    await cluster.apply();
    expect(cluster.secrets.value('tls-ca-key')).toBe(next.key);
    cluster.expectReplaced(old);
  });

  it('leaves the successor of the user’s own CA to a replacement of all secrets that is prepared', async () => {
    const cluster = new Cluster();
    await cluster.open();
    await cluster.secrets.importCa(await newAuthority([0, 3650], 'Example CA'));
    await cluster.deploy();
    await cluster.secrets.recordExposure(newExposure({ history: {} }, Date.now() + 1000));
    const replaceAll = async (): Promise<Plan> => {
      cluster.secrets.assumeExposed();
      const plan = cluster.plan({ kind: 'rotate', all: { revoke: [] } });
      await cluster.open();
      return plan;
    };
    expect(hintOf(await replaceAll(), 'ca-own')).toContain('rotate --all');
    await cluster.secrets.importCa(await makeCa('next'));
    expect(changeCount(cluster.plan())).toBe(0);
    expect(hintOf(cluster.plan(), 'exposure-unfinished')).toContain('rotate --all');
    const continued = await replaceAll();
    expect(blockers(continued)).toEqual([]);
    expect(caSteps(continued)).toContain('ca-promote');
  });

  it('is finished by an apply if it is older than a prepared replacement of all secrets', async () => {
    const cluster = await new Cluster().deploy();
    await cluster.apply(ROTATE, { steps: 1 });
    await cluster.secrets.recordExposure(newExposure({ history: {} }, Date.now() + 1000));
    expect(caSteps(cluster.plan())).toContain('ca-promote');
    expect(codes(cluster.plan())).toContain('exposure-unfinished');
  });

  it('is not continued by a reset of the tokens', async () => {
    const cluster = await new Cluster(documentWith(true)).deploy();
    await cluster.secrets.make({ nextCa: true });
    const plan = cluster.plan({ kind: 'acl-reset' });
    expect(caSteps(plan)).toEqual([]);
    expect(hintOf(plan, 'ca-pending')).toContain('raftyard apply');
  });

  it('works without the old CA’s key', async () => {
    const cluster = await new Cluster().deploy();
    const old = cluster.secrets.value('tls-ca');
    const supplied = [1, 2, 3].map((n) => [
      suppliedCertificate('server', `node${n}`),
      cluster.secrets.value(`tls-cert/node${n}`),
    ]);
    await cluster.secrets.reclaim({ 'tls-ca-key': null, ...Object.fromEntries(supplied) }, []);
    await cluster.apply(ROTATE, { steps: 20 });
    await cluster.apply();
    expect(cluster.secrets.forPlan().certificates).not.toHaveProperty('cannotIssue');
    cluster.expectReplaced(old);
  });

  it('replaces an expired CA without rounds', async () => {
    const cluster = await new Cluster().deploy();
    const old = cluster.secrets.value('tls-ca');
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3651 * 86_400_000 });
    expect(blockers(cluster.plan())).toEqual(['ca-expired']);
    await cluster.apply(ROTATE, { connected: false });
    expect(cluster.restarted).toEqual([]);
    cluster.expectReplaced(old);
  });

  it('gives a new cluster the next CA at once', async () => {
    const { topology, secrets } = await new Cluster().deploy();
    await secrets.importCa(await makeCa('next'));
    const plan = planChange(APPLY, topology, bareFacts(topology), secrets);
    expect(JSON.stringify(plan.steps)).not.toMatch(/raftyard:tls-(ca@|cert|key)/);
    expect(stepsOfKind(plan, 'container-restart')).toEqual([]);
    expect(plan.steps.at(-1)?.action.kind).toBe('ca-promote');
  });

  it('is blocked while another program renews certificates', async () => {
    const cluster = await new Cluster().deploy();
    const runtime = { tls: { certificate: '/etc/a.pem', key: '/etc/a.key' } };
    const topology = {
      ...cluster.topology,
      hosts: cluster.topology.hosts.map((host) => ({ ...host, runtime })),
    };
    expect(blockers(cluster.plan(ROTATE, topology))).toContain('ca-external');
    const secrets = await ClusterSecrets.of(topology, cluster.store);
    await expect(secrets.importCa(await makeCa('next'))).rejects.toThrow('another program');
  });
});

describe('the secret store', { timeout: 60_000 }, () => {
  it('never brings a replaced CA back by a merge, an old kit or an import', async () => {
    const cluster = await new Cluster().deploy();
    const first = { certificate: cluster.secrets.value('tls-ca'), key: cluster.secrets.value('tls-ca-key') };
    const record = exportRecord(await cluster.contents());
    await cluster.apply(ROTATE, { steps: 0 });
    const pending = await cluster.contents();
    expect(kitState(pending, record).state).toBe('outdated');
    await cluster.apply();
    const done = await cluster.contents();
    for (const both of [merged(done, pending), merged(pending, done)])
      expect(both.values).toEqual(done.values);
    await expect(cluster.secrets.importCa(first)).rejects.toThrow('replaced earlier');

    await cluster.apply(ROTATE);
    const { id } = cluster.topology;
    const next = restored(await cluster.contents(), pending, Date.now());
    await cluster.store.change(clusterPrefix(id), (present) => changesTo(id, present, next));
    await cluster.open();
    expect(cluster.secrets.replacingCa).toBe(false);
    expect(blockers(cluster.plan())).toContain('other-ca');
  });

  it('reclaims the later CA file of a replacement that another computer began', async () => {
    const [old, next] = [(await makeCa('a')).certificate, (await makeCa('b')).certificate];
    const chosen = (...files: string[]) =>
      chooseSecrets(
        documentWith(false),
        files.map((ca, index) => ({ host: `docker0${index + 1}`, node: `node${index + 1}`, ca, tokens: {} })),
        { values: {}, formerCaKeys: [] },
      ).changes;
    expect(chosen(old, old + next)).toEqual({ 'tls-ca': old + next, 'tls-ca-former': old });
    expect(chosen(old + next, next)).toEqual({ 'tls-ca': next, 'tls-ca-former': old + next });
    expect(() => chosen(old, next)).toThrow('no valid CA in common');
  });
});

describe('the Connect CA', () => {
  it('gets a key of the configured type, and keeps its other settings', () => {
    const keyOf = (config: Record<string, unknown>) =>
      createPrivateKey(String(withNewKey(config)['PrivateKey']));
    expect(keyOf({}).asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
    expect(keyOf({ PrivateKeyType: 'rsa', PrivateKeyBits: 2048 }).asymmetricKeyType).toBe('rsa');
    expect(Object.keys(withNewKey({ privatekey: 'old', LeafCertTTL: '1h' }))).toEqual([
      'LeafCertTTL',
      'PrivateKey',
    ]);
  });

  it('is trusted for twice the lifetime of its certificates, and until the next hourly check', () => {
    const hours = (config: Record<string, unknown>): number => oldRootEnds(config, 0).getTime() / 3_600_000;
    expect([{}, { LeafCertTTL: '10h0m0s' }, { LeafCertTTL: 3.6e12 }].map(hours)).toEqual([145, 21, 3]);
  });

  it('is kept with another provider, or the user’s root', () => {
    const reason = (Provider: string, Config = {}): string =>
      english(whyKept('dc1', { Provider, Config }) ?? '');
    expect(reason('vault')).toContain('provider vault');
    expect(reason('consul', { RootCert: 'pem' })).toContain('of your own');
    expect(reason('consul', { RootCert: '' })).toBe('');
  });
});
