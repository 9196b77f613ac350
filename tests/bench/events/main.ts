/**
 * npm run faults -- --events all: measures what applications notice of single events.
 *
 *   --events NAME[,NAME…]  runs only the events whose names begin so; an unknown name lists them all
 *   --names NAME[,NAME…]   instead compares callers by name with callers by fixed address, on one to three hosts; takes `all` too
 *   --against CHECKOUT     with --names, lets a built earlier release deploy each cluster, and measures the update. Without a
 *                          registry, build 4bbc7ba56 with today's src/main/range/node-image.ts, or Node 26 does not start on its hosts
 *   --system NAME          runs only `raftyard` or `swarm`
 *   --rounds N             sets the rounds for a killed container and a lost host; default 3
 *   --results FILE         appends each result there; default faults.jsonl. The table shows each event's last run on the same versions
 *   --keep                 keeps the cluster for the next run. After an interrupted event, run `raftyard range down --name events`
 */
import { appendFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type RangeStatus, rangeDown, rangeUp } from '../../../src/main/range/index.js';
import { DefaultCluster } from './cluster.js';
import { comparedEvents, type Event, hostEvents } from './events.js';
import { hasRecovered, isSlower, missedGoals, RACES } from './goals.js';
import { measure, settle } from './measure.js';
import { NAME_EVENTS } from './names/events.js';
import { compareNames } from './names/run.js';
import { operatorEvents } from './operator-events.js';
import { latest, type Result, readResults, SYSTEMS, table } from './results.js';
import { Stage } from './stage.js';
import { leaveSwarm, startSwarm, swarmStatus } from './swarm.js';

const RANGE = process.env['RAFTYARD_BENCH_RANGE'] ?? 'events';

function readOptions(args: string[]) {
  const { values } = parseArgs({
    args,
    options: {
      events: { type: 'string', default: 'all' },
      names: { type: 'string' },
      against: { type: 'string' },
      system: { type: 'string' },
      rounds: { type: 'string', default: '3' },
      consul: { type: 'string', multiple: true, default: [] },
      results: { type: 'string', default: 'faults.jsonl' },
      keep: { type: 'boolean', default: false },
    },
  });
  const systems = SYSTEMS.filter((system) => system === (values.system ?? system));
  if (systems.length === 0) throw new Error(`--system takes ${SYSTEMS.join(' or ')}.`);
  if (!/^[1-9]\d?$/.test(values.rounds)) throw new Error('--rounds takes a whole number from 1 to 99.');
  return {
    ...values,
    systems,
    rounds: Number(values.rounds),
    consul: values.consul.map((file) => resolve(file)),
  };
}

/** Returns the names that begin with one of a list's words, in the list's order. */
const select = (list: string, names: readonly string[]): string[] =>
  list.split(',').flatMap((word) => {
    const found = names.filter((name) => word === 'all' || (word !== '' && name.startsWith(word)));
    if (found.length === 0)
      throw new Error(`No event begins with "${word}". The events are: ${names.join(', ')}.`);
    return found;
  });

/** Measures the chosen events, prints the table, and returns the missed goals. */
async function measureAll(stage: Stage, options: ReturnType<typeof readOptions>): Promise<string[]> {
  const cluster = new DefaultCluster(stage);
  const ours: Record<string, Event> = { ...hostEvents(stage), ...operatorEvents(cluster) };
  // Swarm replaces a container by itself.
  const compared: Record<string, Event> = comparedEvents(stage, async () => undefined);
  const systems = {
    raftyard: { known: ours, start: () => stage.startContainers(), status: cluster.status },
    swarm: { known: compared, start: () => startSwarm(stage), status: swarmStatus(stage) },
  };
  const names = select(options.events, Object.keys(ours));
  const rounds = names.flatMap((name) => Array<string>(RACES.includes(name) ? options.rounds : 1).fill(name));
  const clear = () => leaveSwarm(stage).then(() => stage.removeContainers());
  console.log(`Deploying; the document and the commands' output are in ${cluster.folder}`);
  await clear();
  if (!cluster.isKept) await stage.nameServers.replace();
  await cluster.deploy();
  const context = { run: new Date().toISOString(), versions: await cluster.versions() };
  const missed: string[] = [];
  for (const system of options.systems) {
    const { known, start, status } = systems[system];
    if (!names.some((name) => name in known)) continue;
    await start();
    await settle(stage, status);
    for (const name of rounds) {
      const event = known[name];
      if (event === undefined) continue;
      const measured = await measure(stage, status, event);
      const result: Result = { ...context, system, event: name, ...measured, load: loadavg()[0] ?? 0 };
      appendFileSync(options.results, `${JSON.stringify(result)}\n`);
      console.log(table(known, [result]).split('\n').at(-1));
      if (!hasRecovered(result)) throw new Error(`${name} did not heal with ${system}.`);
      if (system === 'raftyard') missed.push(...missedGoals(event, result).map((goal) => `${name}: ${goal}`));
    }
    await clear();
  }
  const results = readResults(options.results).filter(({ versions }) => versions === context.versions);
  console.log(`\n${context.versions}\n\n${table(ours, results)}\n`);
  const lost = RACES.filter(
    (name) =>
      names.includes(name) && isSlower(latest(results, 'raftyard', name), latest(results, 'swarm', name)),
  );
  return [...missed, ...lost.map((name) => `${name}: it healed later than with Swarm`)];
}

/** Runs the command, and returns its exit code. @param stop creates the error that ends the script with its message */
export async function events(args: string[], stop: (message: string) => Error): Promise<number> {
  let range: RangeStatus | undefined;
  let stage: Stage | undefined;
  try {
    const options = readOptions(args);
    const names = options.names === undefined ? undefined : select(options.names, NAME_EVENTS);
    range = await rangeUp({ name: RANGE, hosts: names ? 3 : 4, consul: options.consul });
    stage = names ? undefined : new Stage(range);
    const missed = await (stage ? measureAll(stage, options) : compareNames(range, names ?? [], options));
    console.log(missed.length === 0 ? 'No goal was missed.' : `Missed goals:\n${missed.join('\n')}`);
    if (!options.keep) await rangeDown(RANGE);
    return missed.length === 0 ? 0 : 1;
  } catch (error) {
    const kept = range === undefined ? '' : `\nThe hosts are kept: raftyard range status --name ${RANGE}`;
    throw stop(`${(error as Error).message}${kept}`);
  } finally {
    await stage?.close();
  }
}
