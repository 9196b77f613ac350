/** Preflight results for users: one row per finding, with its severity and a hint. Pure. */

import { hooks } from '../../capabilities/contract/index.js';
import { groupBy } from '../../group-by.js';
import { keepCase, msg, nameList } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import { isGlobalAddress, sameAddress } from '../../values/index.js';
import { PLAN_PARTS } from '../capabilities.js';
import { desiredOn } from '../discovered.js';
import type { Facts } from '../facts.js';
import { existingContainer } from '../host/compare.js';
import { hasUnusableDocker } from '../host/containers.js';
import {
  ADOPT_CONTAINER,
  changeableWorkdir,
  fileAsWorkdir,
  noRoot,
  otherClusterHint,
} from '../host/issues.js';
import { workdirObstacles } from '../host/obstacles.js';
import { portsTaken } from '../host/ports.js';
import { docker, image } from './docker.js';
import { firewall } from './firewall.js';
import { addProblem, failedLogin, type HostCheck, type Subject } from './types.js';
import { clockOf, diskOf } from './vitals.js';

export type { CheckName, CheckSeverity, HostCheck } from './types.js';

function system({ facts, add }: Subject): void {
  const { os } = facts;
  add('reachable', 'ok', msg`${os.pretty} (${os.architecture}) as ${facts.user}, ${facts.latencyMs} ms`);
  const init = facts.systemd ? 'systemd' : msg`no systemd`;
  if (facts.selinux === 'enforcing') {
    add('system', 'note', msg`${init}, SELinux enforcing: mounts are relabeled for containers (:Z)`);
  } else {
    const selinux = facts.selinux === 'permissive' ? msg`permissive` : msg`disabled`;
    add('system', facts.systemd ? 'ok' : 'note', msg`${init}, SELinux ${selinux}`);
  }
  const { shown, problem, hint } = clockOf(facts);
  if (problem === undefined) add('clock', 'ok', msg`Clock within ${shown} of this computer's`);
  else add('clock', 'warning', problem, hint);
}

function root({ facts, node, add }: Subject): void {
  if (facts.root === 'none') {
    const { message, hint } = noRoot(facts);
    add('root', node === undefined ? 'note' : 'blocker', message, hint);
  } else {
    const how = {
      root: msg`logged in as root`,
      sudo: keepCase(msg`sudo without password`),
      'sudo-password': keepCase(msg`sudo with password`),
    };
    add('root', 'ok', how[facts.root]);
  }
}

function ports({ facts, desired, add }: Subject): void {
  // Without the list of containers, the ports of the node's own agent would look taken.
  if (desired === undefined || hasUnusableDocker(facts)) return;
  const agent = existingContainer(desired, facts);
  const taken = new Map<string, Set<string>>();
  for (const { port, protocol, process = '' } of portsTaken(desired, facts, agent))
    taken.set(process, (taken.get(process) ?? new Set()).add(`${port}/${protocol}`));
  for (const [process, list] of taken) {
    const who = process === '' ? msg`another program` : process;
    add(
      'ports',
      'blocker',
      list.size === 1 ? msg`${[...list]} is in use by ${who}` : msg`${[...list]} are in use by ${who}`,
      msg`Stop it, adopt it if it is a Consul container, or choose another host.`,
    );
  }
  if (taken.size === 0)
    add(
      'ports',
      'ok',
      agent?.running === true
        ? msg`Consul's ports are used by this cluster's container`
        : msg`Consul's ports are free`,
    );
}

function addresses({ facts, topology, advertise, add }: Subject): void {
  const all = facts.addresses.filter((entry) => !/^(docker|br-|veth|cni|virbr|podman)/.test(entry.interface));
  const known = facts.addresses.some((entry) => sameAddress(entry.address, advertise));
  const host = topology.hosts.find((entry) => entry.name === facts.host);
  const reserved = all.filter((entry) => entry.private);
  const isMissing = !known && facts.addresses.length > 0;
  if (isMissing && facts.containerApi?.local?.wanted !== undefined) {
    add('address', 'note', msg`Advertises ${advertise}, which is on none of its interfaces, as behind NAT`);
  } else if (isMissing) {
    add(
      'address',
      'warning',
      msg`The advertise address ${advertise} is not on any interface of the host (NAT?)`,
      msg`Correct \`advertise\`, unless the other hosts reach this host at that address.`,
    );
  } else if (reserved.length > 1 && host?.advertise === host?.address) {
    add(
      'address',
      'warning',
      msg`The host has several private addresses (${reserved.map((entry) => msg`${entry.address} on ${entry.interface}`)}) and advertises ${advertise}`,
      msg`Set \`advertise\` if the cluster should use another one.`,
    );
  } else if (
    host?.advertise === host?.address &&
    isGlobalAddress(advertise) &&
    reserved[0] !== undefined &&
    topology.hosts.length > 1
  ) {
    add(
      'address',
      'warning',
      msg`The host advertises its public address ${advertise}, although it also has ${reserved[0].address} on ${reserved[0].interface}`,
      msg`The traffic between services crosses the public network unencrypted. To test whether the hosts reach each other at private addresses, run \`raftyard init --private-network\` with them.`,
    );
  } else {
    add('address', 'ok', msg`Advertises ${advertise}`);
  }
  for (const [source, routes] of groupBy(Object.entries(facts.sourceTowards), ([, from]) => from)) {
    if (sameAddress(source, advertise) || source.startsWith('127.')) continue;
    add(
      'source',
      'note',
      msg`Connects to ${nameList(routes.map(([peer]) => peer))} from ${source}, not from ${advertise}: firewall rules allow both`,
    );
  }
}

