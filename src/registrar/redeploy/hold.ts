/** What a redeploy changes about the registrar's services. It exists only in memory, so that the next registrar has nothing to undo. */
import { randomBytes } from 'node:crypto';
import type { ServiceDefinition } from '../../shared/capabilities/registrar/labels/types.js';
import { claimId } from '../../shared/values/claims.js';
import { startingCritical } from '../first-pass.js';
import { type Instance, isSameName } from './instances.js';
import { type ClaimState, claimService } from './queue.js';

export class Hold {
  readonly claim: ClaimState = { phase: 'waiting', beat: 0, moves: 0 };
  /** One for each service, in their order. */
  readonly claimIds: readonly string[];
  /** The instances that stay out of DNS until the command has ended. */
  withdrawn: readonly Instance[] = [];
  /** Whether one of them was getting requests. */
  hasServed = false;
  /** The user's command is the only stage without a time limit. */
  isInCommand = false;
  #hasMoved = false;
  readonly #addresses = new Map<string, Pick<ServiceDefinition, 'Address' | 'Port'>>();

  constructor(readonly services: readonly string[]) {
    const run = randomBytes(8).toString('hex');
    this.claimIds = services.map((_, index) => claimId(run, index));
  }

  covers(name: string): boolean {
    return this.services.some((one) => isSameName(one, name));
  }

  replaces(name: string): boolean {
    return this.claim.phase === 'turn' && this.covers(name);
  }

  /** Records progress, of which the other hosts learn with the next beat. */
  moved(): void {
    this.#hasMoved = true;
  }

  beat(): void {
    if (this.claim.phase === 'failed') return;
    this.claim.beat++;
    if (this.#hasMoved || (this.claim.phase === 'turn' && !this.isInCommand)) this.claim.moves++;
    this.#hasMoved = false;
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
