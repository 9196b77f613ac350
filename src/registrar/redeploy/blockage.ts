/** Tells the user of a waiting run whose turn it waits for. */
import { type HeldTurn, howToEndTurn, whoHoldsTurn } from '../../shared/values/turn-words.js';
import type { Caller } from './caller.js';
import { Failure } from './reader.js';

/** Most stages are shorter, and need no advice on ending them. */
const LONG_STAGE_SECONDS = 30;

const english = (parts: TemplateStringsArray, ...values: readonly (string | number)[]): string =>
  String.raw({ raw: parts }, ...values);

export class Blockage {
  /** The turn that this run waits for. Later runs on this host wait for it too. */
  turn: HeldTurn | undefined;
  readonly #said = new Set<string>();

  constructor(
    private readonly caller: Pick<Caller, 'say'>,
    private readonly hostOf: (node: string) => string,
  ) {}

  #linesAbout(held: HeldTurn): string[] {
    const turn = { ...held, node: this.hostOf(held.node) };
    return [`${whoHoldsTurn(english, turn)}.`, howToEndTurn(english, turn)];
  }

  sayOnce(subject: string, ...lines: string[]): void {
    if (this.#said.has(subject)) return;
    this.#said.add(subject);
    for (const line of lines) this.caller.say(line);
  }

  /** Explains each long stage of a turn once. */
  waitFor(turn: HeldTurn | undefined): void {
    this.turn = turn;
    if (turn === undefined) return;
    const { stage, stageSeconds, programPid } = turn.report;
    // A withdrawal ends by itself, after the time that its user has chosen.
    const isLong = stageSeconds >= LONG_STAGE_SECONDS && stage !== 'withdrawal';
    if (isLong) this.sayOnce(`${turn.node} ${programPid} ${stage}`, ...this.#linesAbout(turn));
  }

  /** Returns the failure of a run that has waited too long for the redeploy on a node. */
  timedOut(node: string): Failure {
    return new Failure(
      `The redeploy on ${this.hostOf(node)} has made no progress within the timeout. Try again when it has ended, or raise --timeout.`,
      ...(this.turn === undefined
        ? ['It is waiting for another redeploy. "raftyard status FILE" shows which host holds the turn.']
        : this.#linesAbout(this.turn)),
    );
  }
}
