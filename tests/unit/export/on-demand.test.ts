import { expect, it } from 'vitest';
import { previewExport } from '../../../src/shared/export/index.js';
import { threeServers } from '../plan/fixture.js';

// Composing them all froze the window for minutes at 1,000 hosts.
it.each(['scripts', 'compose', 'ansible', 'config'] as const)(
  '%s: files with firewall rules are composed on demand',
  (format) => {
    const files = previewExport(threeServers(), format).filter(({ content }) =>
      /source address=.{1,3}192/.test(content),
    );
    expect(files.length).toBeGreaterThan(0);
    for (const file of files)
      expect(Object.getOwnPropertyDescriptor(file, 'content')?.get, file.path).toBeDefined();
  },
);
