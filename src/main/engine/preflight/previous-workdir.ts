/** Finds the directory in which a host has the cluster's files after `workdir` has changed. Read-only. */

import type { Abortable } from 'node:events';
import { combined, hooks } from '../../../shared/capabilities/contract/index.js';
import { entrypointPaths } from '../../../shared/desired/entrypoint.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import { secretDirectory } from '../../../shared/desired/paths.js';
import type { ContainerFacts, HostState, ReachableFacts } from '../../../shared/plan/facts.js';
import { movedFiles, movedPath, relativeTo, rulesOfBoth } from '../../../shared/plan/host/workdir-state.js';
import type { WorkdirMove } from '../../../shared/plan/workdir-facts.js';
import { SEARCH_PATH } from '../../../shared/shell/quote.js';
import { workingDirectory } from '../../../shared/topology/fields.js';
import type { Topology } from '../../../shared/topology/types.js';
import { defined } from '../../../shared/values/defined.js';
import type { FoundFile } from '../../capabilities/contract.js';
import type { HostConnection } from '../../host/types.js';
import { CHANGEABLE } from '../../probes/changeable-path.js';
import { MAIN_PARTS } from '../capabilities.js';
import { MAX_STATE_BYTES, parseState } from '../state/state-file.js';

/** A host cannot make preflight read more directories than this. */
const MAX_DIRECTORIES = 4;

/** Arguments: a directory, and the document's. Prints the state in the first, unless a link makes them the same. */
const READ_STATE = `[ ! "$1/.raftyard" -ef "$2/.raftyard" ] || exit 0
head -c ${MAX_STATE_BYTES} -- "$1/.raftyard/state.json" 2>/dev/null | base64 | tr -d '\\n'
`;

/** Argument: the cluster's ID. Prints the directories with its state that no other user could have planted. */
const SEARCH = `${SEARCH_PATH}
${CHANGEABLE}limit=; if timeout 1 true 2>/dev/null; then limit='timeout 10'; fi
id=$1; set --
for top in /*; do
  case $top in /bin | /boot | /dev | /etc | /lib* | /proc | /run | /sbin | /sys | /tmp) ;; /usr) set -- "$@" /usr/local ;; *) set -- "$@" "$top" ;; esac
done
$limit find "$@" -xdev -maxdepth 5 '(' -path /var/lib/docker -o -path /var/lib/containerd ')' -prune -o -path '*/.raftyard/state.json' -print 2>/dev/null |
  while IFS= read -r state; do
    if grep -qF -- "$id" "$state" && [ -z "$(changeable "$state" 2>/dev/null)" ]; then echo "\${state%/.raftyard/state.json}"; fi
  done
exit 0
`;

/** Returns the working directories that agents' containers mount, those of running ones first. */
export function mountedWorkdirs(containers: readonly Pick<ContainerFacts, 'running' | 'mounts'>[]): string[] {
  const directories = containers
    .toSorted((a, b) => Number(b.running) - Number(a.running))
    .flatMap(({ mounts }) => mounts.filter(({ type }) => type === 'bind'))
    .flatMap(({ target }) =>
      ['/config', secretDirectory('')].flatMap((end) =>
        target.endsWith(end) ? target.slice(0, -end.length) : [],
      ),
    );
  return [...new Set(directories)].filter((directory) => workingDirectory(directory) === undefined);
}

const ownContainers = ({ containers }: ReachableFacts, id: string): ContainerFacts[] =>
  containers.filter(({ labels }) => labels[CLUSTER_LABEL] === id);

const linksOf = (state: HostState | undefined): string[] =>
  [state?.movedFrom, state?.movedTo].filter((path) => path !== undefined);

/**
 * Returns the other directories with this cluster's state: those that its containers mount, and those that an unfinished move names. A
 * container in the classic style may mount none, and is then the reason for a search.
 */
async function otherWorkdirs(
  connection: HostConnection,
  { id, workdir, datacenters }: Topology,
  facts: ReachableFacts,
  signal: Abortable,
): Promise<string[]> {
  const options = { ...signal, root: 'if-possible' } as const;
  const { state } = facts.workdir;
  const own = ownContainers(facts, id);
  const mounted = mountedWorkdirs(own);
  const candidates = new Set([...mounted, ...linksOf(state)]);
  const isAdoptable = ({ name }: ContainerFacts): boolean =>
    datacenters.some(({ nodes }) =>
      nodes.some((node) => node.host === facts.host && node.container === name),
    );
  const used = own.length > 0 || facts.volume !== undefined || facts.containers.some(isAdoptable);
  if (state === undefined && mounted.length === 0 && used)
    for (const line of (await connection.script(SEARCH, [id], options)).stdout.split('\n'))
      candidates.add(line);
  const found: string[] = [];
  let read = 0;
  for (const directory of candidates) {
    if (directory === workdir || workingDirectory(directory) !== undefined) continue;
    if (++read > MAX_DIRECTORIES) break;
    const there = parseState((await connection.script(READ_STATE, [directory, workdir], options)).stdout);
    if (there?.clusterId !== id) continue;
    found.push(directory);
    for (const link of linksOf(there)) candidates.add(link);
  }
  return found;
}

