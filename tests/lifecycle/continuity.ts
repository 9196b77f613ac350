/** Judges what applications see during an operation: one holds a lock, and one resolves a service with two instances. */
import type { Application } from './application.js';
import { LockHolder } from './lock-holder.js';
import { type Fate, unexcusedLosses } from './losses.js';
import type { Machine } from './machine.js';
import type { Node, Operator } from './operator.js';
import { repeatWhile } from './repeat.js';
import { Resolver } from './resolver.js';
import { eventually, expectSame } from './verifier.js';

const RENEW_EVERY_MS = 5000;

export class Continuity {
  readonly #lock: LockHolder;
  /** The nodes before the operation, clients first. */
  #before: readonly Node[] = [];
  readonly #fates = new Map<Machine, Fate>();

  constructor(
    private readonly operator: Operator,
    private readonly application: Application,
  ) {
    this.#lock = new LockHolder(application);
  }

  /** Call it before the test itself stops the agents on these hosts. */
  noteDamage(machines: readonly Machine[]): void {
    for (const machine of machines) this.#fates.set(machine, 'damaged');
  }

  /** Call it after an edit of the document, which may be taken back later. */
  noteEdit(): void {
    for (const { name, role, machine } of this.#before) {
      const now = this.operator.nodes.find((node) => node.name === name);
      if (!this.#fates.has(machine) && (now?.role !== role || now.machine !== machine))
        this.#fates.set(machine, 'removed');
    }
  }

  /** Leaves instances on exactly these hosts, and waits until every agent resolves them. */
  async #place(resolver: Resolver, instances: readonly Machine[]): Promise<void> {
    const addresses = instances.map(({ address }) => address);
    await Promise.all(
      this.operator.busy.map(async (machine) => {
        await eventually(`the instance on ${machine.name}`, () =>
          instances.includes(machine) ? resolver.add(machine) : resolver.remove(machine),
        );
        await eventually(`the instances in DNS on ${machine.name}`, async () =>
          expectSame('addresses', await resolver.addresses(machine), addresses),
        );
      }),
    );
  }

  async #isLockHeld(): Promise<boolean> {
    let isHeld = false;
    await eventually('a read of the lock', async () => {
      isHeld = await Promise.any(this.operator.busy.map((machine) => this.#lock.isHeld(machine)));
    });
    return isHeld;
  }

  /** Runs an operation. The applications use servers only where clients are lacking. @throws Error for a loss that it must not cause */
  async during(operation: string, work: () => Promise<void>): Promise<void> {
    const { operator } = this;
    this.#before = [...operator.withRole('client'), ...operator.withRole('server')].map((node) => ({
      ...node,
    }));
    this.#fates.clear();
    const instances = this.#before.slice(0, 2).map(({ machine }) => machine);
    const [holder] = instances;
    if (holder === undefined) throw new Error('the cluster has no nodes');
    const resolver = new Resolver(this.application);
    await this.#place(resolver, instances);
    await eventually('the lock', () => this.#lock.holdOn(holder));

    const fateOf = (machine: Machine): Fate => this.#fates.get(machine) ?? 'kept';
    const logged = operator.transcript.length;
    const renewal = setInterval(() => void this.#lock.renew(), RENEW_EVERY_MS);
    await repeatWhile(
      // A server that returns from a power cut may answer from its old data.
      () => operator.busy.filter((machine) => fateOf(machine) !== 'damaged'),
      (machine) => resolver.ask(machine),
      work,
    ).finally(() => clearInterval(renewal));

    const isLockHeld = await this.#isLockHeld();
    const losses = unexcusedLosses({
      holder: fateOf(holder),
      instances: instances.map(fateOf),
      isLockHeld,
      emptyAnswers: resolver.empty,
      isRestore: operation.startsWith('restore'),
      isEarlyReturn: operation === 'recover-early-return',
      output: operator.transcript.slice(logged),
    });
    const places = instances.map((machine) => `${machine.name} (${fateOf(machine)})`).join(', ');
    operator.log(
      `Lock on ${holder.name}: ${isLockHeld ? 'held' : 'lost'}. Instances on ${places}: ${resolver.answered} DNS answers, ${resolver.empty.length} empty. ${resolver.empty.slice(0, 5).join(', ')}`,
    );
    if (resolver.answered === 0 && fateOf(holder) === 'kept') losses.push('no DNS query was answered');
    if (losses.length > 0) throw new Error(losses.join('; '));
  }
}
