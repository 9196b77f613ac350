/** The open document and its file, with the real request handlers on real files. Nothing polls here, as if the watch had missed every change. */
import { existsSync, lstatSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Dialogs } from '../../../../src/main/ipc/dialogs.js';
import { documentHandlers } from '../../../../src/main/ipc/documents.js';
import { DraftStore, LayoutStore } from '../../../../src/main/store/drafts.js';
import { RecentStore } from '../../../../src/main/store/recent.js';
import { runCommand } from '../../../../src/renderer/commands/commands.js';
import { saveFile } from '../../../../src/renderer/commands/files.js';
import { useToasts } from '../../../../src/renderer/commands/notify.js';
import { call } from '../../../../src/renderer/lib/ipc.js';
import { isDirty, useDocument, validText } from '../../../../src/renderer/stores/document.js';
import {
  checkFile,
  type FileChoice,
  saveDocument,
  savedDigest,
} from '../../../../src/renderer/stores/file.js';
import { canRunHere, useRun } from '../../../../src/renderer/stores/run.js';
import { closeDialog, useUi } from '../../../../src/renderer/stores/ui.js';
import { toEnvelope } from '../../../../src/shared/errors.js';
import { type Channel, channels } from '../../../../src/shared/ipc/index.js';
import { serialiseTopology, withNewId } from '../../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../../support/temporary.js';
import { threeServers } from '../../plan/fixture.js';

const BASE = serialiseTopology(threeServers());
const OURS = `${BASE}# ours\n`;
const THEIRS = `# theirs\n${BASE}`;

const doc = () => useDocument.getState();
const run = () => useRun.getState();
const onDisk = (): string => readFileSync(path, 'utf8');

let folder: string;
let path: string;
/** The answer of the save dialog. */
let chosen: string | null;
let operation: string;
let planned: string[];
/** The content of the file at each apply. */
let applied: string[];

beforeEach(() => {
  folder = temporaryFolder('document-file-');
  path = join(folder, 'shop.raftyard');
  [chosen, operation, planned, applied] = [null, 'apply', [], []];
  writeFileSync(path, BASE);
  const dialogs: Partial<Dialogs> = { saveTopology: async () => chosen };
  const handlers: Record<string, (request: never) => unknown> = {
    ...documentHandlers({
      dialogs: dialogs as Dialogs,
      recent: new RecentStore(folder),
      drafts: new DraftStore(folder),
      layouts: new LayoutStore(folder),
      isOpen: () => false,
      onDirty: () => undefined,
      onRecent: () => undefined,
    }),
    'cluster:plan': ({ text }: { readonly text: string }) => {
      planned.push(text);
      return {
        plan: { id: 'a', issues: [], steps: [] },
        operation,
        checks: [],
        changes: 1,
        request: { count: 1 },
        applicable: true,
      };
    },
    'cluster:apply': () => {
      applied.push(onDisk());
      return { result: 'done' };
    },
  };
  const invoke = async (channel: Channel, request: unknown) => {
    try {
      const parsed = channel === 'cluster:apply' ? request : channels[channel].request.parse(request);
      return { ok: true, value: await handlers[channel]?.(parsed as never) };
    } catch (error) {
      return { ok: false, error: toEnvelope(error) };
    }
  };
  vi.stubGlobal('window', { raftyard: { invoke } });
  useUi.setState({ view: 'plan', dialog: null });
  run().reset();
  doc().open({ path, text: BASE, layout: {} });
});
afterEach(() => {
  doc().close();
  vi.unstubAllGlobals();
});

/** Answers the question about the file; null cancels it. */
async function answer(choice: FileChoice | null): Promise<void> {
  await vi.waitFor(() => expect(useUi.getState().dialog?.kind).toBe('file-changed'), { timeout: 10_000 });
  const { dialog } = useUi.getState();
  if (choice !== null && dialog?.kind === 'file-changed') dialog.choose(choice);
  else closeDialog();
}

