/** Compares the DNS settings of a host's Docker Engine with the document. Pure. */

import type { DesiredDns } from '../../../desired/types.js';
import type {
  DnsFacts,
  DnsHostState,
  DnsNeed,
  EngineFileFacts,
  EngineNeed,
} from '../../../plan/capability-data/dns.js';
import type { ReachableFacts } from '../../../plan/facts.js';
import { busyWith, restartObstacle } from '../../../plan/host/engine-restart.js';
import type { EngineDns, EngineFile } from '../../../shell/engine-file.js';
import { DOCKER_OPTS_PATH, holdsAny } from '../../../shell/engine-file.js';

const same = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((entry, index) => entry === b[index]);

/**
 * Returns which file sets this engine's resolvers.
 *
 * Docker would not start with the same setting in both daemon.json and DOCKER_OPTS, so Raftyard refuses that.
 */
export function engineFile(facts: DnsFacts, recorded: DnsHostState | undefined): EngineFile {
  if (recorded?.engine !== undefined) return recorded.engine.file;
  const { dockerOpts: opts, daemonJson } = facts;
  if (opts === undefined) return 'daemon-json';
  const hasOptions = opts.dns.length + opts.search.length > 0;
  return hasOptions || opts.state === 'bad' || (opts.used && daemonJson.state === 'absent')
    ? 'docker-opts'
    : 'daemon-json';
}

/** Returns the current state of the engine's file; an absent one if it was not inspected. */
export const factsOf = (facts: DnsFacts, file: EngineFile): EngineFileFacts =>
  file === 'daemon-json'
    ? facts.daemonJson
    : (facts.dockerOpts ?? {
        path: DOCKER_OPTS_PATH,
        state: 'absent',
        used: false,
        mode: 0o644,
        dns: [],
        search: [],
      });

/** Returns the entries that Raftyard did not add. */
export function others(facts: DnsFacts, recorded: DnsHostState | undefined): EngineDns {
  const { dns, search } = factsOf(facts, engineFile(facts, recorded));
  const ours = recorded?.engine;
  return {
    dns: dns.filter((entry) => ours?.dns.includes(entry) !== true),
    search: search.filter((entry) => ours?.search.includes(entry) !== true),
  };
}

/** Returns whether Docker's settings name the bridge's address as a DNS server. */
const namesBridge = ({ bridge, daemonJson, dockerOpts }: DnsFacts): boolean =>
  [daemonJson, dockerOpts].some((file) => file?.dns.includes(bridge?.address ?? ''));

/** Returns whether the running engine gives the bridge's address to new containers, or may do so. */
export const isDefault = (dns: DnsFacts): boolean =>
  namesBridge(dns) || dns.pending || dns.surroundings?.engineOutdated === true;

/** The script's mark counts until the host state records DNS, and not beyond the life of the agent. */
export const optedInByExport = ({ dns, workdir, containers }: ReachableFacts): boolean =>
  dns?.surroundings?.exportOptedIn === true && workdir.state?.dns === undefined && containers.length > 0;

/** A record without servers of ours is that of a file which named the bridge already. */
const wasDefault = ({ dns, workdir }: ReachableFacts): boolean =>
  dns?.surroundings?.wasMadeDefault === true || workdir.state?.dns?.engine?.dns.length === 0;

/** Returns whether the running engine is known not to give containers the bridge's address, although it should. */
export const lacksDefault = ({ bridge, surroundings }: DnsFacts): boolean =>
  bridge !== undefined && surroundings?.engineServers?.includes(bridge.address) === false;

/**
 * Returns whether a host's containers have to name the bridge's address themselves.
 *
 * On a busy host, writing Docker's settings without a restart would change every container's DNS at some later reboot. The host state
 * records that they were left alone, so that a plan does not depend on which containers happen to run.
 */
export function optsIn(wanted: DesiredDns | undefined, facts: ReachableFacts): boolean {
  if (wanted?.at !== 'bridge' || facts.dns === undefined) return false;
  if (!wanted.containers) return true;
  // A lost setting is no choice.
  if (wasDefault(facts)) return false;
  const wasBusy =
    wanted.sparesBusyHost === true && (facts.workdir.state?.dns?.optIn === true || optedInByExport(facts));
  return !isDefault(facts.dns) && (wasBusy || busyWith(facts).length > 0);
}

