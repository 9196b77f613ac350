import { RaftyardError } from '../../../shared/errors.js';
import { maintenanceOutlook } from '../../../shared/live/index.js';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import { allNodes } from '../../../shared/topology/index.js';
import type { App } from '../../cli/app.js';
import { declined } from '../../cli/commands/execute.js';
import { loadTopology } from '../../cli/documents.js';
import { EXIT } from '../../cli/exit.js';
import type { VaultOptions } from '../../cli/vault.js';

export interface MaintenanceOptions extends VaultOptions {
  readonly node: string;
  readonly service?: string;
  readonly on?: boolean;
  readonly off?: boolean;
  readonly reason?: string;
  readonly yes?: boolean;
}

/**
 * `raftyard maintenance FILE --node NODE [--service ID] --on|--off`: nodes and services in maintenance are left out of DNS and health
 * answers. Asks for confirmation if a service would have no instance left.
 */
export async function maintenance(app: App, file: string, options: MaintenanceOptions): Promise<number> {
  const { node, service, reason = '' } = options;
  const on = options.on === true;
  if (on === (options.off === true)) throw new RaftyardError('usage', msg`use either --on or --off`);
  const topology = await loadTopology(file);
  const place = allNodes(topology).find((entry) => entry.node.name === node);
  if (place === undefined) throw new RaftyardError('usage', msg`no node ${node} in the document`);
  const cluster = await app.cluster();
  const { signal } = app;
  if (on && options.yes !== true) {
    const datacenter = place.datacenter.name;
    const now = await cluster.readDatacenter(topology, datacenter, node, { signal });
    const nodes = [...new Set(now.nodeChecks.map((entry) => entry.node))].map((name) => ({
      name,
      nodeChecks: now.nodeChecks.filter((entry) => entry.node === name).map(({ check }) => check),
    }));
    const outlook = maintenanceOutlook(
      { services: now.services, datacenters: [{ name: datacenter, nodes }] },
      datacenter,
      node,
      service === undefined ? undefined : idOf(now.services, node, service),
    );
    if (outlook.emptied.length > 0) {
      if (!app.json || !app.io.interactive)
        app.err.line(msg`While ${node} is in maintenance, no instance answers for ${outlook.emptied}.`);
      app.needAnswer(false, 'maintenance');
      if (!(await app.confirm(msg`Continue?`))) throw declined();
    }
  }
  const done = await cluster.setMaintenance(topology, { node, service, on, reason }, signal);
  if (app.json) app.result<'maintenance'>({ node, on, ...(on ? { reason } : {}), ...done });
  else app.out.line(outcome(done.service === undefined ? node : msg`${done.service} on ${node}`, on, done));
  return EXIT.good;
}

/** Returns the message on the new state. `told`: the servers already have the change. */
function outcome(
  what: Text,
  on: boolean,
  { changed, told }: { readonly changed: boolean; readonly told: boolean },
): Message {
  if (!changed) return on ? msg`${what} is already in maintenance` : msg`${what} is not in maintenance`;
  if (told) return on ? msg`${what} is in maintenance` : msg`${what} is out of maintenance`;
  return on
    ? msg`${what} is in maintenance; the servers have not received the change yet`
    : msg`${what} is out of maintenance; the servers have not received the change yet`;
}

/** Returns the ID of an instance given by its ID or service name. */
const idOf = (
  services: readonly {
    readonly name: string;
    readonly instances: readonly { readonly node: string; readonly id: string }[];
  }[],
  node: string,
  wanted: string,
): string => {
  const here = services.flatMap(({ name, instances }) =>
    instances.filter((entry) => entry.node === node).map(({ id }) => ({ id, name })),
  );
  return (here.find(({ id }) => id === wanted) ?? here.find(({ name }) => name === wanted))?.id ?? wanted;
};
