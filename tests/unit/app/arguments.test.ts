import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parseArguments } from '../../../src/main/app/arguments.js';

describe('the app’s command-line arguments', () => {
  it('are parsed into options and a document path relative to the working directory', () => {
    expect(parseArguments(['/usr/bin/raftyard', 'a.raftyard'], true, '/home/me')).toEqual({
      file: join('/home/me', 'a.raftyard'),
      apply: false,
    });
    expect(parseArguments(['electron', '--no-sandbox', '.', '/x.yaml', '--apply'], false, '/')).toEqual({
      file: '/x.yaml',
      apply: true,
    });
    const address = pathToFileURL('/a b/中文.raftyard').href;
    expect(parseArguments(['raftyard', address], true, '/').file).toBe('/a b/中文.raftyard');
    expect(parseArguments(['raftyard'], true, '/')).toEqual({ file: null, apply: false });
  });
});
