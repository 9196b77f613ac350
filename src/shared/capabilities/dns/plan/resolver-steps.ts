/** Steps that start and remove a host's resolver, and that resolve a name from inside a container. */

import { companionRunCommand } from '../../../desired/companion.js';
import type { Lane } from '../../../plan/builder.js';
import type { ResolverNeed } from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { addImageStep } from '../../../plan/host/image.js';
import type { PlanOptions } from '../../../plan/options.js';
import type { Step } from '../../../plan/types.js';
import { commandLine } from '../../../shell/quote.js';
import { makeParent, shownWrite } from '../../../shell/write-file.js';
import { type Message, msg } from '../../../text/index.js';
import { defined } from '../../../values/defined.js';
import { resolverName, resolverPaths } from '../desired/resolver.js';
import { watchdogRemovalCommands } from './watchdog.js';

export type Order = Pick<Step, 'needs' | 'startAfter'>;

/** A service that every cluster has. */
export const CONSUL_NAME = 'consul.service.consul';

const BEFORE: Readonly<Record<ResolverNeed['cause'], Message>> = {
  missing: msg`there is no resolver`,
  stopped: msg`the resolver is not running`,
  differs: msg`the resolver has a different image or container`,
  settings: msg`the resolver has other settings`,
};

/** Returns whether the resolver's image comes from an archive on this computer. */
export const loadsArchive = ({ archive, archiveKnown }: PlanOptions): boolean =>
  archive === true && archiveKnown?.dns === true;

/** Adds the steps that start a resolver with its image, or give it new settings. */
export function addResolver(
  lane: Lane,
  facts: ReachableFacts,
  { cause, corefile, lacksImage }: ResolverNeed,
  options: PlanOptions,
  order: Order,
): void {
  const { clusterId, host, dns } = lane.node;
  if (dns?.resolver === undefined) return;
  const { container, image } = dns.resolver;
  const paths = resolverPaths(clusterId);
  if (lacksImage)
    addImageStep(lane, {
      reference: container.image,
      image,
      present: facts.dns?.resolver?.image !== undefined,
      archive: loadsArchive(options),
      proven: paths.proven,
    });
  const write = `${makeParent(paths.corefile)}\n${shownWrite(paths.corefile, 0o644)} <<'END'\n${corefile}END`;
  const start = commandLine(companionRunCommand(container));
  lane.add(
    { kind: 'resolver-run', container, corefile, cause },
    {
      title:
        cause === 'settings'
          ? msg`Reload the resolver on ${host}`
          : cause === 'differs'
            ? msg`Replace the resolver on ${host}`
            : msg`Start the resolver on ${host}`,
      before: BEFORE[cause],
      after: msg`it asks this host’s agent and then the servers for .consul names, and the upstream servers for all others`,
      needsRoot: true,
      commands: {
        missing: [write, start],
        stopped: [write, start, `docker rm -f …   # the previous ${container.name}`],
        differs: [
          write,
          start,
          `docker rm -f …   # the previous ${container.name}, once the new one listens`,
        ],
        settings: [write, `kill -USR1 …   # the process of ${container.name}`],
      }[cause],
      undo: msg`destroy removes it when no container uses it`,
      ...order,
    },
  );
}

/** Adds the step that removes a resolver. @param handsBack the agent takes its address afterwards */
export function addResolverRemoval(lane: Lane, handsBack: boolean, needs: readonly string[] = []): void {
  const { clusterId, host } = lane.node;
  lane.add(
    { kind: 'resolver-remove' },
    {
      title: msg`Remove the resolver on ${host}`,
      before: msg`a resolver that is not in the document`,
      after: msg`absent`,
      ...(handsBack && {
        risk: 'medium' as const,
        note: msg`The containers on this host cannot resolve any name until its agent has been recreated.`,
      }),
      needsRoot: true,
      commands: [
        ...watchdogRemovalCommands(clusterId),
        commandLine(['docker', 'rm', '-f', resolverName(clusterId)]),
        commandLine(['rm', '-rf', resolverPaths(clusterId).root]),
      ],
      needs,
    },
  );
}

/**
 * Adds a lookup from a temporary container after the host's steps so far. Only the steps that need its ID wait for it.
 * @param query.server the resolver's address; absent to test Docker's settings
 */
export function addProof(
  lane: Lane,
  {
    name,
    server,
    restartDue,
  }: { readonly name: string; readonly server: string | undefined; readonly restartDue?: true | undefined },
  order: Order,
): string {
  const { host, node, container } = lane.node;
  const { image } = container;
  const option = server === undefined ? [] : ['--dns', server];
  return lane.builder.add(
    host,
    { kind: 'dns-proof', image, name, ...defined({ server, restartDue }) },
    {
      title:
        name === CONSUL_NAME
          ? msg`Resolve ${name} from a container on ${host}`
          : msg`Check that containers on ${host} reach the resolver`,
      before: msg`not used yet`,
      after: msg`a new container resolves ${name}`,
      risk: 'none',
      commands: [
        commandLine(['docker', 'run', '--rm', ...option, '--entrypoint', 'getent', image, 'hosts', name]),
      ],
      ...order,
      node,
      needs: [...order.needs, ...(lane.last === undefined ? [] : [lane.last])],
    },
  );
}
