/** Measures what the comparison of a server's catalog with the leader's adds to `status`. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { transact, withAgent, withServer } from './local-server.mjs';
import { atMost, row, series } from './report.mjs';
import { compare } from './turns.mjs';

/** The largest catalog that is compared whole, and one that is compared in outline. */
const INSTANCES = [195, 3000];
const NODES = 20;
const RUNS_PER_ROUND = 5;

async function register(address, from, to) {
  const send = (operations) => transact(`${address}/v1/txn`, operations);
  const all = Array.from({ length: to - from }, (_, at) => ({
    Node: `external-${(from + at) % NODES}`,
    ID: `web-${from + at}`,
    Service: `web-${Math.floor((from + at) / 3)}`,
  }));
  await send(
    all.slice(0, NODES).map(({ Node }) => ({ Node: { Verb: 'set', Node: { Node, Address: '192.0.2.1' } } })),
  );
  await send(all.map(({ Node, ...Service }) => ({ Service: { Verb: 'set', Node, Service } })));
  await send(
    all.map(({ Node, ID }) => ({
      Check: { Verb: 'set', Check: { Node, CheckID: ID, Name: 'answers', ServiceID: ID, Status: 'passing' } },
    })),
  );
}

/** At the leader's own address, there is nothing to compare. */
export const measureAgreement = (leader, folder, rounds) =>
  withAgent(leader.program, folder, ['-node=node2', `-retry-join=${leader.gossip}`], async (follower) => {
    const env = { PATH: process.env.PATH, RAFTYARD_HOME: join(folder, 'agreement-home') };
    const statusAt = ({ address }, index) => {
      const document = join(folder, `agreement-${index}.raftyard`);
      writeFileSync(
        document,
        `raftyard: 1\nid: ${randomUUID()}\nname: two\nconnection:\n  address: ${address}\n`,
      );
      return () => output(process.execPath, [join(root, 'bin/raftyard.js'), 'status', document], { env });
    };
    const runs = [];
    for (const [index, count] of INSTANCES.entries()) {
      await register(leader.address, INSTANCES[index - 1] ?? 0, count);
      runs.push([count, ...(await compare(rounds * RUNS_PER_ROUND, ...[follower, leader].map(statusAt)))]);
    }
    const verdicts = runs.map(([count, compared, plain]) =>
      atMost(`status at a follower ÷ at the leader, ${count} instances`, compared, plain, 1.1),
    );
    return row('agreement --consul FILE', 'Comparing a server with the leader', verdicts, {
      result: `${series(INSTANCES, (count) => count.toLocaleString('en'))} instances: ${series(verdicts, ({ ratio }) => ratio)} times as long as without the comparison (${series(runs, ([, , plain]) => Math.round(plain))} ms)`,
      method: `\`status\` runs in turns at the addresses of two local Consul ${leader.version} servers. Only at the follower's is there anything to compare. The times include the command's startup.`,
    });
  });

/** The part `agreement` of the bench. */
export const agreementPart = (hosts, image, rounds) =>
  withServer(hosts, image, (leader) => measureAgreement(leader, hosts.folder, rounds));
