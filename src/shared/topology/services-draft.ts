/** Services of a document that may have errors elsewhere, for cross-checks, cards and forms. */
import { type Fields, fields, list, text } from './lenient.js';
import type { Path } from './report.js';
import { type AnyCheckKind, kindsOf } from './services-shape.js';

export interface DraftCheck {
  readonly path: Path;
  /** Keys as written, including unknown ones. */
  readonly keys: readonly string[];
  /** The first kind that its keys define, in either spelling. */
  readonly kind: AnyCheckKind | undefined;
  readonly written: Fields;
  readonly interval: string | undefined;
  readonly timeout: string | undefined;
  readonly ttl: string | undefined;
}

export interface DraftService {
  readonly path: Path;
  readonly name: string | undefined;
  readonly id: string | undefined;
  readonly tags: readonly (string | undefined)[];
  readonly hasMeta: boolean;
  readonly written: Fields;
  /** Those of `checks`, then that of `check`. */
  readonly checks: readonly DraftCheck[];
}

function draftCheck(value: unknown, path: Path): DraftCheck {
  const written = fields(value);
  return {
    path,
    keys: Object.keys(written),
    kind: kindsOf(Object.keys(written))[0],
    written,
    interval: text(written['interval']),
    timeout: text(written['timeout']),
    ttl: text(written['ttl']),
  };
}

/** Returns the readable services of a possibly invalid document, with their paths in it. */
export function draftServices(value: unknown, path: Path): DraftService[] {
  return list(value).map((entry, index) => {
    const written = fields(entry);
    const name = text(written['name']);
    const at: Path = [...path, index];
    return {
      path: at,
      name,
      id: text(written['id']) ?? name,
      tags: list(written['tags']).map(text),
      hasMeta: Object.keys(fields(written['meta'])).length > 0,
      written,
      checks: [
        ...list(written['checks']).map((check, i) => draftCheck(check, [...at, 'checks', i])),
        ...(written['check'] === undefined ? [] : [draftCheck(written['check'], [...at, 'check'])]),
      ],
    };
  });
}
