/** Reads from an agent's data directory what its API does not report: how something was registered, and the heartbeats of TTL checks. */

import { imageFamily } from '../../shared/consul/index.js';
import { RaftyardError } from '../../shared/errors.js';
import type { ContainerFacts } from '../../shared/plan/facts.js';
import { msg } from '../../shared/text/index.js';
import type { Self } from '../consul/client.js';
import { runInContainer } from '../consul/exec-http.js';
import type { HostConnection } from '../host/types.js';

/** A service or check that was registered through the API. */
interface Registration {
  readonly tokenless: boolean;
  /** A service's name. */
  readonly name?: string | undefined;
  /** Only from {@link readStoredWithTokens}. It must never become a fact. */
  readonly token?: string | undefined;
  /** A check's interval or TTL. */
  readonly periodMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  /** How many failures in a row make a check critical. */
  readonly threshold?: number | undefined;
}

export interface Stored {
  /** The node ID comes from this directory, so an agent with the same ID has the same data. */
  readonly hasNodeId: boolean;
  readonly services: ReadonlyMap<string, Registration>;
  readonly checks: ReadonlyMap<string, Registration>;
  /** The last heartbeat of each TTL check; `isNew` if the running process received it. */
  readonly heartbeats: ReadonlyMap<string, { readonly ttlMs: number; readonly isNew: boolean }>;
}

const STRING = String.raw`"([^"\\]|\\.)*"`;

/** Prints the registrations in `$dir` as `FILE:"FIELD":VALUE`. Headers stay on the host. @param token a pattern for the tokens to print */
const printFields = (token: string): string =>
  `grep -roE '"(ID|CheckID|Service)":${STRING}|"Token":${token}|"(Interval|Timeout|TTL|Expires|FailuresBeforeCritical)":[0-9]+' "$dir/services" "$dir/checks"`;

/**
 * Arguments: the directory as the agent sees it, and its node ID. Goes through /proc, which serves containers and units alike. Tokens
 * stay on the host. The time of /proc/PID is never before the start of the process.
 */
const SCRIPT = `export LC_ALL=C
for file in $(grep -l agent /proc/[0-9]*/cmdline 2>/dev/null); do
  proc=$(dirname "$file")
  ls -l "$proc/fd" 2>/dev/null | grep -q /serf/local.snapshot || continue
  case $1 in /*) dir=$proc/root$1 ;; *) dir=$proc/cwd/$1 ;; esac
  [ -d "$dir/serf" ] || continue
  if [ -f "$dir/node-id" ]; then
    grep -qF -e "$2" "$dir/node-id" || continue
    echo node-id
  fi
  exec 2>/dev/null
  ${printFields('""?')}
  stat -c '%n:"Modified":%Y' "$dir"/checks/state/*
  find "$dir/checks/state" -type f -newer "$proc" | sed 's/$/:"New":1/'
  exit 0
done
exit 1
`;

const END = 'end';
/** Argument: the directory, in the agent's container. */
const WITH_TOKENS = `export LC_ALL=C; dir=$1; cd "$dir" || exit
for folder in services checks; do [ ! -e $folder ] || [ -r $folder ] || exit; done
${printFields(STRING)} 2>/dev/null
[ $? -le 2 ] && echo ${END}`;

const LINE = /^.*?\/((?:services|checks|checks\/state)\/[0-9a-f]+):"(\w+)":(.*)$/;

/** All that {@link SCRIPT} prints of a token. It takes the first place, which the key `Token` of a service's metadata would otherwise get. */
const WITHHELD = '"';

const toMs = (nanoseconds: string | number | null | undefined): number | undefined =>
  Number(nanoseconds) / 1e6 || undefined;

function parse(output: string): Stored {
  const files = new Map<string, Record<string, string | number | null>>();
  for (const line of output.split('\n')) {
    const [, file, field = '', value = ''] = LINE.exec(line) ?? [];
    // The first occurrence counts: later ones belong to nested objects.
    if (file !== undefined && value !== '0')
      files.set(file, { [field]: value === WITHHELD ? null : JSON.parse(value), ...files.get(file) });
  }
  const services = new Map<string, Registration>();
  const checks = new Map<string, Registration>();
  const heartbeats = new Map<string, { ttlMs: number; isNew: boolean }>();
  for (const [
    file,
    {
      ID,
      CheckID,
      Service,
      Token,
      Interval,
      Timeout,
      TTL,
      Expires,
      Modified,
      New,
      FailuresBeforeCritical = 1,
    },
  ] of files) {
    // The agent ignores damaged files too.
    if ((ID ?? CheckID) === undefined) continue;
    const owner = { tokenless: Token === '', token: Token?.toString() };
    if (file.startsWith('services/')) services.set(String(ID), { ...owner, name: Service?.toString() });
    else if (!file.startsWith('checks/state/'))
      checks.set(String(CheckID), {
        ...owner,
        periodMs: toMs(Interval ?? TTL),
        timeoutMs: toMs(Timeout),
        threshold: Number(FailuresBeforeCritical),
      });
    else
      heartbeats.set(String(CheckID), {
        ttlMs: Math.max(0, Number(Expires) - Number(Modified) || 0) * 1000,
        isNew: New !== undefined,
      });
  }
  return { hasNodeId: output.startsWith('node-id'), services, checks, heartbeats };
}

/** @throws RaftyardError command-failed if the directory is not found, which takes root or the agent's user */
export async function readStored(
  connection: Pick<HostConnection, 'script'>,
  { paths, tags }: Pick<Self, 'paths' | 'tags'>,
): Promise<Stored> {
  const { code, stdout, truncated } = await connection.script(SCRIPT, [paths.data, tags['id'] ?? ''], {
    root: 'if-possible',
  });
  if (code === 0 && !truncated) return parse(stdout);
  throw new RaftyardError('command-failed', msg`the agent’s data directory cannot be read`);
}

/** Returns the registrations of a running container with their tokens. @throws RaftyardError io, and Docker's errors */
export async function readStoredWithTokens(
  connection: HostConnection,
  { id, image }: Pick<ContainerFacts, 'id' | 'image'>,
  signal: AbortSignal | undefined,
): Promise<Pick<Stored, 'services' | 'checks'>> {
  const { dataDir } = imageFamily(image);
  const { stdout } = await runInContainer(connection, id, ['sh', '-c', WITH_TOKENS, 'sh', dataDir], signal);
  if (`\n${stdout}`.endsWith(`\n${END}\n`)) return parse(stdout);
  throw new RaftyardError('io', msg`cannot read ${dataDir}`);
}
