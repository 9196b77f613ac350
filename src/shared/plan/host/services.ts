/** Services in a plan: the file that defines them, the agent that reloads it, and the catalog that confirms it. */
import { imageFamily } from '../../consul/index.js';
import { settingsPath } from '../../desired/agent-config/settings.js';
import { type DesiredNode, DOCKER_SOCKET, mismatchedServices } from '../../desired/index.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg, plural, suggest } from '../../text/index.js';
import { needsReload, unwantedSettings } from '../agent-config/changes.js';
import type { Lane, PlanBuilder } from '../builder.js';
import type { ContainerFacts, ReachableFacts } from '../facts.js';
import { addSecretFile, type PlanSecrets } from '../security/secrets.js';
import { fileNeeds, type HostInput } from './steps.js';
import type { NodeWork, ServicesNeed } from './work.js';

/** No changes. */
export const NO_SERVICES: ServicesNeed = { unwanted: [], gone: [], reload: false };

/** Returns the changes that a node's services need. */
export function servicesNeed(input: HostInput, secrets: PlanSecrets | undefined): ServicesNeed {
  const { node, facts, adopted } = input;
  const { services } = node;
  if (services === undefined || adopted) return NO_SERVICES;
  const { state, files } = facts.workdir;
  const ours = (path: string): boolean =>
    state?.files.some((file) => file.path === path) === true || state?.secretFiles?.includes(path) === true;
  const empty = (services.file ?? services.secret) === undefined;
  const unwanted = [services.otherPath, ...(empty ? [services.path] : [])].flatMap((path) => {
    const have = files.find((file) => file.path === path);
    return have === undefined || !ours(path) ? [] : [{ path, sha256: have.sha256 }];
  });
  const { secret } = services;
  const have = files.find((file) => file.path === secret?.path);
  const lacks =
    secret !== undefined &&
    secrets !== undefined &&
    (have?.sha256 !== secrets.digest(secret.template) || (have?.mode ?? 0) % 0o1000 !== node.secret?.mode);
  const written = lacks || fileNeeds(input).some(({ file }) => file === services.file);
  const gone = (state?.services ?? []).filter((id) => !services.registered.some((entry) => entry.id === id));
  const reported = facts.agent?.services;
  const { missing, left } =
    reported === undefined
      ? { missing: [], left: [] }
      : mismatchedServices(services.registered, gone, reported);
  return {
    ...(lacks ? { secret } : {}),
    unwanted: [...unwanted, ...unwantedSettings(node, facts)],
    gone,
    reload: written || unwanted.length > 0 || missing.length > 0 || left.length > 0,
  };
}

const isSettings = ({ path }: { readonly path: string }): boolean => path.endsWith(settingsPath(''));

/** Returns the changes that do not wait for the agent's token while ACLs are being enabled. */
export const beforeTokens = ({ unwanted }: ServicesNeed): ServicesNeed => ({
  ...NO_SERVICES,
  unwanted: unwanted.filter(isSettings),
});

/** Adds the steps that write the file with a token, and remove files that are no longer wanted. */
export function addServiceFiles(lane: Lane, { secret, unwanted }: ServicesNeed): void {
  for (const { path, sha256 } of unwanted)
    lane.add(
      { kind: 'file-remove', path, sha256, directory: false },
      {
        title: msg`Remove ${path}`,
        before: msg`a file managed by Raftyard`,
        after: msg`absent`,
        needsRoot: true,
        commands: [commandLine(['rm', '-f', path])],
      },
    );
  if (secret !== undefined && lane.node.secret !== undefined)
    addSecretFile(lane, lane.node.secret, secret, {
      after: msg`contains this node’s services and the agent token used to register them`,
    });
}

/** Returns the title of the reload that changes a node's services; it names them if they are all added, all changed or all removed. */
function reloadTitle({ node, facts, services: { gone } }: NodeWork): Message {
  const wanted = node.services?.registered ?? [];
  const reported = facts.agent?.services;
  const known = new Set(reported?.map(({ id }) => id) ?? facts.workdir.state?.services);
  const added = wanted.flatMap(({ id }) => (known.has(id) ? [] : [id]));
  const changed = mismatchedServices(wanted, [], reported ?? wanted).missing.filter((id) => known.has(id));
  const [only, ...others] = [added, changed, gone].filter(({ length }) => length > 0);
  if (only === undefined || others.length > 0) return msg`Reload the services of ${node.node}`;
  const count = only.length;
  const which = plural(
    count,
    msg`service ${only}`,
    count > 3 ? msg`${count} services` : msg`services ${only}`,
  );
  if (only === gone) return msg`Remove ${which} from ${node.node}`;
  return only === added ? msg`Add ${which} on ${node.node}` : msg`Update ${which} on ${node.node}`;
}

