/** Measures `doctor` on five hosts: beside `status` while they are healthy, and while two of them are silent. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { parse, stringify } from 'yaml';
import { raftyard } from './methods.mjs';
import { waitFor } from './registering.mjs';
import { atMost, row, s, series, within } from './report.mjs';
import { compare } from './turns.mjs';

/** Freezes hosts while `work` runs. Their connections then hang, as with a machine that lost its network. */
async function whileSilent({ engine }, hosts, work) {
  const docker = new Docker({ socketPath: engine.socket });
  const containers = hosts.map(({ container }) => docker.getContainer(container));
  try {
    for (const container of containers) await container.pause();
    return await work();
  } finally {
    await Promise.allSettled(containers.map((container) => container.unpause()));
  }
}

const SERVICES_PER_NODE = 10;

/** Gives each node services of its own. They share the host's SSH port, so that their checks pass and each accepts a connection. */
function withServices(text) {
  const document = parse(text);
  for (const node of document.datacenters.flatMap(({ nodes }) => nodes))
    node.services = Array.from({ length: SERVICES_PER_NODE }, (_, index) => ({
      name: `${node.name}-service${index}`,
      port: 22,
      checks: [{ tcp: '127.0.0.1:22', interval: '10s' }],
    }));
  return stringify(document);
}

/** The part `doctor` of the bench. @param text a document of three servers and two clients */
export async function doctorPart(hosts, text, rounds) {
  const document = join(hosts.folder, 'doctor.raftyard');
  writeFileSync(document, withServices(text));
  const env = { ...process.env, RAFTYARD_HOME: join(hosts.folder, 'doctor-home') };
  const run = (command, exitCode) => () => raftyard([command, document], { env, exitCode });
  await hosts.bare();
  await raftyard(['apply', document, '--yes'], { env });
  // A new check is critical until its first run.
  await waitFor('passing checks', 60_000, () =>
    run('status', 0)().then(
      () => true,
      () => false,
    ),
  );
  const version = await hosts.consulVersion();
  const healthy = await compare(rounds, run('doctor', 0), run('status', 0));
  const silent = await whileSilent(hosts.range, hosts.list.slice(2, 4), () =>
    compare(rounds, run('doctor', 1), run('status', 1)),
  );
  const verdicts = [
    atMost('`doctor` ÷ `status`, healthy', ...healthy, 3),
    within('`doctor` with two silent hosts', silent[0] / 1000, 20, 's', 1),
  ];
  return row('doctor', 'Diagnosing five hosts', verdicts, {
    result: `\`doctor\` / \`status\`: ${series(healthy, s)} s; with two silent hosts ${series(silent, s)} s`,
    method: `Consul ${version} has ${5 * SERVICES_PER_NODE} services. The silent hosts, of a server and a client, are frozen.`,
  });
}
