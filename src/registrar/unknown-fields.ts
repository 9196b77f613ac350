/**
 * The fields of a check that the agent is too old for. Since 1.7.0, Consul refuses a registration with a field that it does not know,
 * and names the field. The registrar learns from that, because its token may not read the agent's version.
 */
import type { CheckDefinition, ServiceDefinition } from '../shared/capabilities/registrar/labels/types.js';
import type { AgentState } from './agent.js';
import type { HttpError } from './http.js';

/** A check still works without these. The versions are from Consul's changelog. */
const NEWER_FIELDS = [
  'TLSServerName', // 1.10.0
  'FailuresBeforeWarning', // 1.11.0
  'DisableRedirects', // 1.9.17, 1.10.10 and 1.11.5
] as const satisfies readonly (keyof CheckDefinition)[];

type NewerField = (typeof NEWER_FIELDS)[number];

export class UnknownFields {
  readonly #fields = new Set<NewerField>();

  /** Records the field that a refusal names, and returns it; undefined if leaving out a further field would not help. */
  learnFrom({ status, message }: HttpError): NewerField | undefined {
    const field = NEWER_FIELDS.find((one) => message.includes(`unknown field "${one}"`));
    if (status !== 400 || field === undefined || this.#fields.has(field)) return undefined;
    this.#fields.add(field);
    return field;
  }

  /** Consul before 1.7.0 ignores `DisableRedirects` without a word. Only an agent that reports its checks' intervals is surely newer. */
  mayFollowRedirects({ checks }: AgentState): boolean {
    return this.#fields.has('DisableRedirects') || checks.every(({ Interval }) => Interval === undefined);
  }

  /** Call when the agent may have restarted, perhaps with another version. */
  forget(): void {
    this.#fields.clear();
  }

  /** Returns a service without these fields; the same object if it has none. */
  removeFrom(service: ServiceDefinition): ServiceDefinition {
    const fields = [...this.#fields];
    if (!service.Checks.some((check) => fields.some((field) => field in check))) return service;
    const Checks = service.Checks.map((check) => {
      const known = { ...check };
      for (const field of fields) delete known[field];
      return known;
    });
    return { ...service, Checks };
  }
}
