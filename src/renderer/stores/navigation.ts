/** Which views the open cluster can use, and how the navigation groups them into pages. */
import { canRun, type Offers, type Operation } from '../../shared/availability.js';
import { VIEW_GROUPS, type View } from './ui.js';

/** The operation without which a view has nothing to show. The plan also shows adoptions and restarts. */
const REQUIRED: Partial<Record<View, Operation>> = { plan: 'adopt', access: 'apply', export: 'export' };

/** Views that share a page, as its tabs. */
const TABS: readonly (readonly View[])[] = [
  ['plan', 'history'],
  ['metrics', 'logs'],
];

/** The view that is opened for the explanation of all hidden ones. It has the dialog for a management token, which any cluster can use. */
export const EXPLANATION: View = 'access';

export const isUsable = (view: View, offers: Offers): boolean => canRun(REQUIRED[view] ?? 'status', offers);

/** Returns the usable views of the page that has this view. */
export const tabsOf = (view: View, offers: Offers): readonly View[] =>
  (TABS.find((tabs) => tabs.includes(view)) ?? [view]).filter((one) => isUsable(one, offers));

/** Returns the groups of the navigation. A page is named after its first usable view. */
export const pageGroups = (offers: Offers): readonly (readonly View[])[] =>
  VIEW_GROUPS.map((group) => group.filter((view) => tabsOf(view, offers)[0] === view)).filter(
    (group) => group.length > 0,
  );
