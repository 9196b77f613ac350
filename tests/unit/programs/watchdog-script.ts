/** The resolver's watchdog as a {@link StubbedHost} runs it: with a simulated clock, and a file for its socket. */
import { watchdogFiles } from '../../../src/shared/capabilities/dns/desired/watchdog.js';
import { INNER_ADDRESS } from '../../../src/shared/capabilities/dns/document/inner-address.js';
import type { DesiredResolver } from '../../../src/shared/desired/types.js';

export const CLUSTER = '0a1b2c3d-0000-4000-8000-000000000000';

/** A file stands in for the socket: what follows the query in it is the answer. */
export const SOCKET = `/run/udp/${INNER_ADDRESS}/53`;
export const ANSWERS = { [SOCKET]: 'x'.repeat(100) };

/** Replaces two builtins. A wait advances the clock, runs the file of that second, and ends the watchdog at the last one. */
const builtins = (seconds: number): string => `tenths=0
kill() { signal "$@"; }
read() {
  [[ $* == *'-u 4'* ]] || { builtin read "$@"; return; }
  if [ "$3" = 2 ]; then tenths=$((tenths + 20)); else tenths=$((tenths + 5)); fi
  echo "$((tenths / 10)).00 0" >/proc/uptime
  [ ! -e /run/at/$((tenths / 10)) ] || . /run/at/$((tenths / 10))
  ((tenths < ${seconds * 10})) || rm "$0"
}`;

interface Options {
  readonly digest?: string | undefined;
  readonly readsVariables?: boolean | undefined;
  readonly serverApi?: string | undefined;
  /** By default, the watchdog has already sent the signal of its start. */
  readonly isStarting?: boolean | undefined;
  /** Further functions that replace builtins. */
  readonly functions?: string;
}

export function watchdogScript(
  seconds: number,
  { digest, readsVariables = false, serverApi, isStarting = false, functions = '' }: Options,
): string {
  const container = {
    name: 'resolver',
    image: 'coredns:1',
    command: ['-conf', `a 'b' $c`],
    labels: { x: '*' },
    binds: [],
  };
  const resolver = { container, image: { from: 'coredns:1', digest } } as unknown as DesiredResolver;
  const text = watchdogFiles(CLUSTER, { ...resolver, readsVariables, serverApi })[0]?.content ?? '';
  return text
    .replace("has_reloaded=''", (line) => (isStarting ? line : 'has_reloaded=1'))
    .replace('\n', () => `\n${builtins(seconds)}\n${functions}\n`)
    .replace(/\/dev\/(udp|tcp)\//g, '/run/$1/');
}
