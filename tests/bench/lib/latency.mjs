/** Measures the round trips of the daily commands, with a delaying relay in front of the hosts' SSH ports. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { playbookOf, reset, timed } from './fleet.mjs';
import { raftyard } from './methods.mjs';
import { Relay } from './relay.mjs';
import { median, row, s, within } from './report.mjs';

const ROUND_TRIP_MS = 150;
const ROWS = {
  ssh: { title: '`ssh host true`' },
  status: { title: '`raftyard status`', most: 12 },
  plan: { title: '`raftyard plan`', most: 14 },
  apply: { title: 'the first `raftyard apply`', most: 60 },
  destroy: { title: '`raftyard destroy`', most: 30 },
  playbook: { title: 'the exported playbook' },
};

/** Runs work on bare hosts behind a new relay, with a document that leads through it. Returns what the work has measured, by row. */
async function relayed(hosts, text, roundTripMs, work) {
  await reset(hosts, hosts.list.length);
  const relay = new Relay();
  relay.roundTripMs = roundTripMs;
  try {
    const ports = new Map();
    for (const { sshPort, hostKey } of hosts.list) {
      ports.set(sshPort, await relay.to(sshPort));
      appendFileSync(hosts.knownHosts, `[127.0.0.1]:${ports.get(sshPort)} ${hostKey}\n`);
    }
    const home = mkdtempSync(join(hosts.folder, 'latency-'));
    const document = join(home, 'far.raftyard');
    writeFileSync(
      document,
      text.replace(/(?<= port: )\d+/g, (port) => ports.get(Number(port))),
    );
    const results = {};
    const measure = async (name, run) => {
      const before = relay.depth;
      results[name] = { ms: await timed(run), chain: relay.depth - before };
      console.log(`${name} at ${roundTripMs} ms: ${s(results[name].ms)} s, chain ${results[name].chain}`);
    };
    await work({ hosts, home, document, measure, sshPort: ports.get(hosts.list[0].sshPort) });
    return results;
  } finally {
    relay.close();
  }
}

async function dailyCommands({ hosts, home, document, measure, sshPort }) {
  const passphrase = join(home, 'passphrase');
  writeFileSync(passphrase, randomUUID(), { mode: 0o600 });
  const vault = ['--vault', join(home, 'vault'), '--vault-passphrase-file', passphrase];
  const env = { ...process.env, RAFTYARD_HOME: home };
  const run = (command, ...more) =>
    measure(command, () => raftyard([command, document, '--json', ...vault, ...more], { env }));
  await measure('ssh', () => hosts.ssh({ sshPort }, 'true'));
  await run('apply', '--yes');
  await run('plan');
  await run('status');
  await run('destroy', '--yes');
}

const playbook = async ({ hosts, document, measure }) =>
  measure('playbook', await playbookOf(hosts, document));

/** The part `latency` of the bench. @param text a document of three servers, without `secure` */
export async function latencyPart(hosts, text, rounds) {
  const [near, far] = [[], []];
  const both = async (document, work) => {
    near.push(await relayed(hosts, document, 0, work));
    far.push(await relayed(hosts, document, ROUND_TRIP_MS, work));
  };
  for (let round = 0; round < rounds; round++)
    await both(`${text}secure: { gossip: true, tls: true, acl: true }\n`, dailyCommands);
  await both(text, playbook);
  await reset(hosts, hosts.list.length);
  const rows = Object.entries(ROWS).map(([name, goal]) => {
    const of = (runs, what) => median(runs.flatMap((run) => run[name]?.[what] ?? []));
    const [without, delayed] = [of(near, 'ms'), of(far, 'ms')];
    return {
      ...goal,
      without,
      delayed,
      trips: Math.round((delayed - without) / ROUND_TRIP_MS),
    };
  });
  const verdicts = rows.flatMap(({ title, trips, most }) =>
    most === undefined ? [] : within(title, trips, most, 'round trips'),
  );
  const cells = rows.map(
    ({ title, without, delayed, trips }) => `${title} ${s(without)} / ${s(delayed)} / ${trips}`,
  );
  return row('latency', 'Distant hosts', verdicts, {
    result: `Seconds without latency / seconds at ${ROUND_TRIP_MS} ms / round trips: ${cells.join('; ')}`,
    method: `A relay adds ${ROUND_TRIP_MS} ms to each round trip of SSH, except the TCP handshake. Raftyard logs in as root with a key, and manages three secured servers with firewalld for ${rounds} rounds; \`destroy\` saves a snapshot first. The Ansible playbook from \`raftyard export\` runs once, without security. The round trips are the extra time divided by the delay, so they miss those that overlap with other work.`,
  });
}
