/** Measures what the resolver adds to a lookup, and the lookups that a rolling update fails with and without it. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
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
  { title: 'the resolver, for `web` with `dns.shortNames`', query: 'web.@172.17.0.1:53' },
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

function report({ paths, without, withResolver, updates, resolver, consul }) {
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
  const body = `Three servers and a client run Consul ${consul} without security, and a service has instances on two hosts. Containers on every host look it up
every 100 ms, while \`raftyard apply\` replaces every agent ${updates === 1 ? 'once' : `${updates} times`}. Without the resolver, musl (Alpine's C library) often fails even when no agent
restarts, because it asks Consul and the ordinary name server at once and takes the first answer.

| Failed lookups | ${WATCHED_LIBRARIES.join(' | ')} |
|---|---|---|
${failureRow('`dns.containers` alone', without)}
${failureRow('**with `dns.resolver`**', withResolver)}

A Go program on the client then asks for the A and AAAA records in three ways in turn, ${direct.times.length} times each. Afterwards the resolver,
CoreDNS ${resolver.version}, uses ${resolver.mb.toFixed(0)} MB of resident memory.

| Asking | Median, ms | p95 |
|---|---|---|
${paths.map(timeRow).join('\n')}`;
  return section('resolver --consul FILE', 'Lookups through the resolver', verdicts, body);
}

export async function resolverPart(hosts, rounds, rangeTopology) {
  const updates = Math.ceil(rounds / 5);
  const document = join(hosts.folder, 'resolver.raftyard');
  const topology = parse(rangeTopology(hosts.range.name, { firewall: 'leave', clients: 1 }));
  for (const nth of WEB_HOSTS) topology.datacenters[0].nodes[nth].services = [structuredClone(SERVICE)];
  const apply = (change) => {
    writeFileSync(document, stringify(Object.assign(topology, change)));
    return raftyard(['apply', document, '--yes']);
  };
  const rollingUpdates = async (dns) => {
    await apply({
      dns: {
        containers: true,
        restartDocker: true,
        search: ['service.consul'],
        upstream: [hosts.list[0].address],
        ...dns,
      },
    });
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
    const withResolver = await rollingUpdates({ resolver: true, shortNames: true });
    heading('Lookup times');
    const paths = await measureLatency(hosts, rounds);
    const measured = { resolver: await resolverFacts(hosts), consul: await hosts.consulVersion() };
    return report({ paths, without, withResolver, updates, ...measured });
  } finally {
    await hosts.ssh(hosts.list[0], STOP_OUTSIDE, { shared: true });
    await hosts.bare();
  }
}