interface EngineChange {
  readonly need?: EngineNeed;
  readonly record?: NonNullable<DnsHostState['engine']>;
  readonly search: readonly string[];
}

/**
 * Returns the engine's desired DNS lists. A resolver is the only name server, because musl asks all of them at once and takes the first
 * answer. Without one, Consul comes first, then the entries that Raftyard did not add, then the rest.
 * @param mustRestart the engine restarts even if its lists are right
 */
export function engineChange(
  wanted: DesiredDns,
  facts: ReachableFacts,
  dns: DnsFacts,
  upstream: readonly string[],
  mustRestart: boolean,
): EngineChange {
  const recorded = facts.workdir.state?.dns;
  const { bridge } = dns;
  if (!wanted.containers || optsIn(wanted, facts) || bridge === undefined) return { search: [] };
  const file = engineFile(dns, recorded);
  const now = factsOf(dns, file);
  if (now.state === 'bad') return { search: [] };
  const base = others(dns, recorded);
  const hasList = recorded?.engine !== undefined && (now.search.length > 0 || wanted.search.length === 0);
  const earlier = hasList ? recorded.search : dns.search;
  const followsHost = wanted.resolver?.asksStub === true && wanted.search.length === 0;
  // Our list replaces the host's own search domains, which its containers have inherited until now.
  const inherited = base.search.length > 0 || followsHost ? [] : earlier;
  const rest = wanted.resolver === undefined ? [...base.dns, ...upstream] : [];
  const lists = {
    dns: [...new Set([bridge.address, ...rest])],
    search: [...new Set([...base.search, ...inherited, ...wanted.search])],
  };
  const removed = base.dns.filter((entry) => !lists.dns.includes(entry));
  const allRemoved = [...new Set([...(recorded?.engine?.displaced ?? []), ...removed])];
  const displaced = allRemoved.length === 0 ? {} : { displaced: allRemoved };
  const ours = {
    ...displaced,
    dns: lists.dns.filter((entry) => !base.dns.includes(entry)),
    search: lists.search.filter((entry) => !base.search.includes(entry)),
  };
  const wasReplaced =
    dns.surroundings?.wasMadeDefault === true && now.state === 'good' && !now.dns.includes(bridge.address);
  const existed = wasReplaced || (recorded?.engine?.existed ?? now.state !== 'absent');
  const isDue = mustRestart || ((dns.pending || lacksDefault(dns)) && busyWith(facts).length === 0);
  const good = same(now.dns, lists.dns) && same(now.search, lists.search) && !isDue;
  return {
    search: inherited,
    record: { file, path: now.path, existed, ...ours },
    ...(good
      ? {}
      : {
          need: {
            file,
            now,
            ...lists,
            ours: {
              ...displaced,
              dns: [...new Set([...ours.dns, ...(recorded?.engine?.dns ?? [])])],
              search: [...new Set([...ours.search, ...(recorded?.engine?.search ?? [])])],
            },
          },
        }),
  };
}

/** Returns how our settings leave the engine: with a restart, from its file alone, or later. */
export function engineUndoOf(
  facts: ReachableFacts,
  ours: DnsHostState['engine'],
): Pick<DnsNeed, 'engineUndo' | 'withoutRestart' | 'undoDeferred'> {
  if (ours === undefined) return {};
  if (facts.dns === undefined) return { engineUndo: ours };
  const now = factsOf(facts.dns, ours.file);
  const isInFile = now.state === 'bad' || holdsAny(now, ours);
  const fileOnly = { engineUndo: ours, withoutRestart: true } as const;
  if (!isInFile && !facts.dns.pending && !facts.dns.surroundings?.engineOutdated) return fileOnly;
  if (busyWith(facts).length > 0) return { ...(isInFile && fileOnly), undoDeferred: true };
  return restartObstacle(facts) === undefined ? { engineUndo: ours } : { undoDeferred: true };
}
