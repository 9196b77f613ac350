/** Channels for the window's tabs. A tab is a page of its own that holds at most one cluster. */
import { z } from 'zod';
import { ask } from './channel.js';
import { nothing, path, task } from './fields.js';

/** The dialogs that lead to a cluster that is not open yet. */
const STARTS = ['new', 'connect', 'import', 'recover', 'range'] as const;
export type Start = (typeof STARTS)[number];

/** `background`: another tab is shown; `hidden`: the window is hidden or minimized. */
export type Visibility = 'shown' | 'background' | 'hidden';

const text = z.string().max(4096);
const id = z.int().min(0);

const description = z.strictObject({
  /** `start`: the first screen, which the strip does not list. */
  kind: z.enum(['start', 'lab', 'cluster']),
  /** Name of the document's draft. */
  key: task.optional(),
  path: path.optional(),
  name: text.optional(),
  label: text.optional(),
  /** Of a cluster that is connected by address. */
  address: text.optional(),
  /** In the user's language. */
  health: z.strictObject({ tone: z.enum(['good', 'warn', 'bad', 'muted', 'accent']), text }).optional(),
  /** A dialog or a question waits for the user. */
  waiting: z.boolean().optional(),
});

/** What a page reports about itself. */
export type TabDescription = z.infer<typeof description>;

export interface TabState extends TabDescription {
  /** Whether closing would lose edits. It comes with the draft, which does not wait for the page to render. */
  readonly unsaved?: boolean;
}

/** The tabs, as one page sees them. */
export interface TabList {
  /** In the order of the strip. */
  readonly listed: readonly (TabState & { readonly id: number })[];
  /** The tab of the page that receives the list. */
  readonly own: number;
  readonly shown: number;
  /** The page lies below the shown one: the window's own page cannot be hidden like the others. */
  readonly covered: boolean;
}

export const tabChannels = {
  'tabs:describe': ask(description),
  'tabs:show': ask(z.strictObject({ id })),
  /** Shows the first screen, with a dialog if one is given. Open clusters stay open. */
  'tabs:start': ask(z.strictObject({ start: z.enum(STARTS).optional() })),
  /** Asks a tab to close its cluster. */
  'tabs:request-close': ask(z.strictObject({ id })),
  /** The page has closed its cluster: ends its connections and permissions. */
  'tabs:closed': ask(nothing),
};
