import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeFileAtomic } from '../../../src/main/store/atomic.js';
import { clusterIdOf, DraftStore, LayoutStore, originalOf } from '../../../src/main/store/drafts.js';
import { RecentStore } from '../../../src/main/store/recent.js';
import { SettingsStore } from '../../../src/main/store/settings.js';
import { readTopologyFile, writeTopologyFile } from '../../../src/main/store/topology-file.js';
import { temporaryFolder } from '../../support/temporary.js';
import { GOOD } from '../topology/documents.js';

const folder = (): string => temporaryFolder('store-');

describe('a file that is written', () => {
  it('is either complete or unchanged, with no temporary file left', async () => {
    const home = folder();
    const path = join(home, 'deep', 'a.txt');
    await writeFileAtomic(path, 'first');
    mkdirSync(join(home, 'deep', 'taken'));
    // A directory of that name: the rename fails after everything was written.
    await expect(writeFileAtomic(join(home, 'deep', 'taken'), 'second')).rejects.toThrow();
    expect(readFileSync(path, 'utf8')).toBe('first');
    expect(readdirSync(join(home, 'deep')).sort()).toEqual(['a.txt', 'taken']);
  });

  it('by two writers at once has the content of one of them', async () => {
    const path = join(folder(), 'a.txt');
    const texts = Array.from({ length: 20 }, (_, n) => `${n}`.repeat(20_000));
    await Promise.all(texts.map((text) => writeFileAtomic(path, text)));
    expect(texts).toContain(readFileSync(path, 'utf8'));
  });
});

describe('a topology file', () => {
  it('keeps its permissions when it is saved; a new one can be read by others', async () => {
    const path = join(folder(), 'a.raftyard');
    await writeTopologyFile(path, GOOD);
    expect(statSync(path).mode & 0o777).toBe(0o644);
    chmodSync(path, 0o600);
    await writeTopologyFile(path, `${GOOD}# more\n`);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(await readTopologyFile(path)).toBe(`${GOOD}# more\n`);
  });

  it('is refused with a reason if it is invalid', async () => {
    const home = folder();
    const at = (name: string): string => join(home, name);
    writeFileSync(at('notes.txt'), GOOD);
    writeFileSync(at('large.yaml'), Buffer.alloc(17_000_000, 'x'));
    writeFileSync(at('huge.yaml'), '');
    truncateSync(at('huge.yaml'), 100_000_000);
    writeFileSync(at('wide.yaml'), Buffer.from(`\ufeff${GOOD}`, 'utf16le'));
    writeFileSync(at('latin.yaml'), Buffer.from([0x6e, 0xe4, 0x6d, 0x65]));
    mkdirSync(at('folder.yaml'));
    execFileSync('mkfifo', [at('pipe.yaml')]);
    const refused = async (name: string): Promise<string> =>
      await readTopologyFile(at(name)).then(
        () => 'read',
        (error: Error) => error.message.replace(join(home, '/'), ''),
      );
    expect(await refused('notes.txt')).toBe('notes.txt does not end in .raftyard, .yaml or .yml');
    expect(await refused('large.yaml')).toBe('large.yaml is too large: the limit is 4 MiB');
    expect(await refused('huge.yaml')).toBe('huge.yaml is too large: the limit is 4 MiB');
    expect(await readTopologyFile(at('wide.yaml'))).toBe(GOOD);
    expect(await refused('latin.yaml')).toBe('latin.yaml is not UTF-8 text: line 1 has invalid bytes');
    expect(await refused('folder.yaml')).toBe('cannot read folder.yaml: it is a directory');
    expect(await refused('pipe.yaml')).toBe('cannot read pipe.yaml: it is not a file');
    expect(await refused('missing.yaml')).toBe('cannot read missing.yaml: no such file');
  });
});

describe('copies', () => {
  it('are detected by the cluster ID, whatever else differs', async () => {
    const home = folder();
    const [one, two, other] = ['one.raftyard', 'two.yaml', 'other.raftyard'].map((name) => join(home, name));
    if (one === undefined || two === undefined || other === undefined) throw new Error('three paths');
    const id = (await clusterIdOf(GOOD)) ?? '';
    writeFileSync(one, GOOD);
    writeFileSync(two, GOOD.replace(id, id.toUpperCase()).replace('name: good', 'name: y'));
    writeFileSync(other, GOOD.replace(id, '99999999-93f4-4e0b-8a7c-d1e2f3a4b5c6'));
    const all = [other, join(home, 'gone.raftyard'), one];
    expect(await originalOf(two, readFileSync(two, 'utf8'), all)).toBe(one);
    expect(await originalOf(one, GOOD, all)).toBeNull();
    expect(await originalOf(two, 'not a document', all)).toBeNull();
  });
});

