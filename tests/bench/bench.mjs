#!/usr/bin/env node
/**
 * npm run bench [-- --rounds N] [--only PART] [--sizes N,N] [--consul FILE] [--registrator FILE] [--caddy FILE] [--traefik FILE]
 * [--haproxy FILE] [--rollout FILE] [--against CHECKOUT] [--keep]: runs the PARTS below, each figure beside its comparison, on a practice range of its own.
 * Five rounds or more write the results to docs, unless --sizes replaces the numbers of hosts of `planning` or `fleet`.
 * With --rollout, `one-host` also measures that copy of the script docker-rollout.
 * With --against, `idle-window` takes turns with the app of another checkout, which must be built.
 * Targets, ratios and breakdowns are printed to the terminal only. Exit code 1 when one is missed.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { parseArgs } from 'node:util';
import { inFormatOne } from '../../scripts/lib/format-one.mjs';
import { heading, main, root, Stop } from '../../scripts/lib/run.mjs';
import { setUp, systemPackages } from '../../scripts/lib/setup.mjs';
import { backgroundPart } from './lib/background.mjs';
import { firstCheckPart } from './lib/first-check.mjs';
import { FLEET_SIZES, fleetPart, measureFleet } from './lib/fleet.mjs';
import { Hosts } from './lib/hosts.mjs';
import { latencyPart } from './lib/latency.mjs';
import { leaderPart } from './lib/live.mjs';
import { partName } from './lib/part-names.mjs';
import { quorumPart } from './lib/quorum.mjs';
import { registrarCostPart, registrarPart } from './lib/registrar.mjs';
import { idlePercent, withResult } from './lib/report.mjs';
import { startPart } from './lib/starts.mjs';

/** Can be overridden so that two runs share a computer. */
const RANGE = process.env.RAFTYARD_BENCH_RANGE ?? 'bench';
const MINIMUM = 5;
const PROXIES = ['caddy', 'traefik', 'haproxy'];

/** Returns the file of each proxy, from its option or else from PATH. */
function proxyPrograms(values) {
  const isFile = (path) => statSync(path, { throwIfNoEntry: false })?.isFile();
  const inPath = (name) => (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, name));
  const candidates = (name) => (values[name] === undefined ? inPath(name) : [values[name]]);
  const files = Object.fromEntries(PROXIES.map((name) => [name, candidates(name).find(isFile)]));
  const missing = PROXIES.filter((name) => files[name] === undefined);
  const wanted = missing.map((name) => `${name} in PATH or --${name} FILE`);
  // Moving the leadership needs it.
  if (values.consul.length === 0) wanted.push('--consul FILE of version 1.15 or later');
  if (wanted.length > 0) throw new Stop(`The part proxies needs ${wanted.join(', and ')}.`);
  return files;
}

function options() {
  try {
    const { values } = parseArgs({
      options: {
        rounds: { type: 'string', default: String(MINIMUM) },
        keep: { type: 'boolean' },
        only: { type: 'string' },
        sizes: { type: 'string' },
        against: { type: 'string' },
        registrator: { type: 'string' },
        caddy: { type: 'string' },
        traefik: { type: 'string' },
        haproxy: { type: 'string' },
        rollout: { type: 'string' },
        consul: { type: 'string', multiple: true, default: [] },
      },
    });
    if (!/^[1-9]\d{0,2}$/.test(values.rounds)) throw new Error('--rounds is a whole number from 1');
    const only = partName(values.only);
    if (![undefined, ...Object.keys(PARTS)].includes(only))
      throw new Error(`--only is one of ${Object.keys(PARTS).join(', ')}`);
    if (
      values.registrator !== undefined &&
      !statSync(values.registrator, { throwIfNoEntry: false })?.isFile()
    )
      throw new Error('--registrator is the file of a registrator program for Linux');
    if (values.rollout !== undefined && !statSync(values.rollout, { throwIfNoEntry: false })?.isFile())
      throw new Error('--rollout is the file of the script docker-rollout');
    const sizes = values.sizes
      ?.split(',')
      .map(Number)
      .sort((a, b) => a - b);
    if (sizes !== undefined && !['planning', 'fleet'].includes(only))
      throw new Error('--sizes needs --only planning or --only fleet');
    if (sizes?.some((size) => !Number.isInteger(size) || size < 4))
      throw new Error('--sizes are whole numbers from 4');
    if (values.against !== undefined && only !== 'idle-window')
      throw new Error('--against needs --only idle-window');
    if (values.against !== undefined && !existsSync(join(values.against, 'dist', 'renderer')))
      throw new Error('--against is the folder of a checkout that has been built');
    if (only === 'proxies') proxyPrograms(values);
    return { ...values, only, sizes, rounds: Number(values.rounds), keep: values.keep === true };
  } catch (error) {
    throw new Stop(
      `${error.message}\nUsage: npm run bench [-- --rounds N] [--only PART] [--sizes N,N] [--consul FILE] [--registrator FILE] [--caddy FILE] [--traefik FILE] [--haproxy FILE] [--rollout FILE] [--against CHECKOUT] [--keep]`,
    );
  }
}

