/** Serves the window's page from dist/renderer under a custom scheme: without file:// and without network access. */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { extname, normalize, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

export const SCHEME = 'raftyard-app';
export const ORIGIN = `${SCHEME}://app`;
/** Scheme of the embedded Consul UI. */
export const CONSUL_SCHEME = 'raftyard-consul';
const ROOT = fileURLToPath(new URL('../../renderer', import.meta.url));

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
  '.woff': 'font/woff',
};

/** Returns the content security policy: only the page's own files; styles created at run time need this response's nonce. */
export function policy(nonce: string): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self' data: blob:",
    "font-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}

/** Returns the file below the root folder for a URL; null for any other URL. */
export function fileOf(url: string, root = ROOT): string | null {
  const { host, pathname } = new URL(url);
  if (host !== 'app') return null;
  let path: string;
  try {
    path = decodeURIComponent(pathname);
  } catch {
    return null;
  }
  if (path.includes('\0') || path.includes('\\')) return null;
  const wanted = normalize(`${root}${sep}${path === '/' ? 'index.html' : path}`);
  return wanted.startsWith(`${root}${sep}`) && !path.split('/').includes('..') ? wanted : null;
}

/** The links that fetch the code of the canvas early; see vite.config.ts. */
const PRELOADS = /<link rel="modulepreload"[^>]*>/g;

/** Responds to a request of the page. @param opensDocument whether the page is expected to start with a document */
export async function servePage(
  request: { readonly url: string; readonly method: string },
  opensDocument: boolean,
): Promise<Response> {
  const file = request.method === 'GET' ? fileOf(request.url) : null;
  if (file === null) return new Response('not here', { status: 404 });
  const nonce = randomBytes(16).toString('base64');
  const headers = {
    'content-type': TYPES[extname(file)] ?? 'application/octet-stream',
    'content-security-policy': policy(nonce),
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-store',
  };
  try {
    const content = await readFile(file);
    if (!file.endsWith('.html')) return new Response(new Uint8Array(content), { headers });
    const html = content.toString('utf8').replaceAll('__STYLE_NONCE__', nonce);
    return new Response(opensDocument ? html : html.replace(PRELOADS, ''), { headers });
  } catch {
    return new Response('not here', { status: 404 });
  }
}
