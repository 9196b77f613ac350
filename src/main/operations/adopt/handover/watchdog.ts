/**
 * Has a host watch its own handover. The run renews a lease; if that ends, or the host boots, the watchdog starts an agent, and `runOn`
 * refuses the run's further scripts.
 */

import { randomUUID } from 'node:crypto';
import { LIBRARY } from '../../../../shared/shell/program.js';
import { quote } from '../../../../shared/shell/quote.js';
import { msg } from '../../../../shared/text/index.js';
import { directoryOf, runOn, type Site, WATCHED } from '../../../engine/state/adoption-record.js';
import type { HostConnection } from '../../../host/types.js';
import { pause } from '../../../lib/wait.js';
import type { Handover } from './handover.js';
import { watchdogNames, watchdogScript } from './host/watchdog-script.js';

/** `invalid`: it must not be started. `damaged`: it has lost its log, so its data must not replace the volume's either. */
type OldAgentState = 'valid' | 'invalid' | 'damaged';

const RENEW_MS = 2000;
const WAIT_SECONDS = 180;

/** Prints when a watchdog can act. A process that a unit had started would belong to that unit. Argument: the form of the old agent. */
const REACH = `reach() {
  if ! command -v flock >/dev/null || ! command -v setsid >/dev/null; then echo never
  elif [ "$1" != process ] && [ -d /run/systemd/system ] && [ -w /etc/systemd/system ]; then echo always
  else echo until-reboot; fi
}
`;

/** Returns whether a host can start an agent by itself after an interruption. */
export async function watchdogReach({
  connection,
  record,
}: Site): Promise<'always' | 'until-reboot' | 'never'> {
  const { stdout } = await connection.script(`${REACH}reach "$1"`, [record.agent.origin.form], {
    root: true,
  });
  return (['always', 'until-reboot'] as const).find((reach) => reach === stdout.trim()) ?? 'never';
}

/** Arguments: the form of the old agent, and the content of {@link WATCHED}. */
const ARM = `${LIBRARY}${REACH}touch "$lease"
write_file "$home/watchdog.sh" printf %s "$script"
write_file "$home/${WATCHED}" echo "$2"
case $(reach "$1") in
always)
  cd /etc/systemd/system
  write_file "$service" cat <<UNIT
[Unit]
Description=Keeps a Consul agent running during its adoption
ConditionPathExists=$home/${WATCHED}
After=network-online.target remote-fs.target

[Service]
ExecStart=/bin/sh $home/watchdog.sh
UNIT
  chmod 644 "$service"
  mkdir -p multi-user.target.wants
  ln -sf "$PWD/$service" multi-user.target.wants/
  flush .
  flush multi-user.target.wants
  systemctl --job-mode=ignore-dependencies restart "$service" ||
    { systemctl daemon-reload; systemctl reset-failed "$service" || true; systemctl --job-mode=ignore-dependencies restart "$service"; }
  ;;
until-reboot) setsid sh "$home/watchdog.sh" </dev/null >"$home/watchdog.log" 2>&1 9<&- & ;;
esac
`;

/** What each run last said of the old agent. */
const known = new WeakMap<Handover, OldAgentState>();

/** Starts the watchdog, or takes the host back from one that has acted. Read the stage afterwards. */
export async function armWatchdog(handover: Handover, old = known.get(handover) ?? 'invalid'): Promise<void> {
  known.set(handover, old);
  const { connection, cluster, context, node, record, run, volume } = handover;
  const script = watchdogScript(handover, context.nodes.get(node)?.container ?? '', volume);
  await runOn(
    { connection, cluster, record },
    `script=${quote(script)}\n${watchdogNames(cluster)}${ARM}`,
    [record.agent.origin.form, `${run} ${old}`],
    msg`cannot start the watchdog of the handover`,
  );
}

/** Ends early if a run renews the lease. */
const WAIT = `renewed() { stat -c %Y "$lease" 2>/dev/null || true; }
seen=$(renewed) tries=0
while [ -e "$home/${WATCHED}" ] && grep -qs "$home/watchdog[.]sh" /proc/[0-9]*/cmdline && [ "$(renewed)" = "$seen" ]; do
  [ $((tries += 1)) -le ${WAIT_SECONDS * 2} ] || break
  sleep 0.5
done
`;

/** Waits for the watchdog of an interrupted run, which may be about to change the stage. Changes nothing. */
export async function awaitWatchdog(connection: HostConnection, cluster: string): Promise<void> {
  await connection.script(`home=$1\n${watchdogNames(cluster)}${WAIT}`, [directoryOf(cluster)], {
    root: true,
    timeoutMs: WAIT_SECONDS * 2000,
  });
}

/** In the other stages, the agent that runs also starts at boot. Argument: the form of the old agent. */
const DISARM = `${REACH}if [ "$(reach "$1")" != never ] && grep -qsE '^  "stage": "(original|copied)"' "$home/record.json"; then
  rm -f "$lease"
  echo unfinished
else
  dismiss
fi
`;

/** Runs one direction of a handover. If that ends between the agents, the watchdog acts at once. */
export async function withWatchdog<T>(
  unwatched: Handover,
  old: OldAgentState,
  work: (handover: Handover) => Promise<T>,
): Promise<T> {
  const handover = { ...unwatched, run: randomUUID() };
  const { connection, cluster, record } = handover;
  const names = watchdogNames(cluster);
  const over = new AbortController();
  const renew = async (): Promise<never> => {
    for (;;) {
      await pause(RENEW_MS, over);
      await connection.script(`${names}touch -c "$lease"`, [], { root: true }).catch(() => undefined);
    }
  };
  const renewing = renew().catch(() => undefined);
  try {
    await armWatchdog(handover, old);
    return await work(handover);
  } finally {
    over.abort();
    await renewing;
    // If the host cannot be reached, the lease ends by itself.
    await runOn(handover, names + DISARM, [record.agent.origin.form], msg`cannot record the adoption`)
      .then((output) => (output === '' ? undefined : awaitWatchdog(connection, cluster)))
      .catch(() => undefined);
  }
}
