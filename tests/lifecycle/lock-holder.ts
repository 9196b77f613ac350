/** An application that holds a lock through the agent on its host, with a session like that of `consul lock`. */
import type { Application } from './application.js';
import { LOCK } from './application.js';
import type { Machine } from './machine.js';

export class LockHolder {
  #held: { readonly machine: Machine; readonly session: string } | undefined;

  constructor(private readonly application: Application) {}

  /** Returns the session that has the lock, according to the leader. */
  async #owner(through: Machine): Promise<string | undefined> {
    const entries = await this.application
      .on(through)
      .get<{ Session?: string }[] | null>(`kv/${LOCK}?consistent`);
    return entries?.[0]?.Session;
  }

  /** Takes the lock on this host, unless it holds it there. @throws Error if Consul refuses */
  async holdOn(machine: Machine): Promise<void> {
    const agent = this.application.on(machine);
    const owner = await this.#owner(machine);
    if (this.#held?.machine === machine && this.#held.session === owner) return;
    if (owner !== undefined) await agent.put(`session/destroy/${owner}`, null);
    // Without `Checks`, the session ends when its node leaves or fails.
    const { ID } = await agent.put<{ ID: string }>('session/create', { TTL: '120s', LockDelay: '1ms' });
    if (!(await agent.put<boolean>(`kv/${LOCK}?acquire=${ID}`, machine.name)))
      throw new Error(`${machine.name} did not get the lock`);
    this.#held = { machine, session: ID };
  }

  /** A failure is left to {@link isHeld}: the agent may be restarting. */
  async renew(): Promise<void> {
    if (this.#held === undefined) return;
    const { machine, session } = this.#held;
    await this.application
      .on(machine)
      .put(`session/renew/${session}`, null)
      .catch(() => undefined);
  }

  /** Only {@link holdOn} acquires the lock, so the same session means that it was never released. */
  async isHeld(through: Machine): Promise<boolean> {
    return this.#held !== undefined && (await this.#owner(through)) === this.#held.session;
  }
}
