/** Builds the deb package with dpkg-deb. electron-builder prepares its contents, but would download fpm from GitHub to pack them. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { has, must, root, Stop } from './run.mjs';

function control(option, kibibytes) {
  const { depends, recommends } = parse(readFileSync(join(root, 'electron-builder.yml'), 'utf8')).deb;
  const fields = {
    Package: option('name'),
    Version: option('version'),
    Architecture: option('architecture'),
    Maintainer: option('maintainer'),
    'Installed-Size': kibibytes,
    Depends: depends.join(', '),
    Recommends: recommends.join(', '),
    Section: option('category'),
    Priority: option('deb-priority'),
    Homepage: option('url'),
    Description: option('description'),
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('');
}

/**
 * Returns electron-builder's `effectiveOptionComputed` hook. For a deb, the hook receives fpm's arguments, builds the package from them,
 * and returns true, so that fpm is not run.
 * @param {string[]} compression options of dpkg-deb
 */
export const debWithDpkg =
  (compression = ['-Zxz']) =>
  async (computed) => {
    const argv = Array.isArray(computed) && Array.isArray(computed[0]) ? computed[0] : [];
    const option = (name) => argv[argv.indexOf(`--${name}`) + 1];
    const file = option('package');
    if (file?.endsWith('.deb') !== true) return false;
    if (!has('dpkg-deb'))
      throw new Stop('The deb package needs dpkg-deb. Install dpkg, or name other targets.');
    const tree = mkdtempSync(join(dirname(file), `.${basename(file)}-`));
    try {
      for (const word of argv) {
        const [, from, to] = /^(.+)=(\/(?:opt|usr)\/.+)$/.exec(word) ?? [];
        if (to !== undefined) cpSync(from, join(tree, to), { recursive: true, verbatimSymlinks: true });
      }
      cpSync(join(root, 'LICENSE'), join(tree, 'usr/share/doc', option('name'), 'copyright'));
      const kibibytes = Number.parseInt(execFileSync('du', ['-sk', tree], { encoding: 'utf8' }), 10);
      mkdirSync(join(tree, 'DEBIAN'));
      writeFileSync(join(tree, 'DEBIAN/control'), control(option, kibibytes));
      for (const [name, script] of Object.entries({ postinst: 'after-install', postrm: 'after-remove' })) {
        cpSync(option(script), join(tree, 'DEBIAN', name));
        chmodSync(join(tree, 'DEBIAN', name), 0o755);
      }
      // The same modes whatever the umask was.
      await must('chmod', 'chmod', ['-R', 'u=rwX,go=rX', tree]);
      await must('dpkg-deb', 'dpkg-deb', ['--root-owner-group', ...compression, '--build', tree, file]);
    } finally {
      rmSync(tree, { recursive: true, force: true });
    }
    return true;
  };
