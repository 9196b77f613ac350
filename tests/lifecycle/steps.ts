/** A step is an operation with the disturbances that accompany it. Declares which disturbances apply to which operation. Pure. */
import { OPERATIONS, type Operation, readOperations, type Shape, START, shapeAfter } from './shape.js';

/** Edits that can be undone in the document. `replace-host` is not among them: its old host is dead. */
const REVERSIBLE: readonly Operation[] = [
  'add-server',
  'remove-server',
  'migrate',
  'change-role',
  'add-client',
  'remove-client',
];

/** The operations that consist of an edit and an apply. */
export const EDITS: readonly Operation[] = [...REVERSIBLE, 'replace-host', 'reconfigure'];

const APPLIES_TO = {
  'empty-home': OPERATIONS,
  unreachable: OPERATIONS,
  'kill-continue': OPERATIONS,
  'kill-back': REVERSIBLE,
  // Besides the edits, the operations whose commands can undo a revision: rotate, acl-reset and destroy.
  'old-document': [...EDITS, 'rotate', 'acl-reset', 'restore-wiped'],
  // The operations that can change a secret.
  'old-secrets': [...EDITS, 'rotate', 'acl-reset', 'restore-wiped', 'expire-certificates'],
} satisfies Record<string, readonly Operation[]>;

export type Disturbance = keyof typeof APPLIES_TO;

const isDisturbance = (name: string): name is Disturbance => Object.hasOwn(APPLIES_TO, name);

/** In the order in which they happen. */
export const DISTURBANCES: readonly Disturbance[] = Object.keys(APPLIES_TO).filter(isDisturbance);

export interface Step {
  readonly operation: Operation;
  readonly disturbances: readonly Disturbance[];
}

export function appliesTo(disturbance: Disturbance, operation: Operation): boolean {
  const operations: readonly Operation[] = APPLIES_TO[disturbance];
  return operations.includes(operation);
}

/** Returns the name of a step, such as `migrate+kill-continue`. */
export const nameOf = ({ operation, disturbances }: Step): string => [operation, ...disturbances].join('+');

/** Returns the shape after a step; null if its operation is not possible. */
export function shapeAfterStep(shape: Shape, { operation, disturbances }: Step): Shape | null {
  const next = shapeAfter(shape, operation);
  return next !== null && disturbances.includes('kill-back') ? shape : next;
}

/** An operation that is taken back is not continued, and outdates nothing. */
export const excludes = (one: Disturbance, other: Disturbance): boolean =>
  [one, other].includes('kill-back') &&
  [one, other].some((name) => ['kill-continue', 'old-document', 'old-secrets'].includes(name));

function readStep(text: string): Step {
  const [first = '', ...names] = text.split('+');
  const [operation] = readOperations(first);
  if (operation === undefined) throw new Error(`"${text}" names no operation.`);
  for (const name of names) {
    if (!isDisturbance(name))
      throw new Error(`Unknown disturbance "${name}". Disturbances: ${DISTURBANCES.join(', ')}`);
    if (!appliesTo(name, operation)) throw new Error(`${name} does not apply to ${operation}.`);
    const other = names.filter(isDisturbance).find((one) => excludes(name, one));
    if (other !== undefined) throw new Error(`${name} and ${other} cannot accompany the same operation.`);
  }
  return { operation, disturbances: DISTURBANCES.filter((name) => names.includes(name)) };
}

/**
 * Reads a sequence that begins on a new cluster, such as `migrate+kill-continue,rotate`.
 * @throws Error if a name is unknown, a disturbance does not apply, or an operation is not possible at its place
 */
export function readSequence(list: string): Step[] {
  const sequence = list.split(',').map(readStep);
  let shape = START;
  for (const [index, step] of sequence.entries()) {
    const next = shapeAfterStep(shape, step);
    if (next === null)
      throw new Error(
        `Step ${index + 1}, ${step.operation}, is not possible (servers: ${shape.servers}, clients: ${shape.clients}).`,
      );
    shape = next;
  }
  return sequence;
}
