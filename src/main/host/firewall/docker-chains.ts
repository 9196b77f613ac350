/**
 * Preserves Docker's own iptables chains when firewalld stops or starts.
 *
 * Stopping firewalld flushes all of iptables (moby #28476). dockerd restores its rules when firewalld starts or reloads, notified over
 * D-Bus, but not when it stops: containers then have no outside network, and `docker run -p` fails. Restarting the engine repairs this, but
 * interrupts every container. So Docker's rules are saved before and restored after, which affects
 * no container.
 */

import type { Abortable } from 'node:events';
import { z } from 'zod';
import { RaftyardError } from '../../../shared/errors.js';
import { withRestartWarning } from '../../../shared/text/docker-restart.js';
import { joinReasons, msg } from '../../../shared/text/index.js';
import { jsonAs } from '../../lib/json.js';
import { pollUntil } from '../../lib/wait.js';
import { orNull } from '../docker/errors.js';
import { usesNftables } from '../docker/firewall-backend.js';
import { type RestartOptions, restartEngine } from '../docker/restart.js';
import type { HostConnection } from '../types.js';
import { hasDockerChains, missingDockerRules, withoutDeparted } from './chains-diff.js';

/** On a tmpfs: deleted by a reboot, after which Docker recreates its rules. */
const SNAPSHOT = '/run/raftyard-docker-chains.json';
const MAX_AGE_MS = 15 * 60_000;
/** How long the rules must stay unchanged before dockerd counts as finished. */
const QUIET_MS = { whole: 3_000, broken: 6_000 };

export const RESTART_BY_HAND = withRestartWarning(
  msg`To restore Docker’s firewall rules, run \`systemctl restart docker\` on the host when its containers can be interrupted.`,
);

const snapshotSchema = z.object({
  takenAt: z.number(),
  signature: z.string(),
  v4: z.string(),
  v6: z.string(),
  bridges: z.array(z.string()),
  addresses: z.array(z.string()),
});
type Snapshot = z.output<typeof snapshotSchema>;

/** Prints the iptables rules; exits with 3 if Docker does not run or does not manage them. */
const STATE_SCRIPT = `PATH=$PATH:/usr/sbin:/sbin; export PATH
pid=$(cat /var/run/docker.pid 2>/dev/null) && [ -d "/proc/$pid" ] || exit 3
command -v iptables-save >/dev/null 2>&1 || exit 3
tr '\\0' '\\n' < "/proc/$pid/cmdline" | grep -Eq '^--iptables=(false|0)$' && exit 3
grep -Eq '"iptables"[[:space:]]*:[[:space:]]*false' /etc/docker/daemon.json 2>/dev/null && exit 3
case $1 in
  6) command -v ip6tables-save >/dev/null 2>&1 && ip6tables-save 2>/dev/null ;;
  *) iptables-save 2>/dev/null ;;
esac
exit 0
`;

/** Returns the output of `iptables-save`; null if Docker does not run or does not manage iptables. */
async function savedRules(
  connection: HostConnection,
  family: '4' | '6',
  options: Abortable,
): Promise<string | null> {
  const result = await connection.script(STATE_SCRIPT, [family], { root: true, ...options });
  if (result.code !== 0) return null;
  const lacksChains = family === '4' && !hasDockerChains(result.stdout);
  return lacksChains && usesNftables(await (await connection.docker()).info()) ? null : result.stdout;
}

/** Returns Docker's bridges and addresses, and a signature that changes if a bridged container is added, removed or restarted. */
async function marks(connection: HostConnection) {
  const docker = await connection.docker();
  const [containers, networks] = await Promise.all([docker.listContainers(), docker.listNetworks()]);
  const bridged = containers.filter((entry) => entry.HostConfig.NetworkMode !== 'host');
  const holders = await Promise.all(
    bridged.map(async ({ Id, NetworkSettings }) => ({
      mark: `${Id} ${(await orNull(docker.getContainer(Id).inspect()))?.State.StartedAt}`,
      addresses: Object.values(NetworkSettings.Networks).flatMap(({ IPAddress, GlobalIPv6Address }) => [
        ...(IPAddress ? [`${IPAddress}/32`] : []),
        ...(GlobalIPv6Address ? [`${GlobalIPv6Address}/128`] : []),
      ]),
    })),
  );
  const local = networks.filter((network) => network.Driver === 'bridge');
  return {
    holders,
    signature: [...holders.map(({ mark }) => mark), ...local.map((network) => network.Id)].sort().join('\n'),
    bridges: local.map(
      (network) => network.Options?.['com.docker.network.bridge.name'] ?? `br-${network.Id.slice(0, 12)}`,
    ),
    addresses: [
      ...local.flatMap((network) => (network.IPAM?.Config ?? []).map((config) => config.Subnet ?? '')),
      ...holders.flatMap(({ addresses }) => addresses),
    ].filter((address) => address !== ''),
  };
}

