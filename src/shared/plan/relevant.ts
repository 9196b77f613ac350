import { digestOf } from '../digest.js';
import type { DnsFacts } from './capability-data/dns.js';
import type { Facts, HostFacts } from './facts.js';
import { busyWith } from './host/engine-restart.js';
import { restartDueOf } from './security/restart-due.js';

/** Omits the messages that explain why an engine's file cannot be changed: its state and digest identify the problem. */
const relevantDns = (
  { daemonJson, dockerOpts, resolver, surroundings: _surroundings, ...dns }: DnsFacts,
  isSpared: boolean,
): unknown => ({
  ...dns,
  daemonJson: { ...daemonJson, problem: undefined },
  dockerOpts: dockerOpts && { ...dockerOpts, problem: undefined },
  // The registry's response may vary.
  ...(resolver && { resolver: { ...resolver, pullProblem: undefined, ...(isSpared && { users: [] }) } }),
  // Containers may come and go where Docker is not restarted.
  ...(isSpared && { running: [], subnets: [] }),
});

/** Returns the facts of a host that a plan depends on: not latency, clock, free disk space or transient listeners. */
function relevant(facts: HostFacts): unknown {
  if (!facts.reachable) return { reachable: false };
  const { updated: _updated, ...state } = facts.workdir.state ?? { updated: '' };
  const due = restartDueOf(facts);
  const { offForS: _off, hasRaftData: _hasData, ...volume } = facts.volume ?? {};
  // The registry's response may time out or vary; its consequences are already issues of the plan.
  const { pullable: _pullable, schema1: _schema1, pullProblem: _problem, ...image } = facts.image ?? {};
  // It only leads to a note, and saved plans of releases lack it.
  const { atReload: _atReload, private: privatePorts, labeled, ...containerApi } = facts.containerApi ?? {};
  return {
    user: facts.user,
    root: facts.root,
    docker: facts.docker === undefined ? null : { kind: facts.docker.kind, version: facts.docker.version },
    image: facts.image === undefined ? null : image,
    containers: facts.containers
      // A container in a restart loop is sometimes found between two starts, and sometimes not.
      .map(
        ({
          startedAt: _at,
          offForS: _offForS,
          hasRaftData: _hasRaftData,
          hasPeerList: _hasPeerList,
          nodeId: _nodeId,
          restarting: _restarting,
          log: _log,
          ...container
        }) => container,
      )
      .sort((a, b) => a.name.localeCompare(b.name)),
    volume: facts.volume === undefined ? null : volume,
    sourceTowards: facts.sourceTowards,
    // Saved plans of releases lack the lookalikes, and the steps have the rules that depend on them.
    firewall: { ...facts.firewall, lookalikes: undefined },
    dns: facts.dns === undefined ? null : relevantDns(facts.dns, busyWith(facts).length > 0),
    ...(facts.containerApi === undefined ? {} : { containerApi }),
    // Containers and sockets come and go, and another computer may apply the plan.
    ...(privatePorts && {
      privatePorts: {
        ...privatePorts,
        published: undefined,
        listenersUnread: undefined,
        masquerades: undefined,
        tunnels: undefined,
        loginFrom: undefined,
      },
    }),
    ...(labeled && { labeledPorts: { installed: labeled.installed, isSet: labeled.isSet } }),
    workdir: {
      exists: facts.workdir.exists,
      files: facts.workdir.files,
      state,
      proven: facts.workdir.proven ?? null,
      ...(due === undefined ? {} : { restartDue: due }),
    },
  };
}

/** Returns the digest of the plan-relevant facts: equal facts give an equal plan. */
export function factsDigest(facts: Facts): string {
  return digestOf(Object.fromEntries(Object.entries(facts).map(([host, value]) => [host, relevant(value)])));
}
