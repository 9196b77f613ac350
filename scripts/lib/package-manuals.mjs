/** electron-builder's afterPack hook: adds the manual page and the completion scripts, in the layout of /usr/share. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './run.mjs';

const printed = (...words) =>
  execFileSync(process.execPath, [join(root, 'bin', 'raftyard.js'), '--lang', 'en', ...words], {
    encoding: 'utf8',
  });

export default function addManuals({ appOutDir, electronPlatformName, packager }) {
  if (electronPlatformName === 'win32') return;
  // zsh loads the file as the function's body, which must then complete the first word too.
  const zsh = `#compdef raftyard\n${printed('completion', 'zsh')}_raftyard "$@"\n`;
  const files = {
    'man/man1/raftyard.1': printed('man'),
    'bash-completion/completions/raftyard': printed('completion', 'bash'),
    'fish/vendor_completions.d/raftyard.fish': printed('completion', 'fish'),
    'zsh/vendor-completions/_raftyard': zsh,
    'zsh/site-functions/_raftyard': zsh,
  };
  for (const [name, text] of Object.entries(files)) {
    const path = join(packager.getResourcesDir(appOutDir), 'share', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
