/** The document's application, with the token of its env file. It remembers every write that Consul acknowledged. */
import { Agent } from './agent.js';
import type { Machine } from './machine.js';
import { repeatWhile } from './repeat.js';

export const SERVICE = 'shop';
const PREFIX = 'shop/';
/** The service that is resolved, and the lock that is held, during each operation. */
export const RESOLVED = 'storefront';
export const LOCK = 'locks/leader';
export const ENV_FILE = '/opt/consul/applications/shop.env';

/** Its entry in the document, without hosts. It reads the agents to learn their IDs and the Raft term. */
export const GRANTS = {
  name: 'shop',
  services: [SERVICE, RESOLVED],
  keys: { write: [PREFIX, 'locks/'] },
  locks: true,
  readAgent: true,
};

/** Returns the token in the env files of these hosts. @throws Error unless all have the same one */
async function tokenOn(machines: readonly Machine[]): Promise<string> {
  const found = await Promise.all(
    machines.map((machine) => machine.run(`sed -n 's/^CONSUL_HTTP_TOKEN=//p' ${ENV_FILE}`)),
  );
  const [token = ''] = found;
  if (token === '' || found.some((other) => other !== token))
    throw new Error(`the env files on ${machines.map(({ name }) => name).join(', ')} do not have one token`);
  return token;
}

export class Application {
  /** Keys that have to be there. Each is written once, with its own name as the value. */
  #expected = new Set<string>();
  /** Keys that a restore has to have removed. */
  #undone = new Set<string>();
  #written = 0;

  constructor(public token: string) {}

  /** Starts with the token that apply wrote on its hosts. */
  static async start(machines: readonly Machine[]): Promise<Application> {
    return new Application(await tokenOn(machines));
  }

  /** @throws Error unless every host's env file has the token that the application is using */
  async checkEnvFiles(machines: readonly Machine[]): Promise<void> {
    if ((await tokenOn(machines)) !== this.token) throw new Error('the env files have another token');
  }

  /** Reads its env files again, as after an ACL reset. */
  async restart(machines: readonly Machine[]): Promise<void> {
    this.token = await tokenOn(machines.filter((machine) => machine.isReachable));
  }

  on(machine: Machine): Agent {
    return new Agent(machine, this.token);
  }

  /** Writes a new key through the agent on a host. @throws Error unless Consul acknowledges it */
  async write(machine: Machine): Promise<void> {
    this.#written += 1;
    const key = `${PREFIX}${this.#written}`;
    if ((await this.on(machine).put<boolean>(`kv/${key}`, key)) !== true)
      throw new Error(`${machine.name} did not acknowledge ${key}`);
    this.#expected.add(key);
  }

  /** Writes through the hosts in turn while `work` runs. A write may fail; one that is acknowledged has to stay. */
  async writingWhile(machines: () => readonly Machine[], work: () => Promise<void>): Promise<void> {
    await repeatWhile(machines, (machine) => this.write(machine), work);
  }

  /** Returns the intact keys: with `stale` those that a server holds itself, with `consistent` those of the leader. */
  async read(machine: Machine, mode: 'stale' | 'consistent'): Promise<Set<string>> {
    const entries = await this.on(machine).get<{ Key: string; Value: string | null }[] | null>(
      `kv/${PREFIX}?recurse&${mode}`,
    );
    const intact = (entries ?? []).filter(({ Key, Value }) => atob(Value ?? '') === JSON.stringify(Key));
    return new Set(intact.map(({ Key }) => Key));
  }

  acknowledged(): ReadonlySet<string> {
    return new Set(this.#expected);
  }

  /** After a restore: exactly the writes up to the snapshot count. */
  rewindTo(saved: ReadonlySet<string>): void {
    this.#undone = new Set([...this.#undone, ...this.#expected].filter((key) => !saved.has(key)));
    this.#expected = new Set(saved);
  }

  /** After the loss of the quorum: writes that reached only the lost servers may be gone. */
  expectOnly(held: ReadonlySet<string>): void {
    this.#expected = new Set([...this.#expected].filter((key) => held.has(key)));
  }

  /** @throws Error if an acknowledged write is missing, or one that a restore undid is there */
  verify(found: ReadonlySet<string>): void {
    const some = (keys: readonly string[]): string => keys.slice(0, 10).join(', ');
    const lost = [...this.#expected].filter((key) => !found.has(key));
    if (lost.length > 0)
      throw new Error(`${lost.length} of ${this.#expected.size} acknowledged writes are lost: ${some(lost)}`);
    const kept = [...this.#undone].filter((key) => found.has(key));
    if (kept.length > 0) throw new Error(`writes after the restored snapshot are there: ${some(kept)}`);
  }
}
