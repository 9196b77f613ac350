/** The tunnel's keys from their creation to their removal, on two hosts. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { tunnelLayout } from '../../../src/shared/capabilities/tunnel/desired/files.js';
import { Operator } from '../export/by-readme.js';
import { bareHosts } from '../support/range.js';
import { onRented } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';
import {
  installWireguardGo,
  offerTools,
  peersOn,
  privateKeyOn,
  publicKeyOn,
  removeWireguard,
  tunnelTraces,
} from '../support/wireguard.js';

const [SERVER, CLIENT] = ['docker01', 'docker02'];
const operator = new Operator();
const run = (command: string, ...args: string[]) => operator.must(command, operator.file, ...args);

beforeEach(afterEarlierTests);
beforeAll(async () => {
  await operator.init(2, '--servers', '1');
  operator.set(['tunnel'], true);
  await installWireguardGo(operator.topology);
  await offerTools(operator.topology);
});
afterAll(async () => {
  await Promise.all([SERVER, CLIENT].map(removeWireguard));
  await bareHosts(operator.topology);
});

it('is installed and joins the agents, and no private key leaves its host', async () => {
  const { topology } = operator;
  const refused = await operator.unlocked('apply', operator.file, '--yes');
  expect(refused).toMatchObject({ code: 64, text: expect.stringContaining('--install-wireguard') });
  expect(await onRented(SERVER, 'command -v wg || true')).toBe('');
  const applied = await run('apply', '--yes', '--install-wireguard', '--json');
  expect(applied.text).toContain('tunnel-install');
  const planned = await run('plan', '--json');
  expect(JSON.parse(planned.stdout)).toMatchObject({ changes: 0 });
  const status = await run('status', '--json');
  for (const { advertise } of topology.hosts) expect(status.text).toContain(advertise);

  const { key, config } = tunnelLayout(topology.id);
  const stored = execFileSync('grep', ['-rah', '', operator.folder], { encoding: 'utf8', maxBuffer: 1e8 });
  for (const host of [SERVER, CLIENT]) {
    const secret = await privateKeyOn(host, topology);
    expect(secret).toHaveLength(44);
    expect(applied.text + planned.text + status.text + stored).not.toContain(secret);
    expect(await onRented(host, `stat -c '%a %U' ${key} ${config}`)).toBe('600 root\n600 root');
    expect(await onRented(host, `journalctl -q | grep -cFf ${key} || true`)).toBe('0');
  }
  expect(await peersOn(SERVER, topology)).toEqual([await publicKeyOn(CLIENT, topology)]);
});

it('goes from a removed host, whose key is then refused, and from the others with a destroy', async () => {
  operator.set(['datacenters', 0, 'nodes', 1], undefined);
  await run('apply', '--yes');
  expect(await tunnelTraces(CLIENT)).toBe('');
  expect(await peersOn(SERVER, operator.topology)).toEqual([]);
  await run('destroy', '--yes');
  expect(await tunnelTraces(SERVER)).toBe('');
});
