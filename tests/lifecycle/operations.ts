/** Each operation with the edits and commands that the guide gives for it, and nothing more. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { OTHER_CONTAINERS } from '../support/busy-host.js';
import { shortcuts } from '../support/shortcuts.js';
import { until } from '../support/until.js';
import type { Application } from './application.js';
import type { Continuity } from './continuity.js';
import type { Disturbances } from './disturbances.js';
import { expireCertificate } from './expiry.js';
import type { Machine } from './machine.js';
import { applyOn, CLUSTER, type Node, type Operator, type Role } from './operator.js';
import type { SeededRandom } from './random.js';
import { expectTokensRefused } from './revoked.js';
import { fatalLoss, type Operation, promotes } from './shape.js';
import { eventually, membersOf } from './verifier.js';

/** How long Consul may take to notice a failure. */
const NOTICE_MS = 120_000;

export interface Snapshot {
  readonly file: string;
  /** The writes that were acknowledged when it was saved. */
  readonly keys: ReadonlySet<string>;
}

export interface Scene {
  readonly operation: Operation;
  readonly disturbances: Disturbances;
  readonly operator: Operator;
  readonly application: Application;
  readonly continuity: Continuity;
  readonly dice: SeededRandom;
  /** Position of the operation in its sequence, from 1. */
  readonly step: number;
  /** Snapshots from before each earlier operation, and from before this one, oldest first. */
  readonly snapshots: readonly Snapshot[];
}

type Actors = Pick<Scene, 'operator' | 'application'>;

const all = (nodes: readonly Node[], work: (node: Node) => Promise<unknown>): Promise<unknown> =>
  Promise.all(nodes.map(work));

/** Saves a snapshot. The application must not write meanwhile, so that its content is known. */
export async function saveSnapshot({ operator, application }: Actors, name: string): Promise<Snapshot> {
  const file = join(operator.folder, `${name}.snap`);
  await operator.expect(0, 'snapshot', 'save', operator.file, '--out', file);
  return { file, keys: application.acknowledged() };
}

/** Runs the main command of an operation, which is the one that is disturbed. Every operation has exactly one. */
function main(scene: Scene, ...words: readonly string[]): Promise<void> {
  scene.operator.save();
  scene.continuity.noteEdit();
  return scene.disturbances.run(scene, words);
}

const mainApply = (scene: Scene): Promise<void> => main(scene, ...applyOn(scene.operator.computer));

const mainChange = (scene: Scene, command: string, ...options: readonly string[]): Promise<void> =>
  main(scene, command, scene.operator.file, '--yes', ...options);

const restoring = ({ file }: Operator, snapshot: Snapshot): string[] => [
  'snapshot',
  'restore',
  file,
  snapshot.file,
  '--replace',
  CLUSTER,
];

/** The application keeps writing through all hosts of the document, also those whose nodes come or go. */
export const writing = ({ operator, application }: Actors, work: () => Promise<void>): Promise<void> =>
  application.writingWhile(() => operator.listed, work);

const apply = (scene: Scene): Promise<void> => writing(scene, () => mainApply(scene));

/** An apply that follows the main command. */
const applyAfterwards = (scene: Scene): Promise<void> => writing(scene, () => scene.operator.apply());

async function add(scene: Scene, role: Role): Promise<void> {
  scene.operator.add(role, scene.dice.pick(scene.operator.idle));
  await apply(scene);
}

async function remove(scene: Scene, role: Role): Promise<void> {
  scene.operator.remove(scene.dice.pick(scene.operator.withRole(role)));
  await apply(scene);
}

/** Moves nodes to hosts that have none. */
function move({ operator, dice }: Scene, nodes: readonly Node[]): void {
  const free = dice.shuffled(operator.idle);
  for (const node of nodes) {
    const machine = free.pop();
    if (machine === undefined) throw new Error(`there is no free host for ${node.name}`);
    node.machine = machine;
  }
}

async function changeRole(scene: Scene): Promise<void> {
  const { operator, dice } = scene;
  const [from, to]: [Role, Role] = promotes(operator.shape) ? ['client', 'server'] : ['server', 'client'];
  dice.pick(operator.withRole(from)).role = to;
  await apply(scene);
}

