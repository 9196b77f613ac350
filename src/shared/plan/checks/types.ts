/** One row of the preflight result, and the input from which a host's rows are made. */
import type { DesiredNode } from '../../desired/types.js';
import type { ErrorEnvelope } from '../../errors.js';
import { type Message, msg } from '../../text/index.js';
import type { Node, Topology } from '../../topology/types.js';
import type { ReachableFacts } from '../facts.js';

export type CheckSeverity = 'ok' | 'note' | 'warning' | 'blocker';

export type CheckName =
  | 'reachable'
  | 'clock'
  | 'root'
  | 'docker'
  | 'docker-boot'
  | 'image'
  | 'ports'
  | 'firewall'
  | 'dns'
  | 'address'
  | 'source'
  | 'disk'
  | 'container'
  | 'volume'
  | 'workdir'
  | 'system';

export interface HostCheck {
  readonly host: string;
  readonly check: CheckName;
  readonly severity: CheckSeverity;
  readonly message: Message;
  /** Suggested action, in one sentence. */
  readonly hint?: Message;
  /** Why the login failed; only for the check `reachable`. */
  readonly cause?: ErrorEnvelope['code'];
}

export interface Subject {
  readonly topology: Topology;
  readonly facts: ReachableFacts;
  /** Node on this host; undefined for a host that is only a jump host. */
  readonly node: Node | undefined;
  readonly advertise: string;
  /** Desired state of that node. */
  readonly desired: DesiredNode | undefined;
  /** The node's container was adopted, or the plan adopts it: it stays as it is. */
  readonly adopted: boolean;
  /** The image is sent from this computer. */
  readonly archive: boolean;
  readonly add: (check: CheckName, severity: CheckSeverity, message: Message, hint?: Message) => void;
}

/** Adds a blocker with the message of an error that occurred on the host. */
export const addProblem = (add: Subject['add'], check: CheckName, { message, hint }: ErrorEnvelope): void =>
  add(check, 'blocker', msg`${message}`, hint === undefined ? undefined : msg`${hint}`);

/** Returns the check of a host that could not be reached or refused the login. */
export const failedLogin = (host: string, { code, message, hint }: ErrorEnvelope): HostCheck => ({
  host,
  check: 'reachable',
  severity: 'blocker',
  message: msg`${message}`,
  ...(hint === undefined ? {} : { hint: msg`${hint}` }),
  cause: code,
});