function addReload(lane: Lane, work: NodeWork, settings: boolean, needs: readonly string[]): void {
  lane.add(
    { kind: 'agent-reload' },
    {
      ...(settings
        ? {
            title: msg`Reload the configuration of ${lane.node.node}`,
            before: msg`the previous configuration is in use`,
            after: msg`the document’s configuration is in use; nothing is restarted`,
          }
        : {
            title: reloadTitle(work),
            before: msg`the previous services are registered`,
            after: msg`the document’s services are registered; nothing is restarted`,
          }),
      needs,
      commands: [commandLine(['docker', 'exec', lane.node.container.name, 'consul', 'reload'])],
    },
  );
}

function addCheck(lane: Lane, { node, services: { gone } }: NodeWork, needs: readonly string[]): void {
  const registered = node.services?.registered ?? [];
  if (registered.length + gone.length === 0 && (node.services?.file ?? node.services?.secret) !== undefined)
    return;
  lane.add(
    { kind: 'services', registered, gone },
    {
      title: msg`Check the services of ${node.node} in the catalog`,
      before: msg`checked with Consul`,
      after:
        registered.length === 0
          ? msg`deregistered: ${gone}`
          : msg`registered: ${registered.map(({ id }) => id)}`,
      risk: 'none',
      needs,
      commands: [`curl http://127.0.0.1:8500/v1/catalog/node/${node.node}`],
    },
  );
}

export interface Registering {
  /** ACLs are being enabled: the files wait until every agent has its token. */
  readonly late: boolean;
  /** IDs of the steps after which tokens are valid; undefined if no other phase creates tokens. */
  readonly tokens: readonly string[] | undefined;
  /** Steps that verify that started agents are running. */
  readonly proven: readonly string[];
  readonly makeTokens: (needs: readonly string[]) => readonly string[];
}

/**
 * Adds the steps that register services: policies if ACLs are on, then a reload of every agent that keeps running, then a check of the
 * catalog. A change of services waits for no quorum: it must work while a server is down.
 */
export function addServices(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  acl: boolean,
  options: Registering,
): void {
  const starts = ({ need }: NodeWork): boolean => need !== 'none' && need !== 'later';
  const settings = (work: NodeWork): boolean =>
    !starts(work) && needsReload(work.node, work.facts, work.existing);
  const concerned = works.filter(
    (work) =>
      work.services.reload ||
      (starts(work) && (work.node.services?.file ?? work.node.services?.secret) !== undefined),
  );
  // Settings alone need no new policy.
  for (const work of works.filter((one) => !concerned.includes(one) && settings(one)))
    addReload(builder.lane(work.node), work, true, options.tokens ?? []);
  if (concerned.length === 0) return;
  const started = works.some(starts) ? options.proven : [];
  const gate = acl ? (options.tokens ?? options.makeTokens(started)) : [];
  for (const work of concerned) {
    const lane = builder.lane(work.node);
    if (options.late)
      addServiceFiles(lane, {
        ...work.services,
        unwanted: work.services.unwanted.filter((file) => !isSettings(file)),
      });
    const needs = [...gate, ...(starts(work) ? options.proven : [])];
    // An agent that was started before its token was valid retries immediately when it reloads its files.
    if (options.late || !starts(work) || (acl && work.node.role === 'server'))
      addReload(lane, work, settings(work), needs);
    addCheck(lane, work, needs);
  }
}

/** Reports the issues of registering services on a host. */
export function serviceIssues(
  node: DesiredNode,
  facts: ReachableFacts,
  existing: ContainerFacts | undefined,
  adopted: boolean,
  builder: PlanBuilder,
): void {
  const { host, services, container } = node;
  if (adopted && (services?.registered.length ?? 0) > 0)
    builder.issue({
      severity: 'warning',
      code: 'services-adopted',
      host,
      message: msg`${node.node} runs in an adopted container, which Raftyard does not change: changes to its services in the document have no effect`,
      hint: msg`Adopt the cluster to manage it${suggest('adoption')}.`,
    });
  const socket = ({ mounts }: Pick<ContainerFacts, 'mounts'>): boolean =>
    mounts.some(({ source }) => source === DOCKER_SOCKET);
  if (adopted || !socket(container)) return;
  if (existing === undefined || !socket(existing))
    builder.issue({
      severity: 'confirm',
      code: 'docker-socket',
      host,
      message: msg`The Docker socket is mounted into ${container.name} for a docker check: anyone who controls Consul there has root access to the host.`,
    });
  if (facts.image?.present !== true && imageFamily(container.image).family === 'plain')
    builder.issue({
      severity: 'warning',
      code: 'docker-check-image',
      host,
      message: msg`The docker checks of ${node.node} may not have access to Docker: this depends on the entrypoint of ${container.image}, which is not on the host yet`,
      hint: msg`Load the image on the hosts first, and plan again.`,
    });
  if (facts.selinux === 'enforcing')
    builder.issue({
      severity: 'warning',
      code: 'docker-socket-selinux',
      host,
      message: msg`SELinux denies containers access to the Docker socket: the docker checks of ${node.node} will stay critical`,
      hint: msg`Use an http, tcp or ttl check on this host.`,
    });
}
