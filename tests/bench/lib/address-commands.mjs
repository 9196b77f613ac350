/** Measures commands on a real Consul that is connected by address, beside Consul's own. */
import { randomUUID } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { fill } from './keys.mjs';
import { withServer } from './local-server.mjs';
import { atMost, row } from './report.mjs';
import { compare } from './turns.mjs';

const KEYS = 60_000;
const SERVICES = 3000;

async function register(address) {
  for (let index = 0; index < SERVICES; index++) {
    const Service = `web-${index}`;
    const Check = { CheckID: Service, Name: 'answers', ServiceID: Service, Status: 'passing' };
    const body = JSON.stringify({
      Node: `external-${index % 100}`,
      Address: '192.0.2.1',
      Service: { Service },
      Check,
    });
    const response = await fetch(`${address}/v1/catalog/register`, { method: 'PUT', body });
    const text = await response.text();
    if (!response.ok) throw new Stop(`Consul refused a service: ${text}`);
  }
}

/** The part `address-commands` of the bench. */
export const addressCommandsPart = (hosts, image, rounds) =>
  withServer(hosts, image, async ({ program, version, address }) => {
    const path = (name) => join(hosts.folder, name);
    const document = path('address.raftyard');
    writeFileSync(
      document,
      `raftyard: 1\nid: ${randomUUID()}\nname: large\nconnection:\n  address: ${address}\n`,
    );
    const env = { PATH: process.env.PATH, RAFTYARD_HOME: path('address-home'), CONSUL_HTTP_ADDR: address };
    const raftyard = (...argv) => output(process.execPath, [join(root, 'bin/raftyard.js'), ...argv], { env });
    const consul = (...argv) => output(program, argv, { env });
    await fill(`${address}/v1/txn`, KEYS);
    const save = await compare(
      rounds,
      (round) => raftyard('snapshot', 'save', document, '--out', path(`${round}.snap`)),
      () => consul('snapshot', 'save', path('consul.snap')),
    );
    await register(address);
    const status = await compare(
      rounds,
      () => raftyard('status', document),
      async () => {
        await consul('members');
        await consul('operator', 'raft', 'list-peers');
        await consul('watch', '-type=checks');
      },
    );
    const verdicts = [
      atMost('`snapshot save` ÷ Consul’s', ...save, 1.5),
      atMost('`status` ÷ Consul’s three commands', ...status, 1.5),
    ];
    const medians = (times) => times.map(Math.round).join(' / ');
    return row('address-commands --consul FILE', 'Commands by address', verdicts, {
      result: `Raftyard / Consul's own CLI: \`snapshot save\` of ${KEYS.toLocaleString('en')} keys ${medians(save)} ms; \`status\` of ${SERVICES.toLocaleString('en')} services ${medians(status)} ms`,
      method: `They take ${rounds} turns against one local Consul ${version} server without ACLs. The times include each program's startup. The snapshot has ${Math.round(statSync(path('consul.snap')).size / 1000)} kB, and each service has one check. In place of \`status\`, Consul runs \`members\`, \`operator raft list-peers\` and \`watch -type=checks\`, one after another.`,
    });
  });
