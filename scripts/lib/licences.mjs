/** The licences of what is shipped: the packages that are bundled into the command line and the app. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Licences that allow shipping a package unmodified with MIT-licensed Raftyard. */
export const ACCEPTED = new Set([
  '0BSD',
  'Apache-2.0',
  'BlueOak-1.0.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'CC0-1.0',
  'ISC',
  'MIT',
  'OFL-1.1',
  'Python-2.0',
  'Unlicense',
]);

function sourcesBelow(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(tsx?|css)$/.test(entry.name))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
}

/** `@scope/name` or `name` of an import. */
const packageOf = (specifier) => /^(@[^/]+\/[^/]+|[^./@][^/]*)/.exec(specifier)?.[1];

function importedBy(folder) {
  const found = new Set();
  for (const text of sourcesBelow(folder))
    for (const [, specifier] of text.matchAll(/(?:from|import)\s*\(?\s*['"]([^'"]+)['"]/g)) {
      const name = packageOf(specifier);
      if (name !== undefined && !name.startsWith('node:')) found.add(name);
    }
  return found;
}

/** Reads the legacy `licenses` list, which the lock file omits. */
function oldForm(folder) {
  const { licenses = [] } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return licenses.map(({ type }) => type).join(' OR ') || 'not said';
}

/** Resolves a package from another package's location in the lock file, as Node would. */
function locate(packages, from, name) {
  for (let at = from; ; at = at.slice(0, Math.max(0, at.lastIndexOf('/node_modules/')))) {
    const path = at === '' ? `node_modules/${name}` : `${at}/node_modules/${name}`;
    if (packages[path] !== undefined) return path;
    if (at === '') return undefined;
  }
}

/**
 * Every shipped package with its version and licence, by name.
 * @param root the project's folder
 * @returns {{ name: string, version: string, licence: string }[]}
 */
export function shippedPackages(root) {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  // The electron package only downloads the runtime, which has its own licence files.
  const imported = [...importedBy(join(root, 'src'))].filter((name) => name !== 'electron');
  const queue = imported.map((name) => locate(packages, '', name));
  const seen = new Map();
  for (let path = queue.shift(); path !== undefined || queue.length > 0; path = queue.shift()) {
    if (path === undefined || seen.has(path)) continue;
    const entry = packages[path];
    const name = path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length);
    seen.set(path, { name, version: entry.version, licence: entry.license ?? oldForm(join(root, path)) });
    for (const needed of Object.keys(entry.dependencies ?? {})) queue.push(locate(packages, path, needed));
  }
  const unique = new Map([...seen.values()].map((one) => [`${one.name}@${one.version}`, one]));
  return [...unique.values()].sort(
    (a, b) => a.name.localeCompare(b.name, 'en') || a.version.localeCompare(b.version, 'en'),
  );
}

/** Returns docs/reference/licences.md. */
export function licencesPage(root) {
  const packages = shippedPackages(root);
  const rows = [...new Set(packages.map(({ licence }) => licence))].sort().map((licence) => {
    const names = packages.filter((one) => one.licence === licence).map(({ name }) => name);
    return `| ${licence} | ${[...new Set(names)].join(', ')} |`;
  });
  return [
    '# Third-party licenses',
    '',
    'This page lists the npm packages that Raftyard includes; `npm run licences` generates it from package-lock.json. Raftyard ships with their full license texts, in',
    'dist/main/bundled/licences.md and dist/renderer/licences.md. The desktop app also includes Electron (MIT license) and Chromium (see LICENSES.chromium.html).',
    '',
    '| License | Packages |',
    '|---|---|',
    ...rows,
    '',
  ].join('\n');
}
