/** Steps that move a host's working directory. The state files of both directories name each other until the move is finished. */

import { OWN_LABELS } from '../../../../shared/desired/own-containers.js';
import { statePath } from '../../../../shared/desired/paths.js';
import { FOLDER_CONTENT, UNFINISHED_FILES } from '../../../../shared/desired/snapshot-folder.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { HostState } from '../../../../shared/plan/facts.js';
import { movedFiles, rulesOfBoth } from '../../../../shared/plan/host/workdir-state.js';
import { msg } from '../../../../shared/text/index.js';
import { parseState } from '../../state/state-file.js';
import type { Action, StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { createDirectories } from './files.js';

/** Snapshots may be large, and on another file system. */
const MOVE_MS = 30 * 60_000;

/** Arguments: the previous directory, the new one, and `yes` if the snapshots are Raftyard's. `put` copies one file atomically. */
const PRELUDE = `set -eu
from=$1 to=$2 snapshots=$3; shift 3
umask 077
like() (
  [ ! -d "$to/$1" ] || exit 0
  case $1 in */*) like "\${1%/*}" ;; esac
  mkdir -m "$(stat -L -c %a -- "$from/$1")" -- "$to/$1"
  chown "$(stat -L -c %u:%g -- "$from/$1")" "$to/$1"
)
put() {
  if [ ! -f "$from/$1" ] || [ "$from/$1" -ef "$to/$1" ]; then return; fi
  case $1 in */*) like "\${1%/*}" ;; esac
  cp -p -- "$from/$1" "$to/.raftyard/moving"
  mv -f -- "$to/.raftyard/moving" "$to/$1"
}
drop() { [ "$from/$1" -ef "$to/$1" ] || rm -f -- "$from/$1"; }
move_snapshots() {
  if [ "$snapshots" != yes ] || [ ! -d "$from/snapshots" ]; then return; fi
  cd -- "$from/snapshots"
  for name in ${FOLDER_CONTENT.join(' ')}; do
    [ -f "$name" ] || continue
    [ "$to/snapshots/$name" -nt "$name" ] || put "snapshots/$name"
    sync
    drop "snapshots/$name"
  done
  rm -f -- ${UNFINISHED_FILES}
  cd /
}
`;

/** Further arguments: the files. A newer file in .raftyard is kept; the registrar's status changes all the time, and is not needed. */
const COPY_WORKDIR = `${PRELUDE}for file do put "$file"; done
cd -- "$from"
# The agent also reads the configuration files that its operator has added.
for file in config/*; do [ -e "$to/$file" ] || put "$file"; done
find -H .raftyard -type f | while IFS= read -r file; do
  case $file in .raftyard/state.json | .raftyard/moving | .raftyard/registrar/state/status.json | .raftyard/registrar/state/*.new) continue ;; esac
  [ "$to/$file" -nt "$file" ] || put "$file"
done
move_snapshots
sync
`;

/** Further arguments: `yes` to remove the directory itself, then the files. The state goes last: it is how the next plan finds the rest. */
const REMOVE_WORKDIR = `${PRELUDE}directory=$1; shift
[ ! "$from/.raftyard" -ef "$to/.raftyard" ] || exit 0
[ ! -d "$to/.raftyard" ] || move_snapshots
for file do drop "$file"; done
for file in "$@" snapshots/; do
  while :; do
    case $file in */*) file=\${file%/*} ;; *) break ;; esac
    rmdir -- "$from/$file" 2>/dev/null || break
  done
done
find "$from/.raftyard/" -mindepth 1 -maxdepth 1 ! -name state.json -exec rm -rf -- {} +
rm -rf -- "$from/.raftyard/state.json" "$from/.raftyard"
[ "$directory" != yes ] || rmdir -- "$from" 2>/dev/null || true
`;

interface StateFile {
  readonly state: HostState;
  /** All keys, also the history and those of later releases. */
  readonly content: object;
}

/** Returns the state file in a directory; undefined if it has none of this cluster. */
async function stateIn(
  { connection, topology }: StepContext,
  workdir: string,
): Promise<StateFile | undefined> {
  const file = await connection.readFile(statePath(workdir));
  const state = parseState(file?.toString('base64'));
  return file === null || state?.clusterId !== topology.id
    ? undefined
    : { state, content: JSON.parse(file.toString('utf8')) };
}

async function writeStateIn(
  { connection, cutOff }: StepContext,
  workdir: string,
  content: object,
  links: Pick<HostState, 'movedFrom' | 'movedTo'>,
): Promise<void> {
  const text = JSON.stringify({ ...content, movedFrom: links.movedFrom, movedTo: links.movedTo }, null, 2);
  await connection.writeFile(statePath(workdir), `${text}\n`, 0o644, { signal: cutOff });
}

async function run(
  { connection, cutOff }: StepContext,
  script: string,
  { from, to }: Action<'workdir-copy' | 'workdir-remove'>,
  { state }: StateFile,
  more: readonly string[],
): Promise<void> {
  const args = [from, to, state.snapshots === true ? 'yes' : 'no', ...more];
  const options = { root: true, signal: cutOff, timeoutMs: MOVE_MS };
  const { code, stderr } = await connection.script(script, args, options);
  if (code !== 0)
    throw new RaftyardError(
      'command-failed',
      msg`cannot move ${from} to ${to}: ${stderr.trim().slice(0, 200)}`,
      {
        host: connection.host.name,
        hint: msg`Fix this and apply again. The plan continues from the current state.`,
      },
    );
}

/** Copies Raftyard's files to the new working directory. @throws RaftyardError command-failed, plan-outdated */
export async function copyWorkdir(action: Action<'workdir-copy'>, context: StepContext): Promise<StepResult> {
  const { from, to, files, makes } = action;
  const { connection } = context;
  const old = await stateIn(context, from);
  if (old === undefined)
    throw new RaftyardError('plan-outdated', msg`${from} no longer has the state of this cluster`, {
      host: connection.host.name,
      hint: msg`Plan again.`,
    });
  const content = {
    ...old.content,
    ...movedFiles(old.state, from, to),
    rules: rulesOfBoth(old.state, (await stateIn(context, to))?.state),
    madeWorkdir: makes,
  };
  // Both directories are recorded before any secret is copied, so that a move in either direction finds the other one.
  await writeStateIn(context, from, old.content, { movedTo: to });
  await createDirectories(connection, `${to}/.raftyard`);
  await writeStateIn(context, to, content, { movedTo: from });
  await run(context, COPY_WORKDIR, action, old, files);
  await writeStateIn(context, to, content, { movedFrom: from });
  return 'done';
}

/** Removes Raftyard's files from the previous working directory. @throws RaftyardError conflict if it is in use; command-failed */
export async function removeWorkdir(
  action: Action<'workdir-remove'>,
  context: StepContext,
): Promise<StepResult> {
  const { from, to, files, directory } = action;
  const { connection, topology } = context;
  const old = await stateIn(context, from);
  if (old === undefined) return 'skipped';
  const mounted = ['config/', '.secret/', '.raftyard/'].map((name) => `${from}/${name}`);
  const user = (await (await connection.docker()).listContainers({ all: true })).find(
    ({ Labels, Mounts }) =>
      OWN_LABELS.some((label) => Labels?.[label] === topology.id) &&
      Mounts.some(({ Destination }) => mounted.some((path) => `${Destination}/`.startsWith(path))),
  );
  if (user !== undefined)
    throw new RaftyardError(
      'conflict',
      msg`the container ${user.Names[0]?.slice(1) ?? user.Id} still uses ${from}`,
      {
        host: connection.host.name,
        hint: msg`Plan again.`,
      },
    );
  // A host that was cleaned up has no state in the new directory.
  const now = await stateIn(context, to);
  const content = now && { ...now.content, rules: rulesOfBoth(now.state, old.state) };
  if (content !== undefined) await writeStateIn(context, to, content, { movedFrom: from });
  await run(context, REMOVE_WORKDIR, action, old, [directory ? 'yes' : 'no', ...files]);
  if (content !== undefined) await writeStateIn(context, to, content, {});
  return 'done';
}