describe('an unedited document', () => {
  it('is reloaded before it is planned or saved', async () => {
    writeFileSync(path, THEIRS);
    await run().plan();
    expect([planned, isDirty(doc())]).toEqual([[THEIRS], false]);
    writeFileSync(path, OURS);
    await saveDocument();
    expect([doc().text, onDisk()]).toEqual([OURS, OURS]);
  });

  it.each([
    ['is empty', ''],
    ['has conflict markers', `<<<<<<< HEAD\n${BASE}`],
    ['is another cluster', withNewId(BASE)],
    ['is not UTF-8', Buffer.from([0x6e, 0xe4])],
  ])('stays while its file %s', async (_, content) => {
    writeFileSync(path, content);
    await checkFile();
    expect([doc().text, isDirty(doc())]).toEqual([BASE, true]);
    writeFileSync(path, BASE);
    await checkFile({ quick: true });
    expect(isDirty(doc())).toBe(false);
  });

  it('counts as unsaved once its file is gone', async () => {
    rmSync(path);
    await checkFile();
    expect(isDirty(doc())).toBe(true);
    await saveDocument();
    expect([onDisk(), isDirty(doc())]).toEqual([BASE, false]);
  });
});

describe('an edited document whose file has changed', () => {
  beforeEach(() => {
    doc().change({ text: OURS });
    writeFileSync(path, THEIRS);
  });

  it.each([false, true])('overwrites nothing if the question is canceled (Save As: %s)', async (as) => {
    chosen = path;
    const [saved] = await Promise.all([saveDocument(as), answer(null)]);
    expect([saved, doc().text, onDisk()]).toEqual([false, OURS, THEIRS]);
  });

  it.each([
    ['overwrite', OURS, THEIRS],
    ['reload', THEIRS, OURS],
  ] as const)('can undo the choice to %s', async (choice, kept, replaced) => {
    await Promise.all([run().plan(), answer(choice)]);
    expect([planned, onDisk(), canRunHere()]).toEqual([[kept], kept, true]);
    doc().undo();
    expect(doc().text).toBe(replaced);
  });

  it('overwrites only the version that the user has seen', async () => {
    const saving = saveDocument();
    await vi.waitFor(() => expect(useUi.getState().dialog).not.toBeNull(), { timeout: 10_000 });
    writeFileSync(path, `# later\n${THEIRS}`);
    await answer('overwrite');
    await answer(null);
    expect([await saving, onDisk()]).toEqual([false, `# later\n${THEIRS}`]);
  });

  it('does not overwrite a file that it cannot read', async () => {
    writeFileSync(path, Buffer.from([0xff]));
    await expect(saveDocument()).rejects.toMatchObject({ code: 'io' });
    expect([...readFileSync(path)]).toEqual([0xff]);
  });

  it.each([
    [BASE, null],
    [THEIRS, 'changed'],
  ])('is still compared with it as a recovered draft (%#)', async (content, kind) => {
    writeFileSync(path, content);
    await call('document:draft', {
      key: 'a',
      path,
      text: OURS,
      layout: {},
      dirty: true,
      digest: savedDigest(doc()),
    });
    const draft = await call('document:recover', { key: 'a' });
    if (draft !== null) doc().open(draft);
    await checkFile();
    expect([doc().text, doc().disk?.kind ?? null]).toEqual([OURS, kind]);
  });
});

describe('undo', () => {
  const notice = () => useToasts.getState().toasts.at(-1)?.text;

  it('leaves a reload alone on a page that does not show it', async () => {
    writeFileSync(path, THEIRS);
    await checkFile();
    for (const view of ['kv', 'overview', 'backups'] as const) {
      useUi.setState({ view });
      runCommand('undo');
      expect([doc().text, notice()]).toEqual([THEIRS, 'Nothing to undo on this page.']);
    }
  });

  it('names a reload, and asks before the older text is saved', async () => {
    writeFileSync(path, THEIRS);
    await checkFile();
    runCommand('undo');
    expect(notice()).toBe('Undone: reloading shop.raftyard, which changed on disk');
    const [saved] = await Promise.all([saveDocument(), answer(null)]);
    expect([saved, doc().text, onDisk()]).toEqual([false, BASE, THEIRS]);
    runCommand('redo');
    await checkFile({ quick: true });
    expect([doc().text, isDirty(doc())]).toEqual([THEIRS, false]);
  });

  it('takes back an edit on the page where it was made, and names it', () => {
    useUi.setState({ view: 'access' });
    doc().change({ text: `${BASE}label: staging\n` });
    useUi.setState({ view: 'services' });
    runCommand('undo');
    expect(doc().text).not.toBe(BASE);
    useUi.setState({ view: 'access' });
    runCommand('undo');
    expect([doc().text, notice()]).toEqual([BASE, 'Undone: changing label']);
    runCommand('redo');
    expect(notice()).toBe('Redone: changing label');
  });
});

