/** What changing a setting does to the agents of a running cluster. */
import { type Message, msg } from '../text/message.js';

/**
 * `none`: the agents keep running as they are, although files, firewall rules or tokens may change. `move`: they restart, and their data or
 * files move. `refused`: the plan is blocked.
 */
export type Effect = 'none' | 'reload' | 'restart' | 'move' | 'refused';

/** An effect, or the usual one followed by the one that some values have. */
export type OnChange = Effect | readonly [Effect, Effect];

const USUALLY: Readonly<Record<Effect, Message | undefined>> = {
  // Most settings restart nothing; saying so under each would hide the ones that do.
  none: undefined,
  reload: msg`A change reloads the agents without a restart.`,
  restart: msg`A change restarts the affected agents in turn.`,
  move: msg`A change restarts the agents in turn, and moves the data.`,
  refused: msg`It cannot be changed on a running cluster.`,
};

/** Returns the sentence that follows the help of a setting's field. */
export const effectText = (onChange: OnChange): Message | undefined =>
  USUALLY[typeof onChange === 'string' ? onChange : onChange[0]];
