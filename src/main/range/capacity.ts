/** Checks that the kernel has room for more practice hosts. It only reads the limits. */
import { readFile } from 'node:fs/promises';
import type Docker from 'dockerode';
import { RaftyardError } from '../../shared/errors.js';
import { hostsIn, type Message, msg } from '../../shared/text/index.js';
import { requireLinuxEngine } from './engine.js';
import { raisableInotify } from './leftovers.js';
import { homeId } from './paths.js';
import { HOME_LABEL, RANGE_LABEL } from './types.js';

export interface Demand {
  /** Hosts of the range once it is up. */
  readonly hosts: number;
  /** Those of them that are not running yet. */
  readonly starting: number;
  /** Number of running hosts in each other range. */
  readonly others: readonly number[];
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** Kernel settings that all containers share, with what ranges of the given sizes need. */
const NEEDS = {
  // A host's systemd, its services and one login use about fifteen. The default is 128.
  'fs.inotify.max_user_instances': (ranges) => 15 * sum(ranges),
  // Every host has an entry for each peer and the gateway, which has one for every host. The default is 1024.
  'net.ipv4.neigh.default.gc_thresh3': (ranges) => sum(ranges.map((hosts) => hosts * (hosts + 1))),
  // Threads count as processes, and Docker, containerd and Consul have many.
  'kernel.pid_max': (ranges) => 150 * sum(ranges),
} satisfies Record<string, (ranges: readonly number[]) => number>;

type Setting = keyof typeof NEEDS;
const SETTINGS = Object.keys(NEEDS) as Setting[];

const MIB = 1024 ** 2;
/** Memory of a host with its agent. */
const HOST_BYTES = 128 * MIB;

/** Values that could not be read are absent, and are not checked. */
export interface Capacity {
  readonly settings: Readonly<Partial<Record<Setting, number>>>;
  readonly freeBytes?: number;
}

/** Returns the error that lists every limit that is too low, and how to raise it; null if the hosts fit. */
export function shortage({ hosts, starting, others }: Demand, capacity: Capacity): RaftyardError | null {
  if (starting === 0) return null;
  const low = SETTINGS.flatMap((name) => {
    const has = capacity.settings[name];
    const needs = NEEDS[name]([hosts, ...others]);
    return has !== undefined && has < needs ? [{ name, has, needs }] : [];
  });
  const problems: Message[] = low.map(({ name, has, needs }) => msg`${name} is ${has} and must be ${needs}`);
  const free = capacity.freeBytes ?? Number.POSITIVE_INFINITY;
  const lacksMemory = free < starting * HOST_BYTES;
  if (lacksMemory)
    problems.push(
      msg`${Math.floor(free / MIB)} MiB of memory is available and ${(starting * HOST_BYTES) / MIB} MiB is needed`,
    );
  if (problems.length === 0) return null;
  // Other programs use the same limits, so the suggestion leaves room.
  const values = low.map(({ name, needs }) => `${name}=${2 ** Math.ceil(Math.log2(needs * 2))}`);
  const command = `sudo sysctl -w ${values.join(' ')}`;
  const memory = msg`Start fewer hosts, or free up memory. With Docker Desktop, raise its memory limit.`;
  const raise = msg`Start fewer hosts, or raise the limits until the next reboot: ${command}`;
  return new RaftyardError('blocked', msg`this computer has no room for ${hostsIn(hosts)}: ${problems}`, {
    hint: lacksMemory ? (low.length === 0 ? memory : msg`Free up memory, and run: ${command}`) : raise,
  });
}

async function numberIn(path: string, pattern: RegExp): Promise<number | undefined> {
  const found = pattern.exec(await readFile(path, 'utf8').catch(() => ''))?.[1];
  return found === undefined ? undefined : Number(found);
}

async function localCapacity(): Promise<Capacity> {
  const settings: Partial<Record<Setting, number>> = {};
  for (const name of SETTINGS) {
    const value = await numberIn(`/proc/sys/${name.replaceAll('.', '/')}`, /^(\d+)/);
    const raised = name === 'fs.inotify.max_user_instances' ? await raisableInotify() : 0;
    if (value !== undefined) settings[name] = Math.max(value, raised);
  }
  const kib = await numberIn('/proc/meminfo', /^MemAvailable:\s+(\d+) kB/m);
  return kib === undefined ? { settings } : { settings, freeBytes: kib * 1024 };
}

/**
 * Checks that a range of this size fits next to the practice hosts that are running.
 * @param docker null if no engine is running yet
 * @throws RaftyardError blocked
 */
export async function requireCapacity(docker: Docker | null, range: string, hosts: number): Promise<void> {
  const running = new Map<string, number>();
  for (const { Labels } of (await docker?.listContainers({ filters: { label: [RANGE_LABEL] } })) ?? []) {
    const key = `${Labels[HOME_LABEL]} ${Labels[RANGE_LABEL]}`;
    running.set(key, (running.get(key) ?? 0) + 1);
  }
  const used = sum([...running.values()]) * HOST_BYTES;
  const own = `${homeId()} ${range}`;
  const starting = Math.max(0, hosts - (running.get(own) ?? 0));
  running.delete(own);
  const kind = docker === null ? null : await requireLinuxEngine(docker);
  // An engine in a virtual machine has its own kernel, and reports only its total memory.
  const capacity =
    kind?.virtual !== true
      ? await localCapacity()
      : { settings: {}, freeBytes: Math.max(0, kind.memoryBytes - used) };
  const error = shortage({ hosts, starting, others: [...running.values()] }, capacity);
  if (error !== null) throw error;
}