async function replaceHost(scene: Scene): Promise<void> {
  const { operator, application, dice } = scene;
  const node = dice.pick(operator.nodes);
  const dead = node.machine;
  scene.continuity.noteDamage([dead]);
  // This machine never starts its agent again: it is wiped, and is a new host for later operations.
  await dead.run(`docker update --restart=no $(${OTHER_CONTAINERS})`);
  await writing(scene, async () => {
    await dead.powerOff();
    await all(
      operator.nodes.filter((other) => other !== node),
      ({ name, machine }) =>
        until(`${name} notices that ${node.name} is dead`, NOTICE_MS, async () => {
          const { alive } = await membersOf(application.on(machine));
          return !alive.some(({ Name }) => Name === node.name);
        }),
    );
    move(scene, [node]);
    await mainApply(scene);
  });
  operator.unlistIdleHosts();
  await dead.wipe();
}

/** One edit and one apply. Servers get new names, or keep theirs. */
async function migrate(scene: Scene): Promise<void> {
  const { operator, dice } = scene;
  const old = operator.withRole('server');
  if (dice.below(3) === 0) {
    operator.log('The servers keep their names.');
    move(scene, old);
  } else {
    for (const machine of dice.shuffled(operator.idle).slice(0, old.length)) operator.add('server', machine);
    operator.remove(...old);
  }
  await apply(scene);
}

/** Mostly the snapshot from before the previous operation, so that the restore has that operation to undo. */
async function restoreOlder(scene: Scene): Promise<void> {
  const { snapshots, dice } = scene;
  const snapshot = dice.pick(dice.below(4) === 0 ? snapshots : snapshots.slice(-2).slice(0, 1));
  await main(scene, ...restoring(scene.operator, snapshot));
  scene.application.rewindTo(snapshot.keys);
}

/** The cluster is destroyed; or its disks are lost together with the operator's computer, and the recovery kit is left. */
async function restoreWiped(scene: Scene): Promise<void> {
  const { operator, application, dice, step } = scene;
  const snapshot = await saveSnapshot(scene, `step-${step}-last`);
  await all(operator.nodes, ({ machine }) => eventually('a write', () => application.write(machine)));
  if (dice.coin() && !scene.disturbances.has('empty-home')) {
    await operator.change('destroy');
  } else {
    const kit = await operator.exportKit();
    await all(operator.nodes, ({ machine }) => machine.wipe());
    operator.changeComputer();
    await operator.restoreKit(operator.computer, kit);
  }
  await mainApply(scene);
  await operator.expect(0, ...restoring(operator, snapshot));
  application.rewindTo(snapshot.keys);
}

/** Cuts the power of servers while the application writes, and notes which writes the survivors hold. */
export async function loseQuorum(scene: Actors, lost: readonly Node[]): Promise<void> {
  const { operator, application } = scene;
  const survivors = operator.withRole('server').filter((server) => !lost.includes(server));
  // The verifier has seen these on every server.
  const held = new Set(application.acknowledged());
  await writing(scene, async () => {
    await all(lost, ({ machine }) => machine.powerOff());
  });
  await all(survivors, async ({ name, machine }) => {
    await until(
      `${name} notices that there is no leader`,
      NOTICE_MS,
      async () => (await application.on(machine).get<string>('status/leader')) === '',
    );
    await eventually(`a stale read on ${name}`, async () => {
      for (const key of await application.read(machine, 'stale')) held.add(key);
    });
  });
  application.expectOnly(held);
}

/** Boots hosts whose servers were given up, and waits until their agents run with the old data. */
export async function bringBack({ application }: Actors, machines: readonly Machine[]): Promise<void> {
  await Promise.all(
    machines.map(async (machine) => {
      await machine.powerOn();
      await eventually(`the agent on ${machine.name} starts`, () =>
        application.on(machine).get('status/leader'),
      );
    }),
  );
}

/** Waits until a returned majority has a leader, which sends the cluster the daily snapshot that its hosts have missed. */
async function disrupt(
  { application, operator, continuity }: Scene,
  machines: readonly Machine[],
): Promise<void> {
  await until('the returned servers elect a leader', NOTICE_MS, async () => {
    const leaders = await Promise.all(
      machines.map((one) => application.on(one).get<string>('status/leader')),
    );
    return machines.some(({ address }) => leaders.includes(`${address}:8300`));
  });
  const current = operator.withRole('server').map(({ machine }) => machine);
  continuity.noteDamage(current);
  // That leader cannot take one while it waits to commit a change of its voters.
  const saved = await machines[0]?.run('timeout 40 sh /opt/consul/consul-snapshot.sh 2 || echo none');
  const expected = saved === 'none' ? 'Copy the data directory' : 'returned-mixed';
  await until('the snapshot reaches the cluster', NOTICE_MS, async () =>
    (await operator.expect(0, 'recover', operator.file, '--dry-run')).includes(expected),
  ).catch(async (cause: unknown) => {
    // Shows whether the plan has missed a disruption, or the returned leader has caused none.
    const views = [...machines, ...current].map(async (one) => {
      const ask = (path: string) => application.on(one).get(path).catch(String);
      return `${one.name} follows ${await ask('status/leader')} among ${await ask('status/peers')}`;
    });
    throw new Error([String(cause), ...(await Promise.all(views))].join('\n'), { cause });
  });
}

