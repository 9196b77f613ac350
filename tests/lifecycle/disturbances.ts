/** What each disturbance does before, during and after an operation. */
import { copyFileSync } from 'node:fs';
import { followAdvice } from './advice.js';
import { began, type Computer } from './computer.js';
import { type Advice, needsKit } from './hints.js';
import type { Machine } from './machine.js';
import type { Scene } from './operations.js';
import { applyOn, type Node, type Operator } from './operator.js';
import type { SeededRandom } from './random.js';
import type { Operation } from './shape.js';
import { type Disturbance, EDITS, type Step } from './steps.js';

/** A kill follows the end of a step by up to this time, so that it also falls inside the next one. */
const KILL_DELAY_MS = 400;

/** What a second computer with an older document tries besides `apply`. */
const OLD_DOCUMENT_COMMAND: Partial<Record<Operation, string>> = {
  rotate: 'rotate',
  'acl-reset': 'acl-reset',
  migrate: 'destroy',
  'restore-wiped': 'destroy',
};

/** A second operator with a computer of their own. */
export interface Colleague {
  readonly computer: Computer;
  /** The step after which they last had the current document and secrets. */
  currentAfter?: number;
}

/** @throws Error unless a command is refused before it changes anything. Returns what it printed. */
async function expectRefusal(computer: Computer, words: readonly string[]): Promise<string> {
  const ended = await computer.attempt(...words, '--json');
  const isRefusal = /^\{"type":"error".*"code":"(blocked|conflict|secrets-needed)"/m.test(ended.stdout);
  if (began(ended) || !isRefusal) throw computer.failure(words, 'was not refused', ended);
  return ended.stderr;
}

/** The disturbances of one step. */
export class Disturbances {
  /** The one that is happening. It is still set after an error, which is then attributed to it. */
  current: Disturbance | undefined;
  /** A kill does not happen if the command has nothing left to do, or ends first. */
  readonly happened = new Set<Disturbance>();
  /** The nodes before the operation. */
  readonly #nodes: readonly Node[];
  #outdated: Computer | undefined;
  #kit: string | undefined;

  constructor(
    private readonly operator: Operator,
    private readonly step: Step,
    /** Not the operation's own, so that a disturbance changes none of its choices. */
    private readonly dice: SeededRandom,
    private readonly colleague: Colleague,
  ) {
    this.#nodes = operator.nodes.map((node) => ({ ...node }));
  }

  has(disturbance: Disturbance): boolean {
    return this.step.disturbances.includes(disturbance);
  }

  async #during(disturbance: Disturbance, work: () => Promise<void>): Promise<void> {
    if (!this.has(disturbance)) return;
    this.current = disturbance;
    this.operator.log(`-- ${disturbance}`);
    await work();
    this.current = undefined;
  }

  /** Gives the other computers the document and the secrets that the operation will outdate. */
  async before(scene: Scene): Promise<void> {
    const { operator, colleague } = this;
    await this.#during('old-document', async () => {
      if (colleague.currentAfter !== scene.step - 1) {
        await operator.restoreKit(colleague.computer, await operator.exportKit(), '--force');
        await this.#checkOut(colleague.computer);
      }
      if (EDITS.includes(scene.operation)) return;
      operator.addGrant();
      await operator.apply();
    });
    if (this.has('old-secrets')) this.#outdated = operator.copyComputer();
  }

  /** Takes the current document, as from git, and applies it. */
  async #checkOut(computer: Computer): Promise<void> {
    copyFileSync(this.operator.file, computer.file);
    await computer.expect(0, ...applyOn(computer));
  }

  /** Runs the operation's main command to its end, with the disturbances around it. */
  async run(scene: Scene, words: readonly string[]): Promise<void> {
    const { operator, dice } = this;
    const kill = this.step.disturbances.find((name) => name === 'kill-continue' || name === 'kill-back');
    await this.#during('empty-home', () => this.#emptyHome(scene, words));
    // Unreachable servers mostly stop a command before it begins, which leaves all its steps for the kill. One host mostly does not.
    const allServers = scene.operation === 'migrate' || dice.coin();
    const servers = this.#nodes.flatMap(({ role, machine }) => (role === 'server' ? [machine] : []));
    const unreachable = (machines: readonly Machine[]): Promise<void> =>
      this.#during('unreachable', () => this.#unreachable(scene, words, machines));
    if (allServers) await unreachable(servers.filter((machine) => machine.isReachable));
    if (kill !== undefined) await this.#during(kill, () => this.#kill(kill, words));
    if (!allServers) await unreachable([dice.pick(operator.listed.filter((one) => one.isReachable))]);
    if (kill === undefined && !this.has('unreachable')) await this.#finish(words);
    else
      await this.#during(kill ?? 'unreachable', async () => {
        const done = await followAdvice(scene, { computer: operator.computer });
        if (words[0] !== 'apply' || !done.includes('apply')) await this.#finish(words);
      });
  }

  async #finish(words: readonly string[]): Promise<void> {
    const { computer } = this.operator;
    const ended = await computer.attempt(...words);
    // A recovery that an earlier attempt completed cannot be repeated.
    const isRecovered = this.step.disturbances.length > 0 && /blocker (has-quorum|led):/.test(ended.stdout);
    if (ended.code !== 0 && !isRecovered)
      throw computer.failure(words, `exited with ${ended.code}, not 0`, ended);
  }

  /** The operator continues on a computer that has only the document. The advice must lead to the recovery kit. */
  async #emptyHome(scene: Scene, words: readonly string[]): Promise<void> {
    const { operator } = this;
    this.happened.add('empty-home');
    // That operation loses the computer itself, while the hosts are wiped.
    if (scene.operation === 'restore-wiped') return;
    const kit = await operator.exportKit();
    operator.changeComputer();
    const { computer } = operator;
    await expectRefusal(computer, words);
    const done = await followAdvice(scene, { computer, kit, refused: words.slice(0, 1), goal: needsKit });
    if (!done.some(needsKit))
      throw new Error('no advice leads a computer without secrets to the recovery kit');
  }

  /** The agents keep running, but their hosts refuse SSH. The command may be refused, or do a part of its work. */
  async #unreachable(scene: Scene, words: readonly string[], machines: readonly Machine[]): Promise<void> {
    const { computer } = this.operator;
    this.operator.log(`SSH is off on ${machines.map(({ name }) => name).join(', ')}.`);
    try {
      await Promise.all(machines.map((machine) => machine.refuseLogins()));
      await computer.attempt(...words);
      await followAdvice(scene, { computer, refused: words.slice(0, 1) });
    } finally {
      await Promise.all(machines.map((machine) => machine.allowLogins()));
    }
    this.happened.add('unreachable');
  }

  async #kill(kill: Disturbance, words: readonly string[]): Promise<void> {
    const { operator, dice } = this;
    const { computer } = operator;
    const ended = await computer.kill(words, (steps) => {
      const moment = { steps: dice.below(Math.max(steps, 1)), ms: dice.below(KILL_DELAY_MS) };
      operator.log(`Kill ${moment.ms} ms after ${moment.steps} of ${steps} steps.`);
      return moment;
    });
    if (ended.code === null) this.happened.add(kill);
    else if (ended.code !== 0) throw computer.failure(words, 'failed before it was killed', ended);
    if (kill !== 'kill-back') return;
    operator.nodes = this.#nodes.map((node) => ({ ...node }));
    operator.save();
  }

  /** The other computers try to change the cluster, and then catch up. */
  async after(scene: Scene): Promise<void> {
    await this.#during('old-document', () => this.#oldDocument(scene));
    await this.#during('old-secrets', () => this.#oldSecrets(scene));
  }

  async #currentKit(): Promise<string> {
    this.#kit ??= await this.operator.exportKit();
    return this.#kit;
  }

  async #oldDocument(scene: Scene): Promise<void> {
    const { computer } = this.colleague;
    // With current secrets, only the document can be the reason for a refusal.
    await this.operator.restoreKit(computer, await this.#currentKit(), '--force');
    const reasons = await expectRefusal(computer, applyOn(computer));
    const command = OLD_DOCUMENT_COMMAND[scene.operation];
    if (command !== undefined) await expectRefusal(computer, [command, computer.file, '--yes']);
    const isPull = (advice: Advice): boolean => advice.startsWith('pull');
    const done = await followAdvice(scene, { computer, refused: ['apply'], goal: isPull });
    if (done.some(isPull)) await computer.expect(0, ...applyOn(computer));
    else if (reasons.includes('revision-unseen')) throw new Error('no advice leads to a pull that succeeds');
    // After a migration without a client, no host of the old document has a record.
    else await this.#checkOut(computer);
    this.colleague.currentAfter = scene.step;
    this.happened.add('old-document');
  }

  async #oldSecrets(scene: Scene): Promise<void> {
    const { operator } = this;
    const computer = this.#outdated;
    if (computer === undefined) throw new Error('no computer has the older secrets');
    const apply = applyOn(computer);
    if (scene.operation === 'rotate') await expectRefusal(computer, ['rotate', computer.file, '--yes']);
    const ended = await computer.attempt(...apply, '--json');
    this.happened.add('old-secrets');
    if (ended.code === 0) {
      if (scene.operation === 'rotate' || scene.operation === 'acl-reset')
        throw computer.failure(apply, 'was not refused', ended);
      // It lacked nothing that it could not issue again, such as a certificate. Its secrets are now the current ones.
      if (began(ended)) {
        operator.changeComputer(computer);
        delete this.colleague.currentAfter;
      }
      return;
    }
    if (began(ended)) throw computer.failure(apply, 'was not refused, and failed', ended);
    const kit = await this.#currentKit();
    await followAdvice(scene, { computer, kit, refused: ['apply'], goal: needsKit });
    await computer.expect(0, ...apply);
  }
}
