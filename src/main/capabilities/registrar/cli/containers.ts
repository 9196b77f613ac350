/** `raftyard containers FILE` */

import type {
  HostContainers,
  ListedContainer,
} from '../../../../shared/capabilities/registrar/live/containers.js';
import { failuresFirst } from '../../../../shared/capabilities/registrar/live/order.js';
import { gatewayNotes, portLines, portNotes } from '../../../../shared/capabilities/registrar/live/ports.js';
import { remarksOf } from '../../../../shared/capabilities/registrar/live/remarks.js';
import { stateText } from '../../../../shared/capabilities/registrar/live/state-text.js';
import { isFailure, workloadsIn, worstOf } from '../../../../shared/capabilities/registrar/live/workloads.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { levelOf } from '../../../../shared/probes/reach.js';
import { reachText } from '../../../../shared/probes/reach-text.js';
import { commandLine } from '../../../../shared/shell/quote.js';
import { asNode, msg } from '../../../../shared/text/index.js';
import { nodeMeant } from '../../../../shared/topology/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { endpoint } from '../../../../shared/values/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import { type Style, table } from '../../../cli/print/style.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { listContainers } from '../list.js';

export interface ContainersOptions extends VaultOptions {
  readonly node?: string;
  readonly all?: boolean;
  /** ID of the instance to remove. */
  readonly deregister?: string;
  readonly yes?: boolean;
}

/** Returns the cells of a container: a row for each service, each other port, the reason, and each remark. */
function rowsOf(container: ListedContainer, { say }: Style): (readonly string[])[] {
  const { name, image, services, reason } = say(container);
  const workloads = workloadsIn(container);
  const outcomes = [
    ...services.map((service) => {
      const workload = workloads.find(({ instance }) => instance === service.id) ?? worstOf(workloads);
      const reach =
        service.reach === undefined ? '' : `; ${say(reachText(levelOf(service), service.admitted))}`;
      return `${service.name} → ${endpoint(service.address, service.port)}: ${say(stateText(workload)).toLowerCase()}${reach}`;
    }),
    ...portLines(container).map((one) => say(msg`port ${one.name}: ${reachText(one.reach, one.admitted)}`)),
    ...portNotes(container).map((note) => say(note)),
    ...(reason === undefined ? [] : [reason]),
    ...remarksOf(container).map((remark) => `${say(msg`remark:`)} ${say(remark)}`),
  ];
  const [first = '', ...others] = outcomes;
  const state = say(stateText(worstOf(workloads)));
  return [[`  ${name}`, state, image, first], ...others.map((text) => ['', '', '', text])];
}

function painted(line: string, container: ListedContainer, style: Style): string {
  const { refused, remarks, recentCrash, services, ports } = container;
  // Without a registrar, no service is registered.
  const hasFailed =
    refused || workloadsIn(container).some(({ state }) => isFailure(state) && state !== 'unregistered');
  if (hasFailed) return style('red', line);
  if (remarks !== undefined || recentCrash !== undefined) return style('yellow', line);
  const isUnreachable = services.length === 0 && ports?.length === 0;
  return isUnreachable ? style('dim', line) : line;
}

/** Returns a host's containers as a table, with its stale instances and its problem. */
function hostLines(host: HostContainers, file: string, style: Style): string[] {
  const { say } = style;
  const rows = host.containers.flatMap((container) =>
    rowsOf(container, style).map((cells) => ({ cells, container })),
  );
  const lines = table(rows.map(({ cells }) => cells));
  return [
    style('cyan', host.host),
    ...rows.map(({ container }, index) => painted(lines[index] ?? '', container, style)),
    ...(rows.length === 0 && host.problem === undefined
      ? [`  ${style('dim', msg`No application containers`)}`]
      : []),
    ...say(host.stale).flatMap(({ id, name, address, port, reason }) => [
      `  ${style('yellow', msg`stale:`)} ${name} → ${endpoint(address, port)}. ${reason}`,
      `    ${commandLine(['raftyard', 'containers', file, '--node', say(asNode(host.node)), '--deregister', id])}`,
    ]),
    ...gatewayNotes(host).map((note) => `  ${style('yellow', msg`remark:`)} ${say(note)}`),
    ...(host.problem === undefined ? [] : [`  ${style('red', msg`problem:`)} ${say(host.problem)}`]),
  ];
}

async function deregister(
  app: App,
  topology: Topology,
  id: string,
  options: ContainersOptions,
): Promise<number> {
  const { yes } = options;
  const node = nodeMeant(topology, options.node);
  if (node === undefined) throw new RaftyardError('usage', msg`--deregister requires --node`);
  app.requireConfirmable(yes, 'containers --deregister');
  if (yes !== true && !(await app.confirm(msg`Deregister ${id} on ${asNode(node)}?`))) throw declined();
  const cluster = await app.cluster();
  const { removed } = await cluster.run('deregister', topology, { node, id }, { signal: app.signal });
  if (app.json) app.result<'containers'>({ node, id, removed });
  else
    app.out.line(
      removed ? msg`Deregistered ${id} on ${asNode(node)}.` : msg`${asNode(node)} has no instance ${id}.`,
    );
  return removed ? EXIT.good : EXIT.failed;
}

/** Lists the containers, or removes a stale instance. Exit code 1 if a host, an agent or a registrar has a problem. */
export async function containers(app: App, file: string, options: ContainersOptions): Promise<number> {
  const topology = await loadTopology(file);
  if (options.deregister !== undefined) return await deregister(app, topology, options.deregister, options);
  const found = await listContainers(await app.cluster(), topology, {
    signal: app.signal,
    node: nodeMeant(topology, options.node),
  });
  if (app.json) app.result<'containers'>(found);
  else
    for (const [index, host] of failuresFirst(found.hosts, options.all === true).entries())
      for (const line of [...(index === 0 ? [] : ['']), ...hostLines(host, file, app.style)])
        app.out.line(line);
  return found.hosts.some(({ problem }) => problem !== undefined) ? EXIT.failed : EXIT.good;
}
