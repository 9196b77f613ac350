/** Finds what refers to nodes and hosts that are about to be removed, and removes those references. */
import { type Message, msg } from '../text/message.js';
import { edit } from './document.js';
import type { DraftNode } from './draft.js';
import { fields, list, text, writtenAt } from './lenient.js';
import type { DocumentModel } from './read.js';
import type { Path } from './report.js';
import { show } from './text.js';

export interface Reference {
  readonly path: Path;
  /** Describes its removal. */
  readonly change: Message;
}

/** What a removal takes out of the document. */
export interface Removed {
  readonly nodes: readonly DraftNode[];
  /** Indexes in `hosts`. The nodes on them go too. */
  readonly hosts: readonly number[];
}

type Written = Pick<DocumentModel, 'value' | 'draft'>;

/** Returns the entries of the list at a path that are one of the names. */
function entriesNamed(value: unknown, path: Path, names: ReadonlySet<string | undefined>) {
  return list(writtenAt(value, path)).flatMap((name, index) =>
    typeof name === 'string' && names.has(name) ? [{ name: show(name), path: [...path, index] }] : [],
  );
}

function inApplications({ value }: Written, hosts: ReadonlySet<string | undefined>): Reference[] {
  return list(value['applications']).flatMap((entry, index) =>
    entriesNamed(value, ['applications', index, 'hosts'], hosts).map(({ name, path }) => ({
      path,
      change: msg`Remove ${name} from the application ${show(text(fields(entry)['name']) ?? '')}`,
    })),
  );
}

function inJumpHosts({ value, draft }: Written, hosts: ReadonlySet<string | undefined>): Reference[] {
  if (hosts.size === 0) return [];
  const shared = entriesNamed(value, ['ssh', 'jump'], hosts).map(({ name, path }) => ({
    path,
    change: msg`Remove ${name} from the jump hosts that all hosts share`,
  }));
  const own = draft.hosts.flatMap((host, index) =>
    (hosts.has(host.name) ? [] : entriesNamed(value, ['hosts', index, 'ssh', 'jump'], hosts)).map(
      ({ name, path }) => ({
        path,
        change: msg`Remove ${name} from the jump hosts of ${show(host.name ?? '')}`,
      }),
    ),
  );
  return [...shared, ...own];
}

/** An alias check of a node that has left is critical forever, which takes its service out of DNS. */
function inAliasChecks({ value }: Written, removed: ReadonlySet<DraftNode>): Reference[] {
  const names = new Set([...removed].map(({ name }) => name?.toLowerCase()));
  const skipped = new Set([...removed].map(({ path }) => writtenAt(value, path)));
  const found: Reference[] = [];
  // Checks can be in services and in the agent configuration, at any level of the document.
  const visit = (entry: unknown, path: Path, owner: string): void => {
    if (typeof entry !== 'object' || entry === null || skipped.has(entry)) return;
    const target = text(fields(entry)['alias_node']);
    const isCheck = path.at(-1) === 'check' || path.at(-2) === 'checks';
    if (isCheck && target !== undefined && names.has(target.toLowerCase()))
      found.push({
        path,
        change: msg`Remove the check of ${show(owner)} that is an alias of ${show(target)}`,
      });
    else
      for (const [key, inner] of Array.isArray(entry) ? entry.entries() : Object.entries(entry))
        visit(inner, [...path, key], text(fields(entry)['name']) ?? owner);
  };
  for (const [key, entry] of Object.entries(value))
    if (key !== 'hosts') visit(entry, [key], text(value['name']) ?? '');
  return found;
}

/** Returns the references that a removal would leave behind, in document order within each list. */
export function referencesTo(model: Written, removed: Removed): Reference[] {
  const { draft } = model;
  const hosts = new Set(removed.hosts.flatMap((index) => draft.hosts[index]?.name ?? []));
  const all = draft.datacenters.flatMap(({ nodes }) => nodes);
  const nodes = new Set([
    ...removed.nodes,
    ...all.filter(({ host }) => host !== undefined && hosts.has(host)),
  ]);
  const vacated = new Set([...nodes].map(({ host }) => host));
  for (const node of all) if (!nodes.has(node)) vacated.delete(node.host);
  // Applications lose a host anyway if its entry is removed, as a placeholder without an address is with its node.
  for (const { name = '', address } of draft.hosts)
    if (hosts.has(name) || address === '') vacated.delete(name);
  return [...inApplications(model, vacated), ...inAliasChecks(model, nodes), ...inJumpHosts(model, hosts)];
}

/** Removes references that {@link referencesTo} found in this text. Nodes and hosts keep their indexes. */
export function removeReferences(source: string, references: readonly Reference[]): string {
  return edit(source, (document) => {
    for (const { path } of references.toReversed()) {
      const parent = path.slice(0, -1);
      // Without its own list, a host would use the shared jump hosts.
      const keepsList = parent.at(-1) === 'jump';
      document.delete(list(document.get(parent)).length === 1 && !keepsList ? parent : path);
    }
  });
}