describe('a plan', () => {
  it.each([BASE, OURS])('does not run after the file has changed (%#)', async (text) => {
    doc().change({ text });
    await run().plan();
    writeFileSync(path, THEIRS);
    await run().apply();
    expect([applied, canRunHere(), onDisk()]).toEqual([[], false, THEIRS]);
  });

  it('runs after the document is saved, and only once', async () => {
    doc().change({ text: OURS });
    await run().plan();
    await Promise.all([run().apply(), run().apply()]);
    expect(applied).toEqual([OURS]);
  });

  it('does not run until a new document has a file', async () => {
    rmSync(path);
    doc().open({ path: null, text: BASE, layout: {} });
    await run().plan();
    await run().apply();
    chosen = join(folder, 'shop.txt');
    await run().apply();
    expect([applied, run().error?.code, existsSync(chosen)]).toEqual([[], 'usage', false]);
    chosen = path;
    await run().apply();
    expect(applied).toEqual([BASE]);
  });

  it.each(['destroy', 'token-reset', 'recovery', 'apply'])(
    'runs by shortcut only if it is not destructive: %s',
    async (kind) => {
      operation = kind;
      await run().plan();
      const apply = vi.spyOn(run(), 'apply').mockResolvedValue(null);
      const original = useRun.getInitialState().apply;
      runCommand('apply');
      expect([canRunHere(), apply.mock.calls.length]).toEqual([true, kind === 'apply' ? 1 : 0]);
      useRun.setState({ apply: original });
    },
  );
});

it('saves through a symbolic link', async () => {
  const target = join(folder, 'target.raftyard');
  renameSync(path, target);
  symlinkSync(target, path);
  doc().change({ text: OURS });
  await saveDocument();
  expect([lstatSync(path).isSymbolicLink(), readFileSync(target, 'utf8')]).toEqual([true, OURS]);
});

it('reaches the cluster with the saved version while the text has errors', async () => {
  doc().change({ text: OURS });
  expect(validText()).toBe(OURS);
  doc().change({ text: 'raftyard: [' });
  expect(validText()).toBe(BASE);
  await saveDocument();
  expect(await call('document:last-valid', { path, text: 'raftyard: [' })).toBe(BASE);
  expect(await call('document:last-valid', { path, text: 'other: [' })).toBeNull();
});

it('lists no draft that is being discarded', async () => {
  const draft = { key: 'a', path, layout: {}, dirty: true };
  const [, , drafts] = await Promise.all([
    call('document:draft', { ...draft, text: OURS }),
    call('document:draft', { ...draft, text: null }),
    call('document:recoverable'),
  ]);
  expect([drafts, await call('document:recoverable')]).toEqual([[], []]);
});

describe('the secrets file after Save As', () => {
  const copy = (): string => `${chosen}.secrets`;
  beforeEach(() => {
    chosen = join(folder, 'renamed.raftyard');
    writeFileSync(`${path}.secrets`, 'the team’s');
    useToasts.setState({ toasts: [] });
  });

  it('is copied, until the document is saved as a separate cluster', async () => {
    await saveDocument(true);
    await saveDocument();
    expect(readFileSync(copy(), 'utf8')).toBe('the team’s');
    doc().edit(withNewId);
    await saveDocument();
    expect([existsSync(copy()), existsSync(`${path}.secrets`)]).toEqual([false, true]);
  });

  it('stays for a separate cluster if it has changed since', async () => {
    await saveDocument(true);
    writeFileSync(copy(), 'with a new key');
    doc().edit(withNewId);
    await saveDocument();
    expect(existsSync(copy())).toBe(true);
  });

  it('is not copied for a document that already has a new ID', async () => {
    doc().edit(withNewId);
    await saveDocument(true);
    expect(existsSync(copy())).toBe(false);
  });

  it('does not replace another one, and says so', async () => {
    writeFileSync(copy(), 'another');
    await saveFile(true);
    expect(readFileSync(copy(), 'utf8')).toBe('another');
    expect(useToasts.getState().toasts).toMatchObject([{ kind: 'warning' }]);
  });
});
