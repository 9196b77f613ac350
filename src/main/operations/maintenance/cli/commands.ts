import { RaftyardError } from '../../../../shared/errors.js';
import { maintenanceRisks } from '../../../../shared/live/index.js';
import { asName, type Message, msg, type Text } from '../../../../shared/text/index.js';
import { allNodes, nodeMeant } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { declined, EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { readEffect } from '../effect.js';
import type { MaintenanceDone } from '../mode.js';

export interface MaintenanceOptions extends VaultOptions {
  readonly node: string;
  readonly service?: string;
  readonly on?: boolean;
  readonly off?: boolean;
  readonly reason?: string;
  readonly yes?: boolean;
}

/**
 * `raftyard maintenance FILE --node HOST [--service ID] --on|--off`: nodes and services in maintenance are left out of DNS and health
 * answers. Asks for confirmation if a service would have no instance left, or if that is unknown.
 */
export async function maintenance(app: App, file: string, options: MaintenanceOptions): Promise<number> {
  const { service, reason = '' } = options;
  const on = options.on === true;
  if (on === (options.off === true)) throw new RaftyardError('usage', msg`use either --on or --off`);
  const topology = await loadTopology(file);
  const node = nodeMeant(topology, options.node);
  const place = allNodes(topology).find((entry) => entry.node.name === node);
  if (place === undefined) throw new RaftyardError('usage', msg`no node ${node} in the document`);
  const cluster = await app.cluster();
  const { signal, dryRun } = app;
  if (on && (dryRun || options.yes !== true)) {
    const effect = await cluster.open(topology, (access) => readEffect(access, { node, service }), {
      signal,
    });
    const risks = maintenanceRisks(effect, node);
    for (const risk of risks) app.err.line(risk);
    if (risks.length > 0 && !dryRun) {
      app.requireConfirmable(false, 'maintenance');
      if (!(await app.confirm(msg`Continue?`))) throw declined();
    }
  }
  const done: MaintenanceDone = dryRun
    ? { changed: false, told: false }
    : await cluster.run('maintenance', topology, { node, service, on, reason }, { signal });
  if (app.json) app.result<'maintenance'>({ node, on, ...(on ? { reason } : {}), ...done });
  else if (dryRun) app.notifyUnchanged();
  else
    app.out.line(
      outcome(done.service === undefined ? node : msg`${asName(done.service)} on ${node}`, on, done),
    );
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
