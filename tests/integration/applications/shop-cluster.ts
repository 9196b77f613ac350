/** A secured server and client for the tests of applications, with the command line and containers that have only their env file. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { presetApplication } from '../../../src/shared/capabilities/applications/desired/presets.js';
import type { Application } from '../../../src/shared/topology/applications.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { createQuickVault } from '../../support/quick-vault.js';
import { temporaryFolder } from '../../support/temporary.js';
import { bareHosts, CONSUL, raftyard, rangeDocument, rootScript, serverAndClient } from '../support/range.js';
import { ALL } from '../support/secured.js';
import { afterEarlierSteps } from '../support/steps.js';

export const [SERVER, CLIENT] = ['docker01', 'docker02'];
export const ENV = '/opt/consul/applications/shop.env';

export const SHOP: Application = {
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
export const OTHER: Application = {
  ...presetApplication('generic', 'other'),
  services: ['shop'],
  hosts: [CLIENT],
  group: 'adm',
};

/** Prepares bare hosts for the tests of a `describe`, which build on each other. */
export function shopCluster() {
  const folder = temporaryFolder('raftyard-applications-');
  const file = join(folder, 'cluster.raftyard');
  const passphrase = join(folder, 'passphrase');
  const cluster = { topology: {} as Topology, vault: join(folder, 'vault.json') };
  /** The output of every command but `app env`. */
  let printed = '';
  const tokens = new Set<string>();

  /** Runs a command, in which FILE is the document. Returns its output. */
  async function command(code: number, line: string): Promise<string> {
    const words = line.split(' ').map((word) => (word === 'FILE' ? file : word));
    const options = ['--accept-new-host-keys', '--allow-secret-references'];
    const ran = await raftyard(
      ...options,
      ...words,
      '--vault',
      cluster.vault,
      '--vault-passphrase-file',
      passphrase,
    );
    expect(ran.code, `${line}\n${ran.stdout}${ran.stderr}`).toBe(code);
    if (!line.startsWith('app env')) printed += ran.stdout + ran.stderr;
    return code === 0 || line.includes('--json') ? ran.stdout : ran.stdout + ran.stderr;
  }
  const save = (applications: readonly Application[]): void =>
    writeFileSync(
      file,
      serialiseTopology({ ...cluster.topology, ...(applications.length === 0 ? {} : { applications }) }),
    );
  const apply = (...applications: readonly Application[]): Promise<string> => {
    save(applications);
    return command(0, 'apply FILE --yes');
  };
  const settled = (): Promise<string> => command(0, 'plan FILE --detailed-exitcode');
  const onClient = async (script: string): Promise<string> =>
    (await rootScript(cluster.topology, CLIENT, script)).trim();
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
        cluster.topology,
        SERVER,
        `curl -s -H 'X-Consul-Token: ${secret}' 127.0.0.1:8500/v1/acl/token/self`,
      )
    ).includes('AccessorID');
  const instances = async (service: string): Promise<string[]> => {
    const found = await onClient(`curl -s 127.0.0.1:8500/v1/catalog/service/${service}`);
    return (JSON.parse(found) as { ServiceID: string }[]).map(({ ServiceID }) => ServiceID).sort();
  };
  function expectNoTokenShown(): void {
    for (const one of tokens) expect(printed + readFileSync(file, 'utf8')).not.toContain(one);
  }

  beforeEach(afterEarlierSteps);
  beforeAll(async () => {
    const three = await rangeDocument({ ...ALL, id: randomUUID(), name: 'apps', api: 'containers' });
    cluster.topology = serverAndClient(three);
    writeFileSync(passphrase, 'a passphrase for this test', { mode: 0o600 });
    createQuickVault(cluster.vault, 'a passphrase for this test');
    await bareHosts(cluster.topology);
  }, 240_000);
  afterAll(() => bareHosts(cluster.topology), 240_000);
  return Object.assign(cluster, {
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
    expectNoTokenShown,
  });
}
