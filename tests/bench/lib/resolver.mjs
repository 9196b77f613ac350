/** Measures what the resolver adds to a lookup, and the lookups that a rolling update fails with and without it. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { heading, Stop } from '../../../scripts/lib/run.mjs';
import { systemPackages } from '../../../scripts/lib/setup.mjs';
import { LOOKUP_COMPILERS } from '../../../scripts/lib/test-parts.mjs';
import {
  buildLookupArchive,
  failedLookups,
  IMPORT_LOOKUP_IMAGE,
  lookupCommand,
  parseLookups,
  watcher,
} from '../../lookups/programs.mjs';
import { STOP_OUTSIDE, startOutside } from '../../lookups/upstream.mjs';
import { raftyard } from './methods.mjs';
import { RESTART_ENGINE, waitFor, webServer } from './registering.mjs';
import { p95 } from './registrar.mjs';
import { atMost, median, section, within } from './report.mjs';

const LOOKUPS_PER_ROUND = 400;
const WATCHED_LIBRARIES = ['glibc', 'musl'];
const WEB = 'web.service.consul';
const SERVICE = { name: 'web', port: 80, checks: [{ http: 'http://127.0.0.1/passwd', interval: '5s' }] };
/** The indexes of the client's host, and of the hosts that run the service. */
const CLIENT = 3;
const WEB_HOSTS = [1, CLIENT];
const RESOLVER = '$(docker ps -q --filter label=raftyard.resolver)';

/** The trailing dot keeps the search domain out of the comparison. */
const PATHS = [
  { title: 'the agent directly', query: `${WEB}.@127.0.0.1:8600` },
  { title: '**the resolver**', query: `${WEB}.@172.17.0.1:53` },
  { title: 'the resolver, for the short name `web`', query: 'web.@172.17.0.1:53' },
];

const on = (hosts, nth, command, input) =>
  hosts.ssh(hosts.list[nth], `set -e; ${command}`, { shared: true, input });
const onAll = (hosts, command, input) =>
  Promise.all(hosts.list.map((_, nth) => on(hosts, nth, command, input)));

/** Empties the hosts, and starts the service and the upstream name server on them. */
async function prepareHosts(hosts) {
  await systemPackages(LOOKUP_COMPILERS, 'The lookup programs');
  const archive = readFileSync(await buildLookupArchive(hosts.folder));
  await hosts.bare();
  // Stopping firewalld removed the engine's rules, which containers need to reach other hosts.
  await onAll(hosts, `${RESTART_ENGINE}; ${IMPORT_LOOKUP_IMAGE}`, archive);
  await on(hosts, 0, startOutside(hosts.list[0].address));
  for (const nth of WEB_HOSTS)
    await on(hosts, nth, `docker run -d --init --restart always --network host ${webServer(hosts)} -h /etc`);
}

/** Waits until a container on every host finds both instances. */
const untilServed = (hosts) =>
  waitFor('both instances resolve on every host', 120_000, async () =>
    (await onAll(hosts, lookupCommand('glibc', [WEB]))).every(
      (output) => parseLookups(output)[0].answers.length === WEB_HOSTS.length,
    ),
  );

/** Runs `update` under lookups from every host, and returns them for each library. */
async function lookupsDuring(hosts, update) {
  const watchers = WATCHED_LIBRARIES.map((library) => watcher(library, [WEB]));
  await untilServed(hosts);
  await onAll(hosts, watchers.map(({ start }) => start).join('; '));
  await update();
  const lookups = [];
  for (const { read, remove } of watchers) {
    lookups.push((await onAll(hosts, read)).flatMap(parseLookups));
    await onAll(hosts, remove);
  }
  return lookups;
}

/** Times lookups on the client's host. One program takes the paths in turn, so that a change in load affects all of them. */
async function measureLatency(hosts, rounds) {
  await untilServed(hosts);
  const settings = { rounds: rounds * LOOKUPS_PER_ROUND, options: '--network host' };
  const queries = PATHS.map(({ query }) => query);
  const lookups = parseLookups(await on(hosts, CLIENT, lookupCommand('go', queries, settings)));
  const [failed] = failedLookups(lookups);
  if (failed !== undefined) throw new Stop(`A lookup of ${failed.name} failed: ${failed.outcome}.`);
  return PATHS.map(({ title, query }) => ({
    title,
    times: lookups.filter(({ name }) => name === query).map(({ ms }) => ms),
  }));
}