/** Returns the applications that have an env file of this cluster. */
const applicationsOf = ({ applications }: ReachableFacts): string[] =>
  (applications?.files ?? []).flatMap(({ application, ours }) => (ours ? application : []));

const capabilityFiles = (id: string, directory: string, facts: ReachableFacts): FoundFile[] =>
  hooks(MAIN_PARTS, 'filesToMove', 'scheduled-snapshots').flatMap((files) => files(id, directory, facts));

/** Returns the files that Raftyard recorded or marked in a directory, relative to it. */
function ownFiles(id: string, directory: string, facts: ReachableFacts, state: HostState) {
  const below = (paths: readonly string[]): string[] => [
    ...new Set(paths.flatMap((path) => relativeTo(directory, path) ?? [])),
  ];
  const digests = new Map(facts.workdir.files.map(({ path, sha256 }) => [path, sha256]));
  return {
    files: below([
      ...state.files.map(({ path }) => path),
      ...(state.secretFiles ?? []),
      ...entrypointPaths(directory).filter((path) => digests.has(path)),
      ...capabilityFiles(id, directory, facts).flatMap(({ path, ours }) => (ours ? path : [])),
    ]),
    edited: below(
      state.files.flatMap(({ path, sha256 }) => ((digests.get(path) ?? sha256) === sha256 ? [] : path)),
    ),
  };
}

/**
 * Returns a host's facts during a move. Until the files are copied, the facts show them as if they were, so that planning sees the
 * cluster's state and secrets as on any other host.
 * @param here facts with the document's directory
 * @param there facts with the directory `from`
 */
export function duringMove(
  { id, workdir: to }: Pick<Topology, 'id' | 'workdir'>,
  here: ReachableFacts,
  there: ReachableFacts,
  [from = '', unfinished]: readonly string[],
): ReachableFacts {
  const [own, old] = [here.workdir.state, there.workdir.state];
  if (old?.clusterId !== id) return here;
  // The second case is a move that is taken back before the agent has left this directory.
  const copied =
    own !== undefined && (own.movedFrom === from || mountedWorkdirs(ownContainers(here, id))[0] === to);
  const { files, edited } = ownFiles(id, from, there, old);
  const present = new Set([...here.workdir.files, ...capabilityFiles(id, to, here)].map(({ path }) => path));
  const changeable = there.workdir.changeable ?? there.applications?.changeable;
  const move: WorkdirMove = {
    copied,
    files,
    edited,
    taken: own === undefined ? files.filter((path) => present.has(`${to}/${path}`)) : [],
    applications: applicationsOf(there),
    made: old.madeWorkdir,
    ...defined({ changeable, unfinished }),
  };
  if (copied) {
    const state = { ...own, rules: rulesOfBoth(own, old) };
    return { ...here, workdir: { ...here.workdir, state, previous: from, move } };
  }
  const arriving = there.workdir.files.flatMap((file) => {
    const relative = relativeTo(from, file.path) ?? '';
    return files.includes(relative) || relative.startsWith('.raftyard/')
      ? { ...file, path: movedPath(file.path, from, to) }
      : [];
  });
  const { movedTo: _movedTo, ...state } = old;
  const { changeable: _changeable, ...previous } = there.workdir;
  const { notADirectory, changeable: open } = here.workdir;
  return {
    ...here,
    ...combined(hooks(MAIN_PARTS, 'factsAfterMove').map((moved) => moved(here, there))),
    workdir: {
      ...previous,
      ...defined({ notADirectory, changeable: open }),
      files: [
        ...arriving,
        ...here.workdir.files.filter(({ path }) => !arriving.some((one) => one.path === path)),
      ],
      state: {
        ...state,
        ...movedFiles(old, from, to),
        rules: rulesOfBoth(old, own),
        madeWorkdir: own?.madeWorkdir ?? !here.workdir.exists,
        movedFrom: from,
      },
      previous: from,
      move,
    },
  };
}

/**
 * Adds the facts of a pending move of the working directory, if there is one.
 * @param inspect returns the host's facts for another working directory
 */
export async function withPreviousWorkdir(
  connection: HostConnection,
  topology: Topology,
  facts: ReachableFacts,
  inspect: (workdir: string) => Promise<ReachableFacts>,
  signal: Abortable,
): Promise<ReachableFacts> {
  // Another cluster's directory is a conflict, which the plan reports.
  if ((facts.workdir.state?.clusterId ?? topology.id) !== topology.id) return facts;
  const others = await otherWorkdirs(connection, topology, facts, signal);
  return others[0] === undefined ? facts : duringMove(topology, facts, await inspect(others[0]), others);
}
