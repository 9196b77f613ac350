/** The selected rows of a listing. Pure. */

type Rows = readonly { readonly key: string }[];

export interface SelectedRows {
  readonly rows: Rows;
  /** Only keys of `rows`. */
  readonly keys: ReadonlySet<string>;
  /** All rows except `keys` are selected. Building a set of 100,000 keys would block the window. */
  readonly inverted: boolean;
}

export const NO_SELECTION: SelectedRows = { rows: [], keys: new Set(), inverted: false };

export const countOf = ({ rows, keys, inverted }: SelectedRows): number =>
  inverted ? rows.length - keys.size : keys.size;

/** Returns the selected paths in the order of the rows. */
export const pathsOf = ({ rows, keys, inverted }: SelectedRows): string[] =>
  rows.map(({ key }) => key).filter((key) => keys.has(key) !== inverted);

/** Carries a selection over to a later listing. Rows that are new in it are never selected. */
export function selectionIn(rows: Rows, selected: SelectedRows): SelectedRows {
  if (rows === selected.rows) return selected;
  if (countOf(selected) === 0) return NO_SELECTION;
  const { inverted } = selected;
  const before = new Set(pathsOf(selected));
  const keys = new Set(rows.map(({ key }) => key).filter((key) => before.has(key) !== inverted));
  return { rows, keys, inverted };
}