/** The lost servers return after they were replaced on other hosts, or while the document still has them where they were. */
async function recover(scene: Scene): Promise<void> {
  const { operator, dice } = scene;
  const servers = operator.withRole('server');
  const lost = dice.shuffled(servers).slice(0, fatalLoss(servers.length));
  const machines = lost.map(({ machine }) => machine);
  scene.continuity.noteDamage(machines);
  await loseQuorum(scene, lost);
  await mainChange(scene, 'recover', '--gone', ...lost.map(({ name }) => name));
  const replaced = dice.coin() && operator.idle.length >= lost.length;
  if (replaced) {
    move(scene, lost);
    await applyAfterwards(scene);
  }
  await bringBack(scene, machines);
  if (replaced && shortcuts.stopFirewalld && lost.length > servers.length / 2) await disrupt(scene, machines);
  await operator.expect(1, 'status', operator.file);
  const wipe = async (): Promise<void> => {
    const words = ['recover', operator.file, '--yes'];
    const ended = await operator.attempt(...words);
    if (ended.code !== 0) throw new Error(`recover failed: ${ended.stdout}${ended.stderr}`);
    const saved = /(?:diverged data|data directory) of .*? is saved in (\S+)\. /.exec(
      ended.stdout + ended.stderr,
    )?.[1];
    // Servers that have rejoined have no data of their own, but replaced ones cannot rejoin.
    if (replaced && (saved === undefined || statSync(saved).size === 0))
      throw new Error(`recover kept no copy of the returned servers: ${ended.stdout}${ended.stderr}`);
    if (ended.stderr.includes('Run the recovery again')) await operator.expect(0, ...words);
  };
  await wipe().catch(async (error: unknown) => {
    // The returned servers can lose their own leader after the plan. The command must then delete nothing, and a new plan must succeed.
    if (
      !/failed: 0 changes.*no snapshot of dc1 could be saved.*(No cluster|have no|not the) leader/s.test(
        String(error),
      )
    )
      throw error;
    await wipe();
  });
  await applyAfterwards(scene);
}

/** The servers' certificates have expired, and the servers, or all agents, were restarted since. */
async function expireCertificates(scene: Scene): Promise<void> {
  const { operator, application, dice } = scene;
  const servers = operator.withRole('server');
  for (const server of servers) await expireCertificate(operator, server);
  const restart = ({ machine }: Node) => {
    scene.continuity.noteDamage([machine]);
    return machine.run(`docker restart --time 0 $(${OTHER_CONTAINERS})`);
  };
  await all(servers, restart);
  if (dice.coin()) await all(operator.withRole('client'), restart);
  await all(servers, ({ name, machine }) =>
    eventually(`${name} starts`, () => application.on(machine).get('status/leader')),
  );
  await operator.expect(1, 'status', operator.file);
  await apply(scene);
}

/** The application's token is replaced too, so it is started again with its new env file. */
async function resetAcls(scene: Scene): Promise<void> {
  const { operator, application } = scene;
  const old = application.token;
  await writing(scene, () => mainChange(scene, 'acl-reset'));
  await application.restart(operator.busy);
  await expectTokensRefused(operator, new Map([[old, 'the token of the application']]));
}

async function reconfigure(scene: Scene): Promise<void> {
  scene.operator.changeAgentOption();
  await apply(scene);
}

export const PERFORM: Readonly<Record<Operation, (scene: Scene) => Promise<void>>> = {
  'add-server': (scene) => add(scene, 'server'),
  'remove-server': (scene) => remove(scene, 'server'),
  'replace-host': replaceHost,
  migrate,
  'change-role': changeRole,
  'add-client': (scene) => add(scene, 'client'),
  'remove-client': (scene) => remove(scene, 'client'),
  rotate: (scene) => writing(scene, () => mainChange(scene, 'rotate')),
  'acl-reset': resetAcls,
  'restore-older': restoreOlder,
  'restore-wiped': restoreWiped,
  recover,
  'expire-certificates': expireCertificates,
  reconfigure,
  'restart-all': (scene) => writing(scene, () => mainChange(scene, 'restart', '--all')),
};