function storage({ facts, topology, add }: Subject): void {
  const { gib, problem, hint } = diskOf(facts);
  if (problem === undefined) add('disk', 'ok', msg`${gib} GiB free`);
  else add('disk', 'warning', problem, hint);
  const { state, exists, files, notADirectory, changeable } = facts.workdir;
  const obstacles = workdirObstacles(topology.workdir, facts);
  if (notADirectory === true) {
    const { message, hint } = fileAsWorkdir(topology.workdir);
    add('workdir', 'blocker', message, hint);
  } else if (changeable !== undefined) {
    const { message, hint } = changeableWorkdir(topology.workdir, changeable);
    add('workdir', 'blocker', message, hint);
  } else if (obstacles.length > 0) {
    for (const { message, hint } of obstacles) add('workdir', 'blocker', message, hint);
  } else if (state !== undefined && state.clusterId !== topology.id) {
    add(
      'workdir',
      'blocker',
      msg`${topology.workdir} belongs to the Raftyard cluster ${state.clusterName}`,
      otherClusterHint(facts),
    );
  } else if (state !== undefined) {
    add('workdir', 'ok', msg`${topology.workdir} has belonged to this cluster since ${state.since}`);
  } else if (
    files.length > 0 &&
    (facts.containerApi?.private?.installed ?? facts.containerApi?.labeled?.installed) === undefined
  ) {
    add(
      'workdir',
      'warning',
      msg`Not created by Raftyard: ${files.map((file) => file.path)}`,
      msg`Move it elsewhere, or choose another working directory.`,
    );
  } else {
    add('workdir', 'ok', exists ? msg`${topology.workdir} exists` : msg`${topology.workdir} will be created`);
  }
}

function containers({ facts, topology, node, adopted, add }: Subject): void {
  for (const container of facts.containers) {
    const ours = container.labels['raftyard.cluster'] === topology.id;
    const state = container.running ? msg`running` : msg`stopped`;
    if (ours) {
      add(
        'container',
        container.restarting ? 'warning' : 'ok',
        container.restarting
          ? msg`${container.name} belongs to this cluster and keeps restarting`
          : msg`${container.name} belongs to this cluster and is ${state}`,
      );
    } else if (container.name === node?.container && adopted) {
      add('container', 'ok', msg`${container.name} was adopted and is ${state}`);
    } else if (container.name === node?.container) {
      add(
        'container',
        'blocker',
        msg`A container named ${container.name} (${container.image}, ${state}) already exists and does not belong to this cluster`,
        ADOPT_CONTAINER,
      );
    } else {
      add(
        'container',
        'note',
        msg`Another Consul container: ${container.name} (${container.image}, ${state})`,
      );
    }
  }
  if (facts.agentProblem !== undefined) addProblem(add, 'container', facts.agentProblem);
  const { volume } = facts;
  if (volume !== undefined && volume.labels['raftyard.cluster'] !== topology.id && !adopted) {
    add(
      'volume',
      'blocker',
      msg`A volume named ${volume.name} does not belong to this cluster`,
      facts.containers.some(
        ({ name, labels }) => name === node?.container && labels['raftyard.cluster'] !== topology.id,
      )
        ? ADOPT_CONTAINER
        : msg`Rename or remove it yourself.`,
    );
  } else if (volume !== undefined) {
    add('volume', 'note', msg`The data volume ${volume.name} exists: its data is kept`);
  }
}

/**
 * Returns the preflight findings of all hosts, in the document's order.
 *
 * `blocker` prevents apply from changing this host; `warning` should be reviewed; `note` is information.
 * @param options those of the plan that the findings are shown with
 */
export function checkHosts(
  topology: Topology,
  facts: Facts,
  {
    adopt = false,
    archive = false,
  }: { readonly adopt?: boolean | undefined; readonly archive?: boolean | undefined } = {},
): HostCheck[] {
  const rows: HostCheck[] = [];
  const nodes = groupBy(
    topology.datacenters.flatMap((datacenter) => datacenter.nodes),
    ({ host }) => host,
  );
  const desired = groupBy(desiredOn(topology, facts), ({ host }) => host);
  for (const host of topology.hosts) {
    const found = facts[host.name];
    const add: Subject['add'] = (check, severity, message, hint) =>
      rows.push({ host: host.name, check, severity, message, ...(hint === undefined ? {} : { hint }) });
    if (found === undefined) continue;
    if (!found.reachable) {
      if (found.skipped !== true) rows.push(failedLogin(host.name, found.error));
      continue;
    }
    const node = nodes.get(host.name)?.[0];
    const { state } = found.workdir;
    const subject: Subject = {
      topology,
      facts: found,
      node,
      advertise: host.advertise,
      desired: desired.get(host.name)?.[0],
      adopted: adopt || (state?.adopted === true && state.clusterId === topology.id),
      archive,
      add,
    };
    system(subject);
    root(subject);
    if (node === undefined || host.unmanaged !== undefined) continue;
    docker(subject);
    image(subject);
    ports(subject);
    firewall(subject);
    for (const check of hooks(PLAN_PARTS, 'hostChecks')) check(subject);
    addresses(subject);
    storage(subject);
    containers(subject);
  }
  return rows;
}
