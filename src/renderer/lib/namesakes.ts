/** Tells apart open clusters that have the same name. Pure. */
import type { TabList } from '../../shared/ipc/index.js';

type Tab = Pick<TabList['listed'][number], 'id' | 'name' | 'path' | 'address'>;

const pathEnd = ({ path }: Tab, parts: number): string | undefined =>
  path?.split(/[\\/]/).slice(-parts).join('/');

/** In the order of preference. */
const MARKS: readonly ((tab: Tab) => string | undefined)[] = [
  (tab) => pathEnd(tab, 1),
  (tab) => pathEnd(tab, 2),
  ({ address }) => address?.replace(/^\w+:\/\//, ''),
  ({ path }) => path,
];

/** Returns the file or address of a tab's cluster if another tab has the same name; otherwise undefined. */
export function distinction(id: number, tabs: readonly Tab[]): string | undefined {
  const own = tabs.find((tab) => tab.id === id);
  const others = tabs.filter((tab) => tab !== own && tab.name === own?.name);
  if (own === undefined || others.length === 0) return undefined;
  return MARKS.find((mark) => mark(own) !== undefined && others.every((tab) => mark(tab) !== mark(own)))?.(
    own,
  );
}
