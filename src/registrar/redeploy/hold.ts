/** What a redeploy changes about the registrar's services. It exists only in memory, so that the next registrar has nothing to undo. */
import { randomBytes } from 'node:crypto';
import type { ServiceDefinition } from '../../shared/capabilities/registrar/labels/types.js';
import { claimId } from '../../shared/values/claims.js';
import type { RedeployProcesses, TurnReport, TurnStage } from '../../shared/values/turn-report.js';
import { startingCritical } from '../first-pass.js';
import { type Instance, isSameName } from './instances.js';
import { type ClaimState, claimService, secondsSince } from './queue.js';

export class Hold {
  readonly claim: ClaimState = { phase: 'waiting', beat: 0, moves: 0 };
  /** One for each service, in their order. */
  readonly claimIds: readonly string[];
  /** The instances that stay out of DNS until the command has ended. */
  withdrawn: readonly Instance[] = [];
  processes: RedeployProcesses = {};
  #turn: { readonly stage: TurnStage; readonly beganAt: number; readonly stageBeganAt: number } | undefined;
  #hasMoved = false;
  readonly #addresses = new Map<string, Pick<ServiceDefinition, 'Address' | 'Port'>>();

  constructor(readonly services: readonly string[]) {
    const run = randomBytes(8).toString('hex');
    this.claimIds = services.map((_, index) => claimId(run, index));
  }

  covers(name: string): boolean {
    return this.services.some((service) => isSameName(service, name));
  }

  replaces(name: string): boolean {
    return this.claim.phase === 'turn' && this.covers(name);
  }

  /** Begins a stage, and with the first one the turn. */
  enter(stage: TurnStage): void {
    const now = performance.now();
    this.#turn = { stage, beganAt: this.#turn?.beganAt ?? now, stageBeganAt: now };
    this.claim.phase = 'turn';
    this.claim.report = this.report();
    this.moved();
  }

  commandStarted(commandPid: number | undefined): void {
    this.processes = { ...this.processes, commandPid };
    this.claim.report = this.report();
  }

  fail(): void {
    this.#turn = undefined;
    this.claim.phase = 'failed';
    this.claim.report = undefined;
  }

  /** Returns the state of the turn. The claim has a copy that changes only now and then, because each change is a write to the catalog. */
  report(): TurnReport | undefined {
    if (this.#turn === undefined) return undefined;
    const { stage, beganAt, stageBeganAt } = this.#turn;
    const now = performance.now();
    return {
      ...this.processes,
      stage,
      turnSeconds: secondsSince(beganAt, now),
      stageSeconds: secondsSince(stageBeganAt, now),
    };
  }

  /** Records progress, of which the other hosts learn with the next beat. */
  moved(): void {
    this.#hasMoved = true;
  }

  beat(): void {
    if (this.claim.phase === 'failed') return;
    // The user's command is the only stage without a time limit.
    const isInLimitedStage = this.#turn !== undefined && this.#turn.stage !== 'command';
    this.claim.beat++;
    if (this.#hasMoved || isInLimitedStage) this.claim.moves++;
    this.#hasMoved = false;
    this.claim.report = this.report();
  }

  /** Returns the instances that the agent should have. */
  apply(instances: readonly Instance[]): Instance[] {
    return instances
      .filter(({ key }) => !this.withdrawn.some((one) => one.key === key))
      .map((one) =>
        this.replaces(one.service.Name) ? { ...one, service: startingCritical(one.service) } : one,
      );
  }

  claims(instances: readonly Instance[], address: string): ServiceDefinition[] {
    return this.services.map((name, index) => {
      const found = instances.find(({ service }) => isSameName(service.Name, name));
      const at = this.#addresses.get(name) ?? found?.service ?? { Address: address, Port: 0 };
      this.#addresses.set(name, at);
      return claimService(this.claimIds[index] ?? '', name, at, this.claim);
    });
  }
}
