/** Displays paths, and reads those that a user types. Pure. */
import { maskControls } from '../../../shared/clean.js';
import type { KeyPair } from '../../../shared/live/key-operations.js';
import { likePair, pathOf } from '../../../shared/live/key-paths.js';

interface Crumb {
  readonly name: string;
  readonly prefix: string;
}

/** Returns the breadcrumbs of a prefix: `a/b/` → a (`a/`), b (`a/b/`). */
export function crumbs(prefix: string): Crumb[] {
  const parts = prefix.split('/').slice(0, -1);
  return parts.map((name, i) => ({
    name: name === '' ? '·' : name,
    prefix: `${parts.slice(0, i + 1).join('/')}/`,
  }));
}

/** Returns the folder that a user typed: `/a/b` → `a/b/`. */
export const asFolder = (typed: string): string => typed.replace(/\/*$/, '/').replace(/^\/+/, '');

/** Returns whether every part of a new name can be written in a URL. */
export const isUsableName = (name: string): boolean =>
  name.split('/').every((part) => !/^\.{0,2}$/.test(part));

/** Marks control characters, so that two different keys do not look alike. */
export const shownName = (path: string): string => maskControls(path, '\ufffd');

/** Returns the paths that are not inside another of them. */
export function outermost(paths: readonly string[]): string[] {
  const all = new Set(paths);
  return paths.filter((path) => pathOf(path, all) === path);
}

/**
 * Returns where paths go. For one path, `typed` is its new path, or the folder for a key. Several go into that folder, and keep their
 * names below `prefix`.
 */
export function destinations(paths: readonly string[], prefix: string, typed: string): KeyPair[] {
  const folder = asFolder(typed);
  return paths.map((from) =>
    paths.length > 1
      ? { from, to: folder + from.slice(prefix.length) }
      : likePair({ from, to: typed.replace(/^\/+/, '') }),
  );
}
