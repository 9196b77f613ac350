/** Copies a server's data directory to this computer, when Consul provides no snapshot of it. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { basename, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';
import { RaftyardError } from '../../../../shared/errors.js';
import { commandLine } from '../../../../shared/shell/quote.js';
import { msg, suggest } from '../../../../shared/text/index.js';
import { writeFileAtomic, writeStreamAtomic } from '../../../store/atomic.js';
import { PRIVATE, snapshotFolder } from '../../../store/snapshots/index.js';
import { errorText } from '../../agents/servers.js';
import { type Action, type StepContext, stopIfCancelled } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { directoryOf } from './rejoin.js';

type Backup = Action<'data-backup'>;

/** A large Raft log takes a while to transfer. */
const COPY_MS = 60 * 60_000;

/**
 * Arguments: the directory, and the container to pause, if any. Prints the files' digests to stderr, and the archive in base64 to stdout.
 * The host resumes the container itself and writes to a file without a name, so a lost connection leaves neither a paused server nor a copy
 * of its secrets.
 */
const ARCHIVE = `archive() {
  set -eu
  cd -- "$1"
  file=$(mktemp /var/tmp/raftyard.XXXXXX)
  exec 3>"$file" 4<"$file"
  rm -f -- "$file"
  paused=$2
  resume() { [ -z "$paused" ] || docker unpause "$paused" >/dev/null; paused=; }
  trap resume EXIT
  trap 'exit 1' HUP INT TERM PIPE
  [ -z "$paused" ] || docker pause "$paused" >/dev/null
  tar -cf - . >&3
  digests=$(find . -type f -exec sha256sum {} +)
  resume
  printf '%s\\n' "$digests" >&2
  gzip -1 <&4 | base64
}
archive "$@" </dev/null
`;

/** Decodes base64 that arrives in pieces of any length. */
async function* decoded(text: AsyncIterable<string>): AsyncIterable<Buffer> {
  let rest = '';
  for await (const piece of text) {
    rest += piece.replace(/\s/g, '');
    const whole = rest.length - (rest.length % 4);
    yield Buffer.from(rest.slice(0, whole), 'base64');
    rest = rest.slice(whole);
  }
}

/** Returns the SHA-256 of each file in a compressed tar archive, by path. */
async function digestsIn(path: string): Promise<ReadonlyMap<string, string>> {
  const digests = new Map<string, string>();
  const reader = extract();
  reader.on('entry', ({ name }, content, next) => {
    const hash = createHash('sha256');
    content.on('data', (part) => hash.update(part as Buffer));
    content.once('error', (error) => reader.destroy(error));
    content.once('end', () => {
      digests.set(name, hash.digest('hex'));
      next();
    });
  });
  await pipeline(createReadStream(path), createGunzip(), reader);
  return digests;
}

/**
 * Checks that an archive has every file that the host listed, with the same content.
 * @param listed the output of `sha256sum` on the host
 * @throws RaftyardError io; errors of a truncated archive
 */
export async function verifyArchive(path: string, listed: string): Promise<void> {
  const found = await digestsIn(path);
  const expected = new Map(
    [...listed.matchAll(/^([0-9a-f]{64}) [ *](\.\/.+)$/gm)].map(([, digest, name = '']) => [name, digest]),
  );
  const raft = [...found.keys()].filter((name) => /^\.\/raft\/.*\.db$/.test(name));
  const wrong = [...expected.keys(), ...raft].find((name) => found.get(name) !== expected.get(name));
  if (wrong !== undefined)
    throw new RaftyardError('io', msg`${wrong} in the copy differs from the file on the host`);
}

/**
 * Returns the commands that start a copy as a single server on loopback, without ACLs, and save a snapshot of it. Without `serf`, it does
 * not contact its former peers. Source: https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage
 */
function instructions(archive: string, node: string, datacenter: string): string {
  const agent = ['consul', 'agent', '-server', '-bind', '127.0.0.1', '-data-dir', 'data'];
  return `set -e
umask 077
mkdir data
${commandLine(['tar', '-xzf', archive, '-C', 'data'])}
rm -rf data/serf data/server_metadata.json data/services data/checks
printf '[{"id":"%s","address":"127.0.0.1:8300"}]' "$(cat data/node-id)" >data/raft/peers.json
${commandLine([...agent, '-node', node, '-datacenter', datacenter])} >consul.log 2>&1 &
trap "kill $!" EXIT
for try in $(seq 60); do consul snapshot save recovered.snap && exit; sleep 1; done
exit 1
`;
}

/** Returns the ID of the container that must be paused; empty if nothing can write to the data. */
async function containerToPause({ data }: Backup, { connection }: StepContext): Promise<string> {
  if ('volume' in data) return '';
  const { State } = await (await connection.docker()).getContainer(data.container).inspect();
  return State.Running && !State.Paused ? data.container : '';
}

/** Returns whether a directory is known to be empty, like the volume of a server that never started. */
async function isEmpty(directory: string, { connection, signal }: StepContext): Promise<boolean> {
  const { code, stdout } = await connection.exec(['ls', '-A', '--', directory], { root: true, signal });
  return code === 0 && stdout === '';
}

async function download(
  action: Backup,
  context: StepContext,
  directory: string,
  path: string,
): Promise<void> {
  const { connection, signal } = context;
  const paused = await containerToPause(action, context);
  const text = new PassThrough({ encoding: 'utf8' });
  const ended = new AbortController();
  const sent = connection
    .script(ARCHIVE, [directory, paused], {
      root: true,
      signal: AbortSignal.any([signal, ended.signal]),
      timeoutMs: COPY_MS,
      onOutput: (piece, stream) => {
        if (stream === 'stdout') text.write(piece);
      },
    })
    .finally(() => text.end());
  // Its error is reported when the archive is checked.
  sent.catch(() => undefined);
  await writeStreamAtomic(path, decoded(text), PRIVATE, async (temporary) => {
    const { code, stderr } = await sent;
    if (code !== 0) throw new RaftyardError('command-failed', stderr.trim().slice(-200));
    await verifyArchive(temporary, stderr);
  }).finally(() => ended.abort());
}

/**
 * Saves and verifies a copy of a server's data directory, with a script that turns it into a snapshot. No command of Raftyard deletes it.
 * @throws RaftyardError with the reason, and how to continue without a copy; cancelled
 */
export async function backUpData(action: Backup, context: StepContext): Promise<StepResult> {
  const { connection, topology, step } = context;
  const host = connection.host.name;
  // The name comes from a label on the host.
  const name = `${action.server}-${host}`.replace(/[^\w-]/g, '_');
  const at = new Date().toISOString().replace(/\.\d+/, '').replaceAll(':', '-');
  const path = join(snapshotFolder(topology.id), 'data', `${name}-${at}.tar.gz`);
  try {
    const directory = await directoryOf(connection, action.server, action.data);
    if (await isEmpty(directory, context)) return 'skipped';
    await download(action, context, directory, path);
    await writeFileAtomic(
      `${path}.sh`,
      instructions(`./${basename(path)}`, action.server, action.datacenter),
      PRIVATE,
    );
  } catch (error) {
    stopIfCancelled(context);
    throw new RaftyardError(
      error instanceof RaftyardError ? error.code : 'io',
      msg`cannot copy the data of ${action.server}: ${errorText(error)}`,
      {
        host,
        hint: msg`Nothing was deleted. Fix this and try again, or continue without a snapshot${suggest('no-snapshot')}.`,
        cause: error,
      },
    );
  }
  context.apply.snapshots?.set(step.id, path);
  context.output(`${path}\n`);
  return 'done';
}
