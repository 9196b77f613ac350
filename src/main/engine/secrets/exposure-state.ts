/** The replacement of all secrets as a plan sees it: recorded in the store, or only assumed. */
import type { Exposure } from '../../../shared/plan/security/exposed-access.js';
import { exposureIn, isPending, newExposure } from './exposure.js';
import type { Contents } from './history.js';

type Secrets = Pick<Contents, 'values' | 'history'>;

export class ExposureState {
  readonly #secrets: () => Secrets;
  /** Stands in for the record in a plan that is made before the passphrase is changed. */
  #assumed: Exposure | undefined;

  /** @param secrets returns the cluster's secrets as they are now */
  constructor(secrets: () => Secrets) {
    this.#secrets = secrets;
  }

  /** Makes plans replace all secrets, although the store may have no record yet. */
  assume(): void {
    this.#assumed = newExposure(this.#secrets());
  }

  /** Drops the assumption, once the replacement has ended. */
  end(): void {
    this.#assumed = undefined;
  }

  /** The stored record. @throws RaftyardError io */
  get recorded(): Exposure | undefined {
    return exposureIn(this.#secrets());
  }

  /** The replacement that a plan begins or continues. One that is only prepared counts only for a plan that asks for it. */
  get planned(): Exposure | undefined {
    const { recorded } = this;
    if (this.#assumed !== undefined) return recorded ?? this.#assumed;
    return recorded?.stage === 'prepared' ? undefined : recorded;
  }

  /** Returns whether a secret was stored before the exposure. */
  covers(name: string): boolean {
    const { values, history } = this.#secrets();
    return (
      Object.hasOwn(values, name) &&
      (history[name]?.changed ?? 0) < ((this.recorded ?? this.#assumed)?.since ?? 0)
    );
  }

  /** Whether a next gossip key or CA was stored before the exposure. */
  get coversPending(): boolean {
    return Object.keys(this.#secrets().values).some((name) => isPending(name) && this.covers(name));
  }
}