describe('settings', () => {
  it('are kept, one change at a time', async () => {
    const home = folder();
    const store = new SettingsStore(home);
    expect(store.current).toEqual({
      theme: 'system',
      language: 'system',
      lookForUpdates: true,
      sshClient: 'builtin',
    });
    await store.change({ theme: 'dark' });
    await store.change({ language: 'zh', theme: undefined });
    expect(new SettingsStore(home).current).toEqual({
      theme: 'dark',
      language: 'zh',
      lookForUpdates: true,
      sshClient: 'builtin',
    });
  });

  it('are set aside if corrupt, and unknown values fall back to the default', () => {
    const home = folder();
    writeFileSync(join(home, 'settings.json'), '{"theme":"purple","language":"zh","later":1}');
    expect(new SettingsStore(home).current).toMatchObject({ theme: 'system', language: 'zh' });
    writeFileSync(join(home, 'settings.json'), '{"theme":');
    expect(new SettingsStore(home).current.theme).toBe('system');
    expect(readFileSync(join(home, 'settings.json.broken'), 'utf8')).toBe('{"theme":');
  });
});

describe('recent files', () => {
  it('are the last twenty, newest first, each once', async () => {
    const home = folder();
    const store = new RecentStore(home);
    for (let n = 0; n < 25; n += 1) await store.add(`/a/${n}.raftyard`);
    await store.add('/a/20.raftyard');
    const paths = new RecentStore(home).files.map(({ path }) => path);
    expect(paths).toHaveLength(20);
    expect(paths.slice(0, 3)).toEqual(['/a/20.raftyard', '/a/24.raftyard', '/a/23.raftyard']);
    expect(await store.forget('/a/20.raftyard')).toHaveLength(19);
    expect(await store.forget()).toEqual([]);
  });
});

describe('drafts', () => {
  const draft = { path: '/a/x.raftyard', text: GOOD, layout: { 'dc:dc1': { x: 1, y: 2 } } };

  it('persist after the app exits, with the card positions', async () => {
    const home = folder();
    await new DraftStore(home).write('one', draft);
    const after = new DraftStore(home);
    expect(await after.list()).toMatchObject([{ key: 'one', name: 'good', path: '/a/x.raftyard' }]);
    expect(after.take('one')).toEqual({ ...draft, recovered: true });
    await after.discard('one');
    expect(await after.list()).toEqual([]);
    expect(after.take('one')).toBeNull();
  });

  it('have names that cannot escape their folder', async () => {
    const store = new DraftStore(folder());
    for (const key of ['../x', 'a/b', '', '.', 'x'.repeat(65), 'a\u0000'])
      await expect(store.write(key, draft)).rejects.toThrow('invalid draft name');
  });

  it('that are broken are not offered, and kept aside', async () => {
    const home = folder();
    const store = new DraftStore(home);
    await store.write('good', draft);
    writeFileSync(join(home, 'drafts', 'bad.json'), '{"text":1}');
    writeFileSync(join(home, 'drafts', 'notes.txt'), 'x');
    expect((await store.list()).map(({ key }) => key)).toEqual(['good']);
    expect(readdirSync(join(home, 'drafts'))).toContain('bad.json.broken');
  });

  it('and layouts are readable only by their owner', async () => {
    const home = folder();
    await new DraftStore(home).write('one', draft);
    const layouts = new LayoutStore(home);
    await layouts.write(GOOD, draft.layout);
    expect(await layouts.read(GOOD.replace('name: good', 'name: moved'))).toEqual(draft.layout);
    expect(await layouts.read('no id')).toEqual({});
    const files = ['drafts/one.json', ...readdirSync(join(home, 'layouts')).map((name) => `layouts/${name}`)];
    expect(files).toHaveLength(2);
    for (const file of files) expect(statSync(join(home, file)).mode & 0o777).toBe(0o600);
  });
});
