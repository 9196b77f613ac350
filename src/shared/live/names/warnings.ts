/** Decides what it means that all instances of a service only warn. Pure. */
import type { NameVerdict } from './types.js';

/** Returns whether warnings leave `?passing` empty, although DNS answers. Nobody connects to an instance without a port. */
export const hasNonePassing = ({ instances, troubled }: NameVerdict): boolean =>
  troubled.length === instances &&
  troubled.some(({ standing, portless }) => standing === 'warning' && !portless);

/** What shows whether the callers of a service need an instance that passes. */
export interface WarningFacts {
  /** A check of the service itself does not pass, and not only one of its nodes. */
  readonly hasOwnFailure: boolean;
  /** The servers have recursors or listen on port 53, so applications seem to use DNS. */
  readonly hasNameServer: boolean;
  /** Applications were seen to use the HTTP API, which only `doctor` can see. */
  readonly hasApiCallers?: boolean | undefined;
}

/**
 * Returns whether it is a failure that warnings empty `?passing` for a service. A warning of a whole node, such as one about its disk, is
 * none where the applications use DNS.
 */
export const warningsFail = (
  verdict: NameVerdict,
  { hasOwnFailure, hasNameServer, hasApiCallers = false }: WarningFacts,
): boolean => hasNonePassing(verdict) && (hasOwnFailure || hasApiCallers || !hasNameServer);