/** Both names refer to the fallback build, so that all methods run the same Consul. */
const modernImage = (hosts) =>
  hosts.range.images.filter((name) => name.startsWith('hashicorp/consul')).at(-1);

/** The image of `--consul`, if there is one. */
const givenImage = (hosts) =>
  hosts.range.images.find((name) => /^hashicorp\/consul:(?!1\.8\.7$)/.test(name)) ?? modernImage(hosts);

/** Each part returns its targets, and its section of docs/benchmarks.md or entry of docs/benchmark-results.json. */
const PARTS = {
  startup: (_hostsOf, folder, rounds) => startPart(folder, rounds),
  async deploy(hostsOf, _folder, rounds, rangeTopology) {
    const hosts = await hostsOf(3);
    const text = rangeTopology(RANGE, { firewall: 'open', image: modernImage(hosts) });
    // Imported late: it needs npm packages, which the set-up installs.
    return (await import('./lib/speed.mjs')).deployPart(hosts, text, rounds);
  },
  async 'first-deployment'(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(3);
    return (await import('./lib/first-deployment.mjs')).firstDeploymentPart(hosts, givenImage(hosts), rounds);
  },
  async redeploy(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(3);
    return (await import('./lib/redeploy.mjs')).redeployPart(hosts, givenImage(hosts), rounds);
  },
  async 'one-host'(hostsOf, _folder, rounds, _rangeTopology, given) {
    const hosts = await hostsOf(1);
    return (await import('./lib/one-host.mjs')).oneHostPart(hosts, givenImage(hosts), rounds, given);
  },
  async quorum(hostsOf, _folder, rounds, rangeTopology) {
    const hosts = await hostsOf(3);
    return quorumPart(hosts, rangeTopology(RANGE, { firewall: 'leave', image: modernImage(hosts) }), rounds);
  },
  async latency(hostsOf, _folder, rounds, rangeTopology) {
    const hosts = await hostsOf(3);
    return await latencyPart(hosts, rangeTopology(RANGE, { image: modernImage(hosts) }), rounds);
  },
  async sudo(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(3);
    return (await import('./lib/sudo.mjs')).sudoPart(hosts, givenImage(hosts), rounds);
  },
  leader: async (hostsOf, _folder, rounds, rangeTopology) =>
    leaderPart(await hostsOf(3), rangeTopology(RANGE, { firewall: 'leave' }), rounds),
  background: async (hostsOf, _folder, rounds, rangeTopology) =>
    backgroundPart(await hostsOf(3), rangeTopology(RANGE, { firewall: 'leave' }), rounds),
  resolver: async (hostsOf, _folder, rounds, rangeTopology) =>
    (await import('./lib/resolver.mjs')).resolverPart(await hostsOf(4), rounds, rangeTopology),
  async 'private-ports'(hostsOf, _folder, rounds, rangeTopology) {
    const hosts = await hostsOf(2);
    const image = modernImage(hosts);
    const text = rangeTopology(RANGE, { firewall: 'open', servers: 1, clients: 1, image });
    return (await import('./lib/private-ports.mjs')).privatePortsPart(hosts, text, image, rounds);
  },
  async idle(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(3);
    return (await import('./lib/idle.mjs')).idlePart(hosts, givenImage(hosts), rounds);
  },
  async 'idle-window'(hostsOf, _folder, rounds, _rangeTopology, { against }) {
    const hosts = await hostsOf(4);
    return (await import('./lib/idle-window.mjs')).idleWindowPart(hosts, givenImage(hosts), rounds, against);
  },
  'open-clusters': async (_hostsOf, folder, rounds) =>
    (await import('./lib/open-clusters.mjs')).openClustersPart(folder, rounds),
  async 'host-checks'(hostsOf, _folder, rounds) {
    const { hostsPart } = await import('./lib/growth.mjs');
    const hosts = await hostsOf(3);
    return await hostsPart(hosts, modernImage(hosts), rounds);
  },
  planning: async (_hostsOf, folder, rounds, _rangeTopology, { sizes }) =>
    (await import('./lib/planning.mjs')).planningPart(folder, rounds, sizes),
  async fleet(hostsOf, _folder, _rounds, rangeTopology, { sizes = FLEET_SIZES }) {
    const hosts = await hostsOf(Math.max(...sizes));
    const textOf = (clients) =>
      rangeTopology(RANGE, { firewall: 'open', image: modernImage(hosts), clients });
    return fleetPart(await measureFleet(hosts, textOf, sizes));
  },
  canvas: async (_hostsOf, folder, rounds) => (await import('./lib/nodes.mjs')).canvasPart(folder, rounds),
  'large-documents': async (_hostsOf, folder, rounds) =>
    (await import('./lib/nodes.mjs')).nodesPart(folder, rounds),
  address: async (_hostsOf, folder, rounds) =>
    (await import('./lib/address.mjs')).addressPart(folder, rounds),
  connect: async (hostsOf, _folder, rounds) => {
    const hosts = await hostsOf(1);
    return (await import('./lib/connect.mjs')).connectPart(hosts, givenImage(hosts), rounds);
  },
  names: async (_hostsOf, _folder, rounds) => (await import('./lib/names.mjs')).namesPart(rounds),
  async agreement(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(1);
    return (await import('./lib/agreement.mjs')).agreementPart(hosts, givenImage(hosts), rounds);
  },
  filter: async (_hostsOf, folder, rounds) => (await import('./lib/filter.mjs')).filterPart(folder, rounds),
  table: async (_hostsOf, folder, rounds) =>
    (await import('./lib/service-table.mjs')).tablePart(folder, rounds),
  'address-commands': async (hostsOf, _folder, rounds) => {
    const hosts = await hostsOf(1);
    return (await import('./lib/address-commands.mjs')).addressCommandsPart(hosts, givenImage(hosts), rounds);
  },
  keys: async (hostsOf, _folder, rounds, rangeTopology) =>
    (await import('./lib/keys.mjs')).keysPart(
      await hostsOf(1),
      rangeTopology(RANGE, { firewall: 'leave', servers: 1 }),
      rounds,
    ),
  async doctor(hostsOf, _folder, rounds, rangeTopology) {
    const hosts = await hostsOf(5);
    const text = rangeTopology(RANGE, { firewall: 'leave', clients: 2, image: modernImage(hosts) });
    return (await import('./lib/doctor.mjs')).doctorPart(hosts, text, rounds);
  },
  episodes: async (hostsOf, _folder, rounds) =>
    (await import('./lib/episodes.mjs')).episodesPart(await hostsOf(1), rounds),
  async load(hostsOf, _folder, rounds) {
    const hosts = await hostsOf(1);
    return (await import('./lib/load.mjs')).loadPart(hosts, givenImage(hosts), rounds);
  },
  'last-answers': async (_hostsOf, folder, rounds, _rangeTopology, { consul }) =>
    (await import('./lib/last-answers.mjs')).lastAnswersPart(consul[0], folder, rounds),
  async rolling(hostsOf, _folder, rounds, rangeTopology) {
    const { rollingPart } = await import('./lib/rolling.mjs');
    return rollingPart(await hostsOf(3), rangeTopology(RANGE, { firewall: 'leave' }), rounds);
  },
  async 'rolling-clients'(hostsOf, _folder, rounds, rangeTopology) {
    const { CLIENTS, rollingClientsPart } = await import('./lib/rolling.mjs');
    const hosts = await hostsOf(3 + CLIENTS);
    return rollingClientsPart(hosts, rangeTopology(RANGE, { firewall: 'leave', clients: CLIENTS }), rounds);
  },
  'registrar-cost': async (hostsOf, _folder, rounds, rangeTopology) =>
    registrarCostPart(await hostsOf(2), rounds, rangeTopology),
  registrar: async (hostsOf, _folder, rounds, rangeTopology, { registrator }) =>
    registrarPart(await hostsOf(2), rounds, rangeTopology, registrator),
  'first-check': async (hostsOf, _folder, rounds, rangeTopology, { registrator }) =>
    firstCheckPart(await hostsOf(2), rounds, rangeTopology, registrator),
  // It comes last, so that a missing program does not keep the other parts from running.
  async proxies(hostsOf, _folder, rounds, _rangeTopology, given) {
    const programs = proxyPrograms(given);
    const hosts = await hostsOf(3);
    return (await import('./lib/redeploy.mjs')).proxiesPart(hosts, givenImage(hosts), rounds, programs);
  },
};

