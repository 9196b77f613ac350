/** The operations, when each is possible, and what it does to the number of nodes. Pure. */

export interface Shape {
  readonly servers: number;
  readonly clients: number;
}

/** Every cluster begins like this. */
export const START: Shape = { servers: 3, clients: 1 };
/** Enough to move the servers of {@link START} to new hosts. */
export const HOSTS = 7;
const MAX_NODES = 5;
const MAX_CLIENTS = 2;

const nodesOf = ({ servers, clients }: Shape): number => servers + clients;

/** Returns the smallest number of servers whose loss ends the quorum. */
export const fatalLoss = (servers: number): number => Math.ceil(servers / 2);

/** Returns whether `change-role` makes a client a server; otherwise it makes a server a client. */
export const promotes = ({ servers, clients }: Shape): boolean => clients > 0 && servers <= 3;

const changed = (shape: Shape, servers: number, clients: number): Shape => ({
  servers: shape.servers + servers,
  clients: shape.clients + clients,
});

const same = (shape: Shape): Shape => shape;

const RULES = {
  'add-server': (shape) => changed(shape, 1, 0),
  'remove-server': (shape) => changed(shape, -1, 0),
  'replace-host': (shape) => (shape.servers >= 3 ? shape : null),
  migrate: (shape) => (nodesOf(shape) + shape.servers <= HOSTS ? shape : null),
  'change-role': (shape) => (promotes(shape) ? changed(shape, 1, -1) : changed(shape, -1, 1)),
  'add-client': (shape) => changed(shape, 0, 1),
  'remove-client': (shape) => changed(shape, 0, -1),
  rotate: same,
  'acl-reset': same,
  'restore-older': same,
  'restore-wiped': same,
  recover: (shape) => (shape.servers >= 2 ? shape : null),
  'expire-certificates': same,
  reconfigure: same,
  'restart-all': same,
} satisfies Record<string, (shape: Shape) => Shape | null>;

export type Operation = keyof typeof RULES;

export const isOperation = (name: string): name is Operation => Object.hasOwn(RULES, name);

export const OPERATIONS: readonly Operation[] = Object.keys(RULES).filter(isOperation);

/** Returns the shape after an operation; null if the operation is not possible. */
export function shapeAfter(shape: Shape, operation: Operation): Shape | null {
  const next = RULES[operation](shape);
  if (next === null) return null;
  const { servers, clients } = next;
  return servers >= 1 && clients >= 0 && clients <= MAX_CLIENTS && nodesOf(next) <= MAX_NODES ? next : null;
}

/** Reads a list such as `migrate,rotate`. @throws Error for an unknown name */
export function readOperations(list: string): Operation[] {
  return list.split(',').map((name) => {
    if (isOperation(name)) return name;
    throw new Error(`Unknown operation "${name}". Operations: ${OPERATIONS.join(', ')}`);
  });
}
