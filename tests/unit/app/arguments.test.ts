import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parseArguments } from '../../../src/main/app/arguments.js';

const NONE = { file: null, apply: false, connect: false, passphraseFile: null };

describe('the app’s command-line arguments', () => {
  it('are parsed into options and a document path relative to the working directory', () => {
    expect(parseArguments(['/usr/bin/raftyard', 'a.raftyard'], true, '/home/me')).toEqual({
      ...NONE,
      file: join('/home/me', 'a.raftyard'),
    });
    expect(parseArguments(['electron', '--no-sandbox', '.', '/x.yaml', '--apply'], false, '/')).toEqual({
      ...NONE,
      file: '/x.yaml',
      apply: true,
    });
    const address = pathToFileURL('/a b/中文.raftyard').href;
    expect(parseArguments(['raftyard', address], true, '/').file).toBe('/a b/中文.raftyard');
    expect(parseArguments(['raftyard'], true, '/')).toEqual(NONE);
  });

  it('can name a passphrase file, which is not taken for the document', () => {
    const argv = ['raftyard', '--vault-passphrase-file=a=b', '--connect'];
    expect(parseArguments(argv, true, '/home/me')).toEqual({
      ...NONE,
      connect: true,
      passphraseFile: resolve('/home/me', 'a=b'),
    });
  });
});
