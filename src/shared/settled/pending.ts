/** What a change waits for, and what is left when the wait ends. */
import { firstOf, type Message, msg, type Text } from '../text/index.js';

export type Condition = 'leader' | 'voters' | 'members' | 'catalog' | 'dns' | 'tokens';

export const ALL_CONDITIONS: readonly Condition[] = [
  'leader',
  'voters',
  'members',
  'catalog',
  'dns',
  'tokens',
];

/** A condition that a cluster had not met when the wait for it ended. */
export interface Pending {
  readonly condition: Condition;
  readonly datacenter: string;
  /** Absent if it concerns the whole datacenter. */
  readonly node?: string;
  readonly message: Text;
}

/** What an operation waits for after its change. */
export interface Expectation {
  readonly datacenters: readonly string[];
  readonly conditions: readonly Condition[];
  readonly withinMs: number;
  /**
   * The nodes to wait for, if the operation knows them. Otherwise the cluster is also read before the change, and whatever was wrong then
   * is not waited for.
   */
  readonly nodes?: {
    /** The change starts, restarts, registers or removes their agents. */
    readonly changed: readonly string[];
    /** They worked before and must work afterwards. Their catalog entries and DNS are not judged, since nobody has read them before. */
    readonly others?: readonly string[];
  };
  /** Hosts that could not be reached before the change. They are not contacted. */
  readonly away?: readonly string[];
  /** Called once if the wait takes long enough for the user to notice it. */
  readonly onWait?: () => void;
}

const MAX_LINES = 10;

/** Returns the lines that tell the user what is pending. */
export function pendingLines(pending: readonly Pending[] = []): Message[] {
  const lines = pending.slice(0, MAX_LINES).map(({ message }) => msg`Still pending: ${message}`);
  const others = new Set(pending.slice(MAX_LINES).map(({ node, datacenter }) => node ?? datacenter));
  return others.size === 0 ? lines : [...lines, msg`More is pending on ${firstOf([...others])}.`];
}
