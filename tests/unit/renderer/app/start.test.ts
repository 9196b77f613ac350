/** Events that arrive while the window starts. */
import { afterEach, expect, it, vi } from 'vitest';

vi.mock('../../../../src/renderer/app/parts.js', () => ({
  loadPart: vi.fn(),
  loadPage: vi.fn(),
  loadAllParts: vi.fn(),
}));

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
  vi.resetModules();
});

const opened = (path: string) => ({ path, text: '', layout: {} });

/** Starts the app on a document, and sends it an event while the language loads. */
async function startWith(event: string, payload: object) {
  const listeners = new Map<string, (payload: object) => void>();
  const answers: Record<string, object> = {
    'app:info': { settings: { language: 'en' }, locale: 'en' },
    'app:ready': { open: opened('first.raftyard'), applyAtOnce: false },
  };
  // Start-up subscribes to the stores permanently, so it needs fresh modules.
  vi.resetModules();
  const { startApp } = await import('../../../../src/renderer/app/start.js');
  const { onLanguageChange } = await import('../../../../src/renderer/i18n/index.js');
  const { useApp } = await import('../../../../src/renderer/stores/app.js');
  const { useDocument } = await import('../../../../src/renderer/stores/document.js');
  vi.useFakeTimers();
  vi.stubGlobal('document', {
    documentElement: {},
    addEventListener: vi.fn(),
    fonts: { load: async () => [] },
  });
  vi.stubGlobal('window', {
    addEventListener: vi.fn(),
    raftyard: {
      invoke: async (channel: string) => ({ ok: true, value: answers[channel] }),
      on: listeners.set.bind(listeners),
    },
  });
  const send = () => listeners.get(event)?.(payload);
  await startApp().finally(onLanguageChange(send));
  return { update: useApp.getState().info?.update, path: useDocument.getState().path };
}

it('keeps the state of an update', async () => {
  const update = { kind: 'checking' };
  expect(await startWith('app:update-state', update)).toEqual({ update, path: 'first.raftyard' });
});

it('prefers a document requested during startup to the initial one', async () => {
  expect((await startWith('document:open-requested', opened('later.raftyard'))).path).toBe('later.raftyard');
});
