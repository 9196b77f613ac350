import type { DesiredNode } from '../../../desired/types.js';
import type { Lane } from '../../../plan/builder.js';
import type {
  DnsHostState,
  DnsNeed,
  EngineAction,
  EngineNeed,
  Handover,
} from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { restartCommands } from '../../../plan/host/engine-restart.js';
import type { NodeWork } from '../../../plan/host/work.js';
import { repeating } from '../../../plan/issue-text.js';
import type { EngineDns } from '../../../shell/engine-file.js';
import { commandLine } from '../../../shell/quote.js';
import { type Message, msg } from '../../../text/index.js';
import { defined } from '../../../values/defined.js';
import { registrarName } from '../../registrar/desired/paths.js';
import { resolverPaths } from '../desired/resolver.js';
import type { Order } from './resolver-steps.js';
import { restartRisk, restartText } from './restart.js';

/** Returns the directory with the backup of the engine's original file. */
const keepDirectory = (workdir: string): string => `${workdir}/.raftyard`;

/** Returns the resolver lists as a plan shows them. */
const listed = ({ dns, search }: EngineDns): Message =>
  dns.length + search.length === 0
    ? msg`no DNS settings: containers use the host’s`
    : msg`dns ${dns.length === 0 ? '–' : dns}; search ${search.length === 0 ? '–' : search}`;

/** Returns the lists as they appear in daemon.json. */
const jsonLine = ({ dns, search }: EngineDns): string =>
  JSON.stringify({ dns, ...(search.length === 0 ? {} : { 'dns-search': search }) });

const optionLine = ({ dns, search }: EngineDns): string =>
  `DOCKER_OPTS="… ${[...dns.map((server) => `--dns ${server}`), ...search.map((domain) => `--dns-search ${domain}`)].join(' ')}"`;

type OurSettings = NonNullable<DnsHostState['engine']>;

const engineAction = (
  { workdir }: DesiredNode,
  { file, now, dns, search, ours }: EngineNeed,
  handover?: Handover,
): EngineAction => ({
  kind: 'engine-dns',
  file,
  path: now.path,
  sha256: now.sha256 ?? null,
  mode: now.mode,
  keep: keepDirectory(workdir),
  dns,
  search,
  ours,
  ...defined({ handover }),
});

const undoAction = (
  { workdir }: DesiredNode,
  { file, path, existed, dns, search, displaced }: OurSettings,
): EngineAction => ({
  kind: 'engine-dns-undo',
  file,
  path,
  existed,
  keep: keepDirectory(workdir),
  ours: { dns, search, ...defined({ displaced }) },
});

const editCommand = (need: EngineNeed): string =>
  `edit ${commandLine([need.now.path])}   # ${need.file === 'daemon-json' ? jsonLine(need) : optionLine(need)}; other settings are kept`;

const undoCommand = ({ existed, path }: OurSettings): string =>
  existed
    ? `edit ${commandLine([path])}   # remove the entries that Raftyard added`
    : `rm -f ${commandLine([path])}   # only if unchanged since Raftyard wrote it`;

/** Adds the step that changes the engine's file, and leaves the engine running. */
export function addEngineWrite(lane: Lane, { engine, engineUndo, undoDeferred }: Partial<DnsNeed>): void {
  const { node } = lane;
  const note = msg`The change takes effect when Docker next restarts, for example at a reboot.`;
  if (engine !== undefined)
    lane.add(
      { kind: 'engine-dns-write', change: engineAction(node, engine) },
      {
        title: msg`Change Docker’s DNS settings on ${node.host}, without restarting it`,
        before: listed(engine.now),
        after: listed(engine),
        note,
        needsRoot: true,
        commands: [editCommand(engine)],
        undo: msg`destroy restores the previous settings`,
      },
    );
  else if (engineUndo !== undefined)
    lane.add(
      { kind: 'engine-dns-write', change: undoAction(node, engineUndo) },
      {
        title: undoDeferred
          ? msg`Restore Docker’s DNS settings on ${node.host}, without restarting it`
          : msg`Remove the record of Docker’s DNS settings on ${node.host}`,
        before: undoDeferred ? listed(engineUndo) : msg`only Raftyard’s record of its settings is left`,
        after: msg`the original settings, with later changes by others`,
        ...(undoDeferred && { note }),
        needsRoot: true,
        commands: [undoCommand(engineUndo)],
      },
    );
}

/** Adds the step that gives the engine its DNS servers and restarts it. */
export function addEngine(
  lane: Lane,
  { node, facts }: Place,
  need: EngineNeed,
  handover: Handover | undefined,
  order: Order,
): string {
  const { file, now } = need;
  return lane.add(engineAction(node, need, handover), {
    title:
      node.dns?.resolver === undefined
        ? msg`Set Consul as the DNS server for containers on ${node.host}, and restart Docker`
        : msg`Set the resolver as the DNS server for containers on ${node.host}, and restart Docker`,
    before: listed(now),
    after: listed(need),
    risk: restartRisk(node, facts),
    note: repeating('engine-restart', restartText(node, facts)),
    needsRoot: true,
    commands: [
      ...(handover === undefined
        ? []
        : [
            `write ${handover.agentFile.path}   # the agent gives up port 53`,
            `write ${resolverPaths(node.clusterId).corefile}   # the resolver takes it`,
          ]),
      editCommand(need),
      ...(file === 'daemon-json' ? ['dockerd --validate --config-file …   # if the engine supports it'] : []),
      ...restartCommands('on failure, restore the file and restart the engine'),
    ],
    undo: msg`destroy restores the previous settings`,
    ...order,
  });
}

type Place = Pick<NodeWork, 'node' | 'facts'>;

/** Returns our containers that are gone after the host's steps so far. */
export function removedOn({ builder, node }: Lane, { containers }: ReachableFacts): string[] {
  const actions = builder.stepsOn(node.host).map(({ action }) => action);
  const agent = node.container.name;
  const hasAgent =
    containers.some(({ name }) => name === agent) ||
    actions.some(({ kind }) => kind === 'container-run' || kind === 'container-replace');
  const removed = actions.flatMap((action) => {
    if (action.kind === 'registrar-remove') return registrarName(node.clusterId);
    return action.kind === 'container-remove' && action.successor === undefined ? action.name : [];
  });
  return hasAgent ? removed : [...removed, agent];
}

/** Adds the step that removes our resolvers from the engine. */
export function addEngineUndo(lane: Lane, { node, facts }: Place, ours: OurSettings, order: Order): string {
  return lane.add(undoAction(node, ours), {
    title: msg`Restore Docker’s DNS settings on ${node.host}, and restart it`,
    before: listed(ours),
    after: msg`the original settings, with later changes by others; containers no longer resolve service names`,
    risk: restartRisk(node, facts, removedOn(lane, facts)),
    note: repeating('engine-restart', restartText(node, facts, removedOn(lane, facts))),
    needsRoot: true,
    commands: [undoCommand(ours), ...restartCommands()],
    ...order,
  });
}
