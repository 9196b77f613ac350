/** Shortens the firewall rules of a large plan for display. */
import { msg } from '../text/index.js';
import { stepWith } from './builder.js';
import type { Plan, Step } from './types.js';

/** More than a host has with `networks`. */
const SHOWN_RULES = 100;
const SHOWN_COMMANDS = 4;
const SHOWN_CHARACTERS = 1000;

function abridgedStep(step: Step): Step {
  const { action } = step;
  if (action.kind === 'record' && action.state.rules.length > SHOWN_RULES) {
    const state = { ...action.state, rules: action.state.rules.slice(0, SHOWN_RULES) };
    return stepWith(step, { action: { ...action, state } });
  }
  if (action.kind !== 'firewall-open' && action.kind !== 'firewall-close') return step;
  if (action.rules.length <= SHOWN_RULES) return step;
  const rules = action.rules.slice(0, SHOWN_RULES);
  const list = msg`${rules.join('\n')}${'\n'}${msg`… and ${action.rules.length - SHOWN_RULES} more rules`}`;
  // A slice would keep the whole command in memory.
  const commands = step.commands
    .slice(0, SHOWN_COMMANDS)
    .map((line) =>
      line.length > SHOWN_CHARACTERS ? [...line.slice(0, SHOWN_CHARACTERS), ' …'].join('') : line,
    );
  return stepWith(step, {
    action: { ...action, rules },
    ...(action.kind === 'firewall-open' ? { after: list } : { before: list }),
    commands: [...commands, `# …   raftyard plan FILE --verbose --host ${step.host}`],
  });
}

/** Returns a plan that is small enough to send to the window. It keeps its ID, and must not be applied. */
export const abridged = (plan: Plan): Plan =>
  plan.large === true ? { ...plan, steps: plan.steps.map(abridgedStep) } : plan;
