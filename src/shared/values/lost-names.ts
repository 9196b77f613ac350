/** Which names lose their last instance, for every action that takes instances away. Pure. */

/** Tags by which applications find the one instance that takes writes. Other tags, such as versions, come and go. */
export const ROLE_TAGS = ['active', 'leader', 'master', 'primary'];

export interface NamedInstance {
  readonly service: string;
  readonly tags: readonly string[];
}

/** DNS also returns an instance that warns. Its checks must include those of its node. */
export const serves = ({ checks }: { readonly checks: readonly { readonly status: string }[] }): boolean =>
  checks.every(({ status }) => status !== 'critical');

/** DNS ignores the case of a name. */
const lower = (name: string): string => name.toLowerCase();

/** Returns the names that lead to an instance, such as `db` and `primary.db`. */
export const namesOf = ({ service, tags }: NamedInstance): string[] => [
  service,
  ...tags.map(lower).flatMap((tag) => (ROLE_TAGS.includes(tag) ? `${tag}.${service}` : [])),
];

/** Returns the names of the leaving instances that no staying one has. A lost service stands for its tags. */
export function lostNames(leaving: readonly NamedInstance[], staying: readonly NamedInstance[]): string[] {
  const kept = new Set(staying.flatMap(namesOf).map(lower));
  const isLost = (name: string): boolean => !kept.has(lower(name));
  const lost = leaving.flatMap((one) => (isLost(one.service) ? one.service : namesOf(one).filter(isLost)));
  return [...new Set(lost)].sort();
}
