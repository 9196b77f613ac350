import type { HttpResponse } from './types.js';

/** Parses a response as `curl -i` or nc prints it; skips interim `100 Continue` headers. null if it is not HTTP. */
export function parseHttp(raw: string): HttpResponse | null {
  let rest = raw;
  for (;;) {
    const status = /^HTTP\/(?:1\.[01]|[23]) (\d{3})[^\n]*(?:\n|$)/.exec(rest);
    if (status === null) return null;
    const end = /\r?\n\r?\n/.exec(rest);
    const head = end === null ? rest : rest.slice(0, end.index);
    const body = end === null ? '' : rest.slice(end.index + end[0].length);
    const code = Number(status[1]);
    if (code >= 100 && code < 200) {
      rest = body;
      continue;
    }
    const headers: Record<string, string> = Object.create(null);
    for (const line of head.split(/\r?\n/).slice(1)) {
      const at = line.indexOf(':');
      if (at <= 0) continue;
      const [name, value] = [line.slice(0, at).toLowerCase(), line.slice(at + 1).trim()];
      headers[name] = headers[name] === undefined ? value : `${headers[name]}, ${value}`;
    }
    return { status: code, headers, body };
  }
}
