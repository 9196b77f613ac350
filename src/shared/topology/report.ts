/** Collects findings: limited in number, each with its position in the source text. */
import { type Message, msg } from '../text/message.js';

export type Severity = 'error' | 'warning';

/** One finding of validation. `line` and `column` are 1-based; absent for documents without source text. */
export interface Finding {
  readonly code: string;
  readonly severity: Severity;
  readonly message: Message;
  /** Path into the document, e.g. `['datacenters', 0, 'nodes', 2, 'name']`. */
  readonly path: readonly (string | number)[];
  readonly line?: number;
  readonly column?: number;
}

export type Path = readonly (string | number)[];
export interface Place {
  readonly line: number;
  readonly column: number;
}
/** Returns the position of a path in the text; `key` selects the key of the last segment instead of its value. */
export type Locate = (path: Path, at: 'key' | 'value') => Place | undefined;

/** Maximum number of findings: without a limit, a malicious document could cause one per byte. */
export const MAX_FINDINGS = 200;

export interface FindingOptions {
  readonly severity?: Severity;
  /** Point at the key instead of the value. */
  readonly at?: 'key' | 'value';
  /** Explicit position, if the path does not determine it (syntax errors, duplicate keys). */
  readonly place?: Place | undefined;
}

/** Collects the findings of a document up to a limit, each with its position in the text. */
export class Report {
  readonly #findings: Finding[] = [];
  #dropped = 0;
  #errors = 0;
  #origin: (path: Path) => Path | undefined = () => undefined;
  readonly #seen = new Set<string>();

  constructor(private readonly locate: Locate = () => undefined) {}

  /** Reports findings about generated parts at the path that they come from, and only once. */
  redirect(origin: (path: Path) => Path | undefined): void {
    this.#origin = origin;
  }

  /** `message` may be a function, so that expensive suggestions are computed only for findings that are kept. */
  add(code: string, given: Path, message: Message | (() => Message), options: FindingOptions = {}): void {
    const origin = this.#origin(given);
    const path = origin ?? given;
    const key = `${code} ${path.join('/')}`;
    if (origin !== undefined && this.#seen.has(key)) return;
    this.#seen.add(key);
    const severity = options.severity ?? 'error';
    if (severity === 'error') this.#errors++;
    if (this.#findings.length >= MAX_FINDINGS) {
      this.#dropped++;
      return;
    }
    const place = options.place ?? this.locate(path, options.at ?? 'value');
    const text = typeof message === 'function' ? message() : message;
    this.#findings.push({ code, severity, message: text, path: [...path], ...place });
  }

  warn(code: string, path: Path, message: Message): void {
    this.add(code, path, message, { severity: 'warning' });
  }

  get hasErrors(): boolean {
    return this.#errors > 0;
  }

  /** Returns the findings in text order, followed by one with the number of omitted findings, if any. */
  findings(): readonly Finding[] {
    const order = (f: Finding) => (f.line ?? 0) * 100_000 + (f.column ?? 0);
    const sorted = [...this.#findings].sort((a, b) => order(a) - order(b));
    if (this.#dropped === 0) return sorted;
    const message =
      this.#dropped === 1
        ? msg`1 more finding is not shown`
        : msg`${this.#dropped} more findings are not shown`;
    const severity: Severity = this.hasErrors ? 'error' : 'warning';
    const last = sorted.at(-1);
    const place =
      last?.line === undefined || last.column === undefined ? {} : { line: last.line, column: last.column };
    return [...sorted, { code: 'too-many-findings', severity, message, path: [], ...place }];
  }
}
