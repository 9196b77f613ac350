import { parse } from 'node:path';
import { clean } from '../../../../shared/clean.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { ListedHost } from '../../../../shared/features/inventory/index.js';
import {
  DEFAULT_SERVERS,
  datacenterOf,
  documentFromHosts,
  rolesOf,
} from '../../../../shared/features/inventory/new-document.js';
import { groupBy } from '../../../../shared/group-by.js';
import { firstOf, type Message, msg, plural } from '../../../../shared/text/index.js';
import { SECRET_VALUE } from '../../../../shared/topology/fields.js';
import { readTopology } from '../../../../shared/topology/index.js';
import { show } from '../../../../shared/topology/text.js';
import { tunnelOf } from '../../../../shared/topology/tunnel.js';
import { withNeededTunnel, withTunnelChoice } from '../../../../shared/topology/tunnel-choice.js';
import { defined } from '../../../../shared/values/defined.js';
import type { App } from '../../../cli/app.js';
import { writeNew } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { findingLine } from '../../../cli/print/findings.js';
import { withAdvertise } from './advertise.js';
import { withChosenDiscovery } from './discovery.js';
import { printLimited, readHostList } from './host-list.js';
import { withPrivateNetwork } from './private-network.js';
import { summaryLines, understood } from './summary.js';

export interface InitOptions {
  readonly hostsFrom?: string;
  readonly servers?: number;
  readonly name?: string;
  readonly image?: string;
  readonly user?: string;
  readonly identity?: string;
  readonly detectAdvertise?: boolean;
  readonly privateNetwork?: boolean;
  readonly serviceDiscovery?: boolean;
  /** false: write `tunnel: false`. */
  readonly tunnel?: boolean;
  readonly out?: string;
  readonly force?: boolean;
}

/** Returns the number of servers in all datacenters. @throws RaftyardError usage if one cannot have that many */
function countServers(app: App, hosts: readonly ListedHost[], wanted: number | undefined): number {
  const datacenters = groupBy(hosts, datacenterOf);
  const counts = [...datacenters].map(([name, members]) => {
    const roles = rolesOf(members, wanted);
    const chosen = members.filter((_, index) => roles[index] === 'server');
    const servers = chosen.length;
    const refuse = (message: Message) =>
      new RaftyardError('usage', datacenters.size > 1 ? msg`${name}: ${message}` : message);
    if (servers === 0) throw refuse(msg`the list has only clients; add a server`);
    if (wanted !== undefined && servers !== wanted && !members.some(({ role }) => role === 'server'))
      throw refuse(
        msg`--servers is ${wanted}, but only ${servers} of the hosts can be servers; give more hosts the role server in the list`,
      );
    const others = [...new Set(members.flatMap(({ otherRole }) => otherRole ?? []))].map((role) =>
      show(role),
    );
    if (others.length > 0 && servers < members.length && chosen.every(({ role }) => role === undefined))
      app.note(
        msg`The list’s roles (${firstOf(others, 5)}) name no Consul server, so its first hosts became servers: ${chosen.map((host) => host.name)}. To choose others, give them the role server.`,
      );
    return servers;
  });
  if (counts.some((count) => count !== (wanted ?? count)))
    app.note(msg`--servers is ignored, because the list has roles`);
  return counts.reduce((sum, count) => sum + count, 0);
}

/** `raftyard init [HOST…]`: without hosts, the document has servers whose addresses are still to be filled in. */
export async function init(app: App, words: readonly string[], options: InitOptions): Promise<number> {
  const { hostsFrom, out, image, user, identity } = options;
  const { hosts: listed, problems } = await readHostList(
    app,
    words,
    hostsFrom,
    msg`Correct or remove these lines. No document was written.`,
  );
  const blank = Array.from({ length: options.servers ?? DEFAULT_SERVERS }, (_, i) => ({
    name: `docker${String(i + 1).padStart(2, '0')}`,
    address: '',
  }));
  const servers = listed.length === 0 ? blank.length : countServers(app, listed, options.servers);
  const ssh = defined({ user, identity });
  const networked = await withPrivateNetwork(app, listed, ssh, options.privateNetwork);
  const completed = await withAdvertise(app, networked, ssh, options.detectAdvertise === true);
  const hosts = listed.length === 0 ? blank : completed;
  const clients = hosts.length - servers;
  const name =
    options.name ??
    (parse(out ?? '')
      .name.replace(/^[^\p{L}\p{N}]+/u, '')
      .slice(0, 64)
      .trim() ||
      'consul');
  const written = await withChosenDiscovery(app, options.serviceDiscovery, (discovery) =>
    documentFromHosts({
      name,
      hosts,
      servers: options.servers ?? DEFAULT_SERVERS,
      ...defined({ image }),
      discovery,
      ssh,
    }),
  );
  const text = options.tunnel === false ? withTunnelChoice(written, false) : withNeededTunnel(written);
  const { topology, findings } = readTopology(text);
  // A key or password in place of a path must not reach a file.
  const secret = findings.find(({ code }) => code === SECRET_VALUE);
  if (secret !== undefined) throw new RaftyardError('usage', secret.message);
  if (out !== undefined) await writeNew(out, text, options.force === true);
  const valid = topology !== undefined;
  const tunnel = topology && tunnelOf(topology);
  if (tunnel !== undefined)
    app.note(
      msg`the hosts have public addresses, so a WireGuard tunnel joins them: admit ${`${tunnel.port}/udp`} in their security groups, or pass --no-tunnel`,
    );
  const summary = understood(completed, options);
  if (app.json) {
    app.result<'init'>({
      ...(out === undefined ? { document: text } : { file: out }),
      valid,
      servers,
      clients,
      hosts: summary,
      problems,
      findings,
    });
  } else {
    for (const line of summaryLines(summary, app.errStyle)) app.err.line(line);
    printLimited(app, findings, (finding) => findingLine(out ?? 'stdout', finding, app.errStyle));
    const size = [
      plural(servers, msg`1 server`, msg`${servers} servers`),
      plural(clients, msg`1 client`, msg`${clients} clients`),
    ];
    if (out === undefined) app.io.stdout.write(app.io.stdout.isTTY ? clean(text) : text);
    else if (valid) app.out.line(msg`Wrote ${out} (${size}). To deploy it: raftyard apply ${out}`);
    else app.out.line(msg`Wrote ${out}. Correct it, and check it with: raftyard validate ${out}`);
  }
  return valid ? EXIT.good : EXIT.invalid;
}