/** Returns whether dockerd is known to listen for the start of firewalld, which it does only if firewalld ran when it started. */
export async function followsFirewalld(connection: HostConnection, options: Abortable): Promise<boolean> {
  const { stdout } = await connection.exec(['busctl', '--no-legend', '--no-pager', 'list'], {
    root: 'if-possible',
    ...options,
  });
  return /\sdockerd\s/.test(stdout);
}

/** Saves Docker's rules on the host, unless they are already broken. */
export async function saveDockerChains(connection: HostConnection, options: Abortable = {}): Promise<void> {
  const v4 = await savedRules(connection, '4', options);
  if (v4 === null || !hasDockerChains(v4)) return;
  const v6 = await savedRules(connection, '6', options);
  const snapshot: Snapshot = {
    takenAt: Date.now(),
    v4,
    v6: v6 ?? '',
    ...(await marks(connection).then(({ bridges, addresses, signature }) => ({
      bridges: [...bridges],
      addresses: [...addresses],
      signature,
    }))),
  };
  await connection.writeFile(SNAPSHOT, JSON.stringify(snapshot), 0o600, options);
}

async function recentSnapshot(connection: HostConnection): Promise<Snapshot | null> {
  const saved = jsonAs(snapshotSchema, await connection.readFile(SNAPSHOT));
  return saved === undefined || Math.abs(Date.now() - saved.takenAt) > MAX_AGE_MS ? null : saved;
}

/** Returns the saved rules if they still match the running containers, else null. */
async function usableSnapshot(connection: HostConnection): Promise<Snapshot | null> {
  const saved = await recentSnapshot(connection);
  return saved !== null && (await marks(connection)).signature === saved.signature ? saved : null;
}

/** Returns the rules to restore, by IP version; null without usable saved rules. */
async function missing(connection: HostConnection, v4: string, options: Abortable) {
  const snapshot = await usableSnapshot(connection);
  if (snapshot === null) return null;
  const v6 = (await savedRules(connection, '6', options)) ?? '';
  return {
    v4: missingDockerRules(snapshot.v4, v4, snapshot),
    v6: missingDockerRules(snapshot.v6, v6, snapshot),
  };
}

/**
 * Returns whether Docker's chains were flushed: the chains that Docker always creates are absent or unused, or rules saved before a change
 * of the firewall are missing. false if Docker does not run or does not manage iptables.
 */
export async function dockerChainsBroken(
  connection: HostConnection,
  options: Abortable = {},
): Promise<boolean> {
  const now = await savedRules(connection, '4', options);
  if (now === null) return false;
  if (!hasDockerChains(now)) return true;
  const lacks = await missing(connection, now, options);
  return lacks !== null && lacks.v4 + lacks.v6 !== '';
}

/**
 * After firewalld starts, waits up to 30 seconds until Docker's rules stop changing. dockerd is notified over D-Bus, then removes its rules
 * and adds them again one by one. It signals neither start nor end, and on a busy host it starts more than a second later, so intact rules
 * may just not have been removed yet.
 */