async function resolverFacts(hosts) {
  const status = await on(
    hosts,
    CLIENT,
    `cat /proc/$(docker inspect -f '{{.State.Pid}}' ${RESOLVER})/status`,
  );
  const version = await on(hosts, CLIENT, `docker exec ${RESOLVER} /coredns -version`);
  return {
    mb: (Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1]) * 1024) / 1e6,
    version: /CoreDNS-(\S+)/.exec(version)?.[1],
  };
}

function report({ paths, without, withResolver, updates, resolver, consul, loads }) {
  const [direct, full] = paths;
  const failures = failedLookups(withResolver.flat()).length;
  const verdicts = [
    atMost('a lookup through the resolver ÷ asking the agent, p95', p95(full.times), p95(direct.times), 2),
    within('failed during rolling updates', failures, 0, 'lookups'),
  ];
  const timeRow = ({ title, times }) =>
    `| ${title} | ${median(times).toFixed(2)} | ${p95(times).toFixed(2)} |`;
  const failureRow = (title, byLibrary) =>
    `| ${title} | ${byLibrary.map((lookups) => `${failedLookups(lookups).length} of ${lookups.length}`).join(' | ')} |`;
  const body = `The *resolver* is a CoreDNS container that Raftyard can run on each host to answer the DNS queries of that host's containers. This benchmark uses
CoreDNS ${resolver.version}, and a Consul ${consul} cluster of three servers and one client without security. One of the hosts also runs the upstream name server,
which gets the queries for names outside Consul. A service named \`web\` has healthy instances on two hosts.

On a host that runs a Consul client, a Go program looks up the A and AAAA records of a service named \`web\`. The program alternates between three kinds
of lookup, and makes each ${direct.times.length} times. It asks the Consul agent directly, asks Raftyard's DNS resolver for the service's full name, and asks the
resolver for just \`web\`. After these lookups, the resolver uses ${resolver.mb.toFixed(0)} MB of resident memory. The load average was ${loads[0].toFixed(1)} before the benchmark and ${loads[1].toFixed(1)}
after it.

| Asking | Median, ms | p95 |
|---|---|---|
${paths.map(timeRow).join('\n')}

The second table counts the lookups that fail while \`raftyard apply\` replaces the container of every agent. The benchmark runs that update ${updates === 1 ? 'once' : `${updates} times`}
without Raftyard's DNS resolver and ${updates === 1 ? 'once' : `${updates} times`} with it. Meanwhile, containers on each host's default Docker bridge look up \`${WEB}\` every
100 ms, using \`getaddrinfo\` from either glibc or musl (Alpine's C library). Without the resolver, musl's lookups often fail even when no agent is
restarting. musl queries Consul and the ordinary name server at the same time, and uses whichever answer arrives first.

| Failed lookups | ${WATCHED_LIBRARIES.join(' | ')} |
|---|---|---|
${failureRow('`dns.containers` alone', without)}
${failureRow('**with `dns.resolver`**', withResolver)}`;
  return section('resolver --consul FILE', 'Lookups through the resolver', verdicts, body);
}

export async function resolverPart(hosts, rounds, rangeTopology) {
  const [load] = loadavg();
  const updates = Math.ceil(rounds / 5);
  const document = join(hosts.folder, 'resolver.raftyard');
  const topology = parse(rangeTopology(hosts.range.name, { firewall: 'leave', clients: 1 }));
  for (const nth of WEB_HOSTS) topology.datacenters[0].nodes[nth].services = [structuredClone(SERVICE)];
  const apply = (change) => {
    writeFileSync(document, stringify(Object.assign(topology, change)));
    return raftyard(['apply', document, '--yes']);
  };
  const rollingUpdates = async (dns) => {
    await apply({ dns: { containers: true, upstream: [hosts.list[0].address], ...dns } });
    return await lookupsDuring(hosts, async () => {
      for (let update = 0; update < updates; update++)
        await apply({ agentOptions: [`-node-meta=round:${randomUUID()}`] });
    });
  };
  try {
    await prepareHosts(hosts);
    heading('Rolling updates without the resolver');
    const without = await rollingUpdates({});
    heading('Rolling updates with the resolver');
    const withResolver = await rollingUpdates({ resolver: true });
    heading('Lookup times');
    const paths = await measureLatency(hosts, rounds);
    const measured = { resolver: await resolverFacts(hosts), consul: await hosts.consulVersion() };
    const result = report({
      paths,
      without,
      withResolver,
      updates,
      ...measured,
      loads: [load, loadavg()[0]],
    });
    // Later parts need Docker's original DNS settings.
    await raftyard(['destroy', document, '--yes']);
    return result;
  } finally {
    await hosts.ssh(hosts.list[0], STOP_OUTSIDE, { shared: true });
    await hosts.bare();
  }
}
