import { createHash, randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import PQueue from 'p-queue';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import { MAX_PRACTICE_HOSTS } from '../../shared/range.js';
import { hostsIn, msg, type Text } from '../../shared/text/index.js';
import { dockerStatus } from '../host/docker/errors.js';
import { inTime, stopIfAborted } from '../lib/wait.js';
import { isLocked, withLock } from '../store/file-lock.js';
import { forgetHost, trustKey } from '../store/known-hosts.js';
import { raftyardHome } from '../store/paths.js';
import { hasDocker, leaveImages } from './bare.js';
import { requireCapacity } from './capacity.js';
import type { ConsulArchive } from './consul-images.js';
import {
  type Engine,
  ensureEngine,
  findRunningEngine,
  openEngine,
  ownEngineProblem,
  requireLinuxEngine,
  stopOwnEngine,
  withEngineLock,
} from './engine.js';
import { execInHost } from './exec.js';
import { dropGiven } from './given-consul.js';
import { type GivenFile, readGiven } from './given-files.js';
import { type HostPlan, pickPort, setUpHost, sideLoad, startHost, waitForHost } from './hosts.js';
import { closeBridge, openBridge, raiseInotify, restoreInotify } from './leftovers.js';
import { bridgeName, dropStaleBridge, ensureNetwork } from './network.js';
import { checkName, enginePath, homeId, homePath, rangePath, rangesPath } from './paths.js';
import { prepareImages } from './prepare.js';
import {
  ensureCredentials,
  identityPath,
  passwordPath,
  type RangeState,
  type RangeStateHost,
  rangeNames,
  readState,
  readStateOrNull,
  writeState,
} from './state.js';
import { wantsStrict } from './strict.js';
import { hostAddress } from './subnet.js';
import { DEFAULT_SUITE, type SuiteName } from './suites.js';
import {
  DEFAULT_HOSTS,
  HOME_LABEL,
  RANGE_LABEL,
  type RangeProgress,
  type RangeStatus,
  type RangeUpOptions,
} from './types.js';

const rangeLock = (name: string) => join(rangesPath(), `${checkName(name)}.lock`);
/** Held within the range's lock while it starts; `rangeDown` holds that one too. */
const startLock = (name: string) => join(rangesPath(), `${checkName(name)}.starting`);

const trustStore = () => join(raftyardHome(), 'known_hosts');
const inotifyNote = () => join(homePath(), 'inotify.before');

function message(error: unknown): Text {
  const json = (error as { json?: { message?: string } }).json?.message;
  return json ?? toEnvelope(error).message;
}

/**
 * Starts a practice range: installs and starts what is missing, builds what is not cached, boots the hosts. Safe to repeat (it completes
 * what is missing) and to run alongside other ranges.
 * @throws RaftyardError usage, blocked, conflict, command-failed, docker-failed, docker-not-running, timeout, cancelled
 */
export async function rangeUp(options: RangeUpOptions = {}): Promise<RangeStatus> {
  const name = checkName(options.name ?? 'default');
  const wanted = options.hosts;
  if (wanted !== undefined && (!Number.isInteger(wanted) || wanted < 1 || wanted > MAX_PRACTICE_HOSTS)) {
    throw new RaftyardError(
      'usage',
      msg`a practice range has 1 to ${MAX_PRACTICE_HOSTS} hosts, not ${wanted}`,
    );
  }
  // A file that cannot be Consul is rejected before anything is started.
  const given = await readGiven(options.consul ?? []);
  const start = () => withLock(startLock(name), () => up(name, options, given));
  return withLock(rangeLock(name), start, { signal: options.signal });
}

async function up(name: string, options: RangeUpOptions, files: readonly GivenFile[]): Promise<RangeStatus> {
  const { signal } = options;
  const emit = (progress: RangeProgress) => {
    stopIfAborted({ signal });
    options.onProgress?.(progress);
  };
  const old = readState(name);
  const suite = suiteFor(name, options.suite, old);
  if (options.bare === true && old !== null && old.bare !== true)
    throw new RaftyardError(
      'conflict',
      msg`the hosts of the practice range ${name} were created with Docker`,
      {
        hint: msg`Choose another --name for the range, or remove it first: raftyard range down --name ${name}`,
      },
    );
  const count =
    Math.max(options.hosts ?? old?.hosts.length ?? DEFAULT_HOSTS, old?.hosts.length ?? 0) || DEFAULT_HOSTS;
  const running = old?.engine == null ? await findRunningEngine() : await openEngine(old.engine);
  // Checked before the range's folder exists, so that a refusal leaves nothing behind.
  const problem = running === null && old === null ? await ownEngineProblem() : null;
  if (problem !== null) throw problem;
  await requireCapacity(running?.docker ?? null, name, count);
  // Created before the engine starts: removing the last other range then keeps the engine.
  await withEngineLock(() => mkdir(rangePath(name), { recursive: true, mode: 0o700 }), signal);
  const credentials = await ensureCredentials(name);

  const detail = (title: Text, progress: number) => (text: Text) => {
    options.onProgress?.({ title, detail: text, progress });
  };
  const title = msg`Preparing Docker Engine`;
  emit({ title, progress: 0 });
  const engine = await ensureEngine(old?.engine ?? null, { signal, onDetail: detail(title, 0.02) });
  const state: RangeState = old ?? {
    version: 1,
    name,
    clusterId: randomUUID(),
    engine: null,
    network: `raftyard-${name}`,
    subnet: '',
    images: [],
    hosts: [],
    ...(suite === DEFAULT_SUITE ? {} : { suite }),
    ...(options.isolated === true ? { isolated: true } : {}),
    ...(options.bare === true ? { bare: true } : {}),
    ...(wantsStrict() ? { strict: true } : {}),
  };
  const isolated = state.isolated === true;
  const strict = state.strict === true;
  state.engine = { socket: engine.socket, ours: engine.ours };
  await writeState(state);

  emit({ title: msg`Images`, progress: 0.1 });
  const keeps = options.consul === undefined && options.consulImages === undefined;
  const { hostImage, given, archives } = await prepareImages(
    engine.docker,
    {
      range: name,
      suite,
      bare: state.bare === true,
      chosen: keeps ? null : { files, references: options.consulImages ?? [] },
      kept: state.given ?? [],
      pull: options.pull,
    },
    { signal, onDetail: detail(msg`Images`, 0.15) },
  );
  state.given = given.map(({ file, references }) => ({ file, references: [...references] }));
  // Saved at once: removing another range deletes the archives that no range references.
  await writeState(state);

  emit({ title: msg`Network`, progress: 0.65 });
  state.subnet = await ensureNetwork(engine.docker, name, state.network, signal);
  await raiseInotify(inotifyNote());
  if (engine.ours) await openBridge(bridgeName(name), state.subnet, isolated || strict);
  await addHosts(state, count);
  await writeState(state);

  emit({ title: msg`Booting the hosts`, progress: 0.7 });
  const { cgroupVersion, virtual } = await requireLinuxEngine(engine.docker);
  const plan: HostPlan = {
    range: name,
    image: hostImage,
    network: state.network,
    isolated,
    strict,
    cgroupVersion,
    virtual,
    credentials,
  };
  await boot(engine.docker, state, plan, archives, emit, signal);
  // Only now: every host has these images.
  state.images = [...new Set(archives.flatMap((each) => each.references))];
  await writeState(state);
  emit({
    title: msg`The practice range is up`,
    detail: hostsIn(count),
    progress: 1,
  });
  return describe(state, engine.docker);
}

/** Returns the Debian release of a range's hosts. @throws RaftyardError conflict if the range has another one */
function suiteFor(name: string, wanted: SuiteName | undefined, old: RangeState | null): SuiteName {
  const has = old === null ? undefined : (old.suite ?? DEFAULT_SUITE);
  if (has === undefined || wanted === undefined || wanted === has) return has ?? wanted ?? DEFAULT_SUITE;
  throw new RaftyardError(
    'conflict',
    msg`the hosts of the practice range ${name} are ${has}, not ${wanted}`,
    {
      hint: msg`Choose another --name for the range, or remove it first: raftyard range down --name ${name}`,
    },
  );
}

/** Adds hosts to the state, each with a permanent address and loopback port. */
async function addHosts(state: RangeState, count: number): Promise<void> {
  const taken = new Set(state.hosts.map((host) => host.sshPort));
  const first = createHash('sha256').update(`${homeId()} ${state.name}`).digest().readUInt16BE(0);
  for (let index = state.hosts.length; index < count; index++) {
    const name = `docker${String(index + 1).padStart(2, '0')}`;
    const sshPort = await pickPort(first + index, taken);
    taken.add(sshPort);
    state.hosts.push({
      name,
      container: `raftyard-${state.name}-${name}`,
      address: hostAddress(state.subnet, index),
      sshPort,
      hostKey: '',
    });
  }
}

async function boot(
  docker: Docker,
  state: RangeState,
  plan: HostPlan,
  archives: readonly ConsulArchive[],
  emit: (progress: RangeProgress) => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  const queue = new PQueue({ concurrency: 8 });
  let done = 0;
  const one = async (host: RangeStateHost) => {
    await startHost(docker, host, plan);
    const bare = state.bare === true && !(await hasDocker(docker, host));
    await waitForHost(docker, host, bare ? ['ssh', 'firewalld'] : ['ssh', 'docker', 'firewalld'], signal);
    host.hostKey = await setUpHost(docker, host, plan);
    await (bare ? leaveImages : sideLoad)(docker, host, archives);
    done++;
    emit({
      title: msg`Booting the hosts`,
      detail: msg`${host.name} is up`,
      progress: 0.7 + (0.3 * done) / state.hosts.length,
    });
  };
  const results = await Promise.allSettled(state.hosts.map((host) => queue.add(() => one(host))));
  // Also after a failure: hosts that are up are kept, and the next `up` continues from there.
  await writeState(state);
  for (const host of state.hosts) if (host.hostKey !== '') await knowHost(host);
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}

/**
 * Removes a practice host's trusted keys: for its published port, and for its own address if the user accepted that manually. Keys from an
 * earlier range would look like an attack.
 * @param keep the host's current key, which stays
 */
async function forgetKeys({ address, sshPort }: RangeStateHost, keep?: string): Promise<void> {
  await forgetHost(trustStore(), '127.0.0.1', sshPort, keep);
  await forgetHost(trustStore(), address, 22, keep);
}

/** Trusts a host's key, which was read inside the host. */
async function knowHost(host: RangeStateHost): Promise<void> {
  await forgetKeys(host, host.hostKey);
  const [type = '', key = ''] = host.hostKey.split(' ');
  await trustKey(trustStore(), '127.0.0.1', host.sshPort, type, key);
}

async function describe(state: RangeState, docker: Docker | null): Promise<RangeStatus> {
  const running = new Set<string>();
  if (docker !== null) {
    const filters = { label: [`${RANGE_LABEL}=${state.name}`, `${HOME_LABEL}=${homeId()}`] };
    for (const entry of await docker.listContainers({ filters })) {
      for (const name of entry.Names) running.add(name.replace(/^\//, ''));
    }
  }
  return {
    name: state.name,
    engine: state.engine ?? { socket: '', ours: false },
    network: state.network,
    identity: identityPath(state.name),
    passwordFile: passwordPath(state.name),
    images: state.images,
    hosts: state.hosts.map((host) => ({ ...host, user: 'root', running: running.has(host.container) })),
  };
}

/** Returns the current status of a range; null if it does not exist. Starts nothing. */
export async function rangeStatus(name = 'default'): Promise<RangeStatus | null> {
  // Before the state is read, which is complete once the lock is gone.
  const starting = await isLocked(startLock(name));
  const state = readState(name);
  if (state === null) return null;
  const engine = state.engine === null ? null : await openEngine(state.engine);
  return { ...(await describe(state, engine?.docker ?? null)), ...(starting && { starting }) };
}

/**
 * Deletes a range and its data. Containers, networks and volumes are found by label, so that an incomplete range is deleted too. Raftyard's
 * own engine stops with the last range.
 * @param options.engine false keeps the engine running for the next range
 * @returns whether there was anything to delete
 */
export async function rangeDown(
  name = 'default',
  options: { engine?: boolean; onProgress?: (progress: RangeProgress) => void } = {},
): Promise<boolean> {
  checkName(name);
  return withLock(rangeLock(name), async () => {
    // If the state is damaged, the range's resources are found by label.
    const state = readStateOrNull(name);
    const engine = await engineOf(state);
    let removed = state !== null;
    if (engine !== null) removed = (await removeAll(engine.docker, name, options.onProgress)) || removed;
    if (state?.engine?.ours !== false) {
      await closeBridge(bridgeName(name));
      await dropStaleBridge(name);
    }
    for (const host of state?.hosts ?? []) await forgetKeys(host);
    await rm(rangePath(name), { recursive: true, force: true });
    // A start that was killed leaves it behind.
    await rm(startLock(name), { force: true });
    // A range that is starting has archives that its state does not name yet.
    if (!(await rangeNames()).some((other) => existsSync(rangeLock(other))))
      await dropGiven(await givenInUse());
    if ((await rangeNames()).length === 0) await restoreInotify(inotifyNote());
    if (options.engine !== false) {
      await stopOwnEngine(async () => (await rangeNames()).length > 0);
    }
    return removed;
  }).finally(tidy);
}

/** Returns the archives of given Consul that a range still references. */
async function givenInUse(): Promise<Set<string>> {
  const states = (await rangeNames()).map(readStateOrNull);
  return new Set(states.flatMap((state) => state?.given?.map(({ file }) => file) ?? []));
}

/** Deletes Raftyard's folders that are now empty. */
async function tidy(): Promise<void> {
  for (const path of [rangesPath(), dirname(enginePath()), homePath()]) {
    await rmdir(path).catch(() => undefined);
  }
}

/** Returns the engine that may contain resources of the range; restarts Raftyard's own for this if it died. */
async function engineOf(state: RangeState | null): Promise<Engine | null> {
  if (state?.engine != null) return ensureEngine(state.engine);
  return findRunningEngine();
}

const UNPAUSE = 'docker ps -q -f status=paused | xargs -r docker unpause';
const UNPAUSE_MS = 10_000;

async function removeHost(host: Docker.Container): Promise<void> {
  // On cgroup v1, a paused container survives a kill, and keeps its host alive. A host that is stopped or broken is removed all the same.
  await inTime(UNPAUSE_MS, execInHost(host, ['sh', '-c', UNPAUSE])).catch(() => undefined);
  await host.remove({ force: true, v: true });
}

async function removeAll(
  docker: Docker,
  name: string,
  onProgress: ((progress: RangeProgress) => void) | undefined,
): Promise<boolean> {
  const filters = { label: [`${RANGE_LABEL}=${name}`, `${HOME_LABEL}=${homeId()}`] };
  const problems: Text[] = [];
  const ignoreErrors = async (work: Promise<unknown>) => {
    await work.catch((error: unknown) => {
      if (dockerStatus(error) !== 404) problems.push(message(error));
    });
  };
  const containers = await docker.listContainers({ all: true, filters });
  if (containers.length > 0) onProgress?.({ title: msg`Removing the hosts`, detail: `${containers.length}` });
  await Promise.all(containers.map((entry) => ignoreErrors(removeHost(docker.getContainer(entry.Id)))));
  const networks = await docker.listNetworks({ filters });
  for (const entry of networks) await ignoreErrors(docker.getNetwork(entry.Id).remove());
  const volumes = (await docker.listVolumes({ filters: JSON.stringify(filters) })).Volumes ?? [];
  for (const entry of volumes) await ignoreErrors(docker.getVolume(entry.Name).remove());
  if (problems.length > 0) {
    throw new RaftyardError('docker-failed', msg`could not remove the whole range: ${problems}`, {
      hint: msg`Run the same command again.`,
      retryable: true,
    });
  }
  return containers.length + networks.length + volumes.length > 0;
}