export async function awaitDockerChains(connection: HostConnection, options: Abortable = {}): Promise<void> {
  let last = { rules: '', since: Date.now() };
  const settled = async (): Promise<boolean> => {
    const now = await savedRules(connection, '4', options);
    if (now === null) return true;
    // Comments contain the time, brackets the counters.
    const rules = now.replace(/^#.*$|\[\d+:\d+\]/gm, '');
    if (rules !== last.rules) last = { rules, since: Date.now() };
    return Date.now() - last.since >= (hasDockerChains(now) ? QUIET_MS.whole : QUIET_MS.broken);
  };
  await pollUntil({ everyMs: 400, withinMs: 30_000, ...options }, settled, (is) => is);
}

/** Deletes the saved rules, unless a repair will need them. */
export async function forgetUnlessBroken(connection: HostConnection, options: Abortable = {}): Promise<void> {
  if (!(await dockerChainsBroken(connection, options))) await forget(connection, options);
}

async function forget(connection: HostConnection, options: Abortable): Promise<void> {
  await connection.exec(['rm', '-f', SNAPSHOT], { root: true, ...options });
}

async function restore(connection: HostConnection, command: string, input: string, options: Abortable) {
  if (input === '') return;
  const result = await connection.exec([command, '--noflush'], { root: true, stdin: input, ...options });
  if (result.code === 0) return;
  throw new RaftyardError(
    'command-failed',
    msg`${command} could not restore Docker's rules: ${result.stderr.trim().slice(0, 300)}`,
    {
      host: connection.host.name,
      hint: RESTART_BY_HAND,
    },
  );
}

/**
 * Restores the saved rules of the containers and networks that still exist, where others have started or stopped since and Docker must not
 * be restarted. It does nothing without recently saved rules.
 */
export async function restoreRemainingChains(connection: HostConnection): Promise<void> {
  const saved = await recentSnapshot(connection);
  if (saved === null) return;
  const now = await marks(connection);
  // A container that has just started may have the address of one that has stopped.
  const taken = now.holders.flatMap(({ mark, addresses }) =>
    saved.signature.includes(mark) ? [] : addresses,
  );
  const remaining = { ...now, addresses: now.addresses.filter((address) => !taken.includes(address)) };
  for (const [family, command] of [
    ['4', 'iptables-restore'],
    ['6', 'ip6tables-restore'],
  ] as const) {
    const before = withoutDeparted(saved[`v${family}`], saved, remaining);
    await restore(
      connection,
      command,
      missingDockerRules(before, (await savedRules(connection, family, {})) ?? '', saved),
      {},
    );
  }
  await forget(connection, {});
}

/**
 * Restores Docker's chains: from the rules saved before the firewall changed, which affects no container; or, without those, by restarting
 * the engine and then the containers that ran.
 *
 * @param options.allowRestart false: throws `blocked` instead of restarting the engine
 * @returns how it was done; `none` if nothing was broken
 */
export async function repairDockerChains(
  connection: HostConnection,
  options: Omit<RestartOptions, 'files'> & { readonly allowRestart?: boolean } = {},
): Promise<'none' | 'restored' | 'restarted'> {
  const { allowRestart = true, client, ...signal } = options;
  const now = await savedRules(connection, '4', signal);
  if (now === null) return 'none';
  const lacks = await missing(connection, now, signal);
  if (lacks !== null && lacks.v4 + lacks.v6 !== '') {
    await restore(connection, 'iptables-restore', lacks.v4, signal);
    await restore(connection, 'ip6tables-restore', lacks.v6, signal);
  }
  const after = (await savedRules(connection, '4', signal)) ?? '';
  if (hasDockerChains(after)) {
    await forget(connection, signal);
    return lacks !== null && lacks.v4 + lacks.v6 !== '' ? 'restored' : 'none';
  }
  if (!allowRestart) {
    throw new RaftyardError(
      'blocked',
      msg`Docker's firewall chains are missing, and only a restart of Docker restores them`,
      {
        host: connection.host.name,
        hint: RESTART_BY_HAND,
      },
    );
  }
  await restartEngine(connection, { ...signal, client }).catch((error: unknown) => {
    if (!(error instanceof RaftyardError) || error.code !== 'blocked') throw error;
    // The firewall has changed by now, so no later plan repeats this repair.
    throw new RaftyardError(
      'blocked',
      joinReasons([msg`Docker's firewall chains are still missing`, error.text]),
      {
        host: connection.host.name,
        hint: RESTART_BY_HAND,
      },
    );
  });
  await forget(connection, signal);
  return 'restarted';
}