await main(async () => {
  process.env.RAFTYARD_RANGE_STRICT = '1';
  const given = options();
  const { rounds, keep, only, consul, sizes } = given;
  heading('Set-up');
  await setUp();
  await systemPackages({ ssh: 'openssh-client', 'ansible-playbook': 'ansible-core' }, 'The bench');
  const practice = await import(join(root, 'dist', 'main', 'range', 'index.js'));
  const { rangeUp, rangeDown } = practice;
  const rangeTopology = (name, options) => inFormatOne(practice.rangeTopology(name, options));
  const folder = mkdtempSync(join(tmpdir(), 'raftyard-bench-'));
  let hosts;
  const hostsOf = async (count) => {
    hosts?.close();
    const range = await rangeUp({
      name: RANGE,
      hosts: count,
      consul,
      onProgress: ({ title }) => console.log(`${title}`),
    });
    hosts = new Hosts({ ...range, hosts: range.hosts.slice(0, count) }, mkdtempSync(join(folder, 'part-')));
    await hosts.open();
    await hosts.wipe();
    return hosts;
  };
  try {
    let missed = false;
    for (const part of only === undefined ? Object.values(PARTS) : [PARTS[only]]) {
      const idle = await idlePercent();
      // Each part has its own cluster, so that this computer's records of the previous one do not apply.
      const id = randomUUID();
      const topology = (name, settings) => rangeTopology(name, { id, ...settings });
      const result = await part(hostsOf, folder, rounds, topology, given);
      const { verdicts, text, file } = result;
      console.log(`\n${text}\nThe cores were ${idle}% idle before the run.`);
      for (const { what, ratio, target, met } of verdicts)
        console.log(`${String(ratio).padStart(6)}    ${what}: ${target}, ${met ? 'met' : 'MISSED'}`);
      missed ||= verdicts.some(({ met }) => !met);
      if (rounds >= MINIMUM && sizes === undefined) {
        const path = join(root, file);
        writeFileSync(path, withResult(readFileSync(path, 'utf8'), result));
        console.log(`\nWrote ${file}.`);
      } else console.log(`\nFewer than ${MINIMUM} rounds, or other sizes: ${file} is left as it is.`);
    }
    return missed ? 1 : 0;
  } finally {
    hosts?.close();
    rmSync(folder, { recursive: true, force: true });
    if (!keep) await rangeDown(RANGE);
  }
});
