/** Request handlers for exports: always to a new folder or file, never over existing ones. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { topologyOf } from '../../../engine/state/topology-of.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import { writeFileAtomic } from '../../../store/atomic.js';
import { cannotWrite } from '../../../store/file-error.js';
import { writeFolder, zipOf } from '../../../store/folder.js';
import { readRegistrarProgram } from '../../../store/registrar-program.js';
import { exportHere, exportLogins } from '../logins.js';

/** Returns the name as a single path segment that is valid on every system. */
export function fileName(name: string): string {
  const safe = name
    .normalize('NFC')
    .replace(/[\u0000-\u001f<>:"/\\|?*]+/g, '-')
    .replace(/^[.\s-]+|[.\s-]+$/g, '')
    .slice(0, 80);
  return safe === '' ? 'cluster' : safe;
}

/** Returns `shop-scripts`, or `shop-scripts-2` if that exists. */
export function freePath(folder: string, name: string): string {
  for (let n = 1; ; n++) {
    const path = join(folder, n === 1 ? name : `${name}-${n}`);
    if (!existsSync(path)) return path;
  }
}

export function exportHandlers(dialogs: Dialogs) {
  return {
    'export:logins': ({ text }) => exportLogins(topologyOf(text)),
    'export:registrar': () => readRegistrarProgram(),
    'export:save': async ({ text, format, style, zip }) => {
      const topology = topologyOf(text);
      const files = exportHere(topology, format, style);
      const name = `${fileName(topology.name)}-${format}`;
      if (zip) {
        const path = await dialogs.saveAs(`${name}.zip`, 'zip');
        if (path === null) return null;
        await writeFileAtomic(path, zipOf(name, files)).catch(cannotWrite(path));
        return { path, files: files.length };
      }
      const parent = await dialogs.chooseFolder();
      if (parent === null) return null;
      const path = freePath(parent, name);
      await writeFolder(path, files, { force: false, zip: false });
      return { path, files: files.length };
    },
    'export:save-image': async ({ kind, name, data }) => {
      const path = await dialogs.saveAs(`${fileName(name)}.${kind}`, kind);
      if (path === null) return null;
      const content = kind === 'svg' ? data : Buffer.from(data, 'base64');
      await writeFileAtomic(path, content).catch(cannotWrite(path));
      return { path };
    },
  } satisfies SomeHandlers;
}
