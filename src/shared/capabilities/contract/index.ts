/**
 * A capability is something that a plan deploys beside the agents. Its contract has one part for each layer, so that reading a document
 * does not load the planner. Every member is required: `null` states that a capability has nothing to do there.
 */

/** Core calls the capabilities in this order. It determines the order of steps: add new names at the end. */
export const CAPABILITY_NAMES = [
  'port-guard',
  'dns',
  'scheduled-snapshots',
  'registrar',
  'applications',
  'tunnel',
] as const;

export type CapabilityName = (typeof CAPABILITY_NAMES)[number];

/** One layer's part of every capability. */
export type Parts<Part> = Readonly<Record<CapabilityName, Part>>;

/**
 * Returns one member of every capability that implements it.
 * @param first goes before the others
 */
export function hooks<Part, Member extends keyof Part>(
  parts: Parts<Part>,
  member: Member,
  first: CapabilityName = CAPABILITY_NAMES[0],
): NonNullable<Part[Member]>[] {
  return [first, ...CAPABILITY_NAMES.filter((name) => name !== first)]
    .map((name) => parts[name][member])
    .filter((hook) => hook !== null && hook !== undefined);
}

/** Combines the keys that several capabilities contribute to one object. */
export const combined = <T extends object>(parts: readonly T[]): Partial<T> => Object.assign({}, ...parts);
