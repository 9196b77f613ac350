import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Dialogs } from '../../../src/main/ipc/dialogs.js';
import { Questions, type SecretKeeper } from '../../../src/main/ipc/questions.js';
import { Tasks } from '../../../src/main/ipc/tasks.js';
import type { ClusterOperations } from '../../../src/main/operations/cluster.js';
import type { RequestOf } from '../../../src/main/operations/registry.js';
import { snapshotHandlers } from '../../../src/main/operations/snapshot/ipc/index.js';
import * as snapshots from '../../../src/main/operations/snapshot/operations.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import type { Question } from '../../../src/shared/ipc/index.js';
import type { ProgressEvent } from '../../../src/shared/run/types.js';
import type { PlannedRestore, SavedSnapshot } from '../../../src/shared/snapshots/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { threeServers } from '../plan/fixture.js';

/** What the window would get. */
function window() {
  const sent: { event: string; payload: unknown }[] = [];
  return { sent, outbox: { send: (event: string, payload: unknown) => void sent.push({ event, payload }) } };
}

const untilAborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('stopped'))));

/** Plans and confirms a restore, which `run` carries out. */
async function restore(tasks: Tasks, run: unknown) {
  const topology = threeServers();
  const spies = [
    vi.spyOn(snapshots, 'download').mockResolvedValue({ path: '/a.snap' } as SavedSnapshot),
    vi.spyOn(snapshots, 'open').mockImplementation((_cluster, path, _topology, _signal, use) => use(path)),
    vi
      .spyOn(snapshots, 'planRestore')
      .mockImplementation(async (_cluster, _topology, archive) => ({ archive }) as PlannedRestore),
  ];
  for (const spy of spies) onTestFinished(() => spy.mockRestore());
  const handlers = snapshotHandlers({ run } as unknown as ClusterOperations, tasks, {} as Dialogs);
  const text = serialiseTopology(topology);
  await handlers['snapshots:plan-restore']({ task: 'plan', text, name: 'docker01:a.snap' });
  const request = { task: 'restore', archive: '/a.snap', cluster: topology.name, breakLock: false };
  return await handlers['snapshots:restore'](request);
}

describe('a task', () => {
  it('is cancelled by name, and reports the cancellation whatever the work threw', async () => {
    const tasks = new Tasks(window().outbox);
    const running = tasks.run('a', untilAborted);
    const other = tasks.run('b', untilAborted);
    tasks.cancel('a');
    await expect(running).rejects.toMatchObject({ code: 'cancelled' });
    expect(tasks.running).toBe(true);
    tasks.cancelAll();
    await expect(other).rejects.toMatchObject({ code: 'cancelled' });
    expect(tasks.running).toBe(false);
  });

  it('holds its name exclusively while it runs, and releases it when it ends', async () => {
    const tasks = new Tasks(window().outbox);
    const running = tasks.run('a', untilAborted);
    await expect(tasks.run('a', () => Promise.resolve(1))).rejects.toMatchObject({ code: 'usage' });
    tasks.cancel('a');
    await expect(running).rejects.toThrow();
    expect(await tasks.run('a', () => Promise.resolve(1))).toBe(1);
    await expect(tasks.run('a', () => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
    expect(await tasks.run('a', () => Promise.resolve(2))).toBe(2);
  });

  it('that restores a snapshot is not cancelled once Consul has it, and reports failures', async () => {
    const tasks = new Tasks(window().outbox);
    const run = async (_name: string, _topology: unknown, { onSend }: RequestOf<'snapshot-restore'>) => {
      onSend?.({} as SavedSnapshot);
      tasks.cancel('restore');
      throw new RaftyardError('quorum-not-reached', 'no leader');
    };
    await expect(restore(tasks, run)).rejects.toMatchObject({
      code: 'quorum-not-reached',
    });
    expect(tasks.running).toBe(false);
  });

  it.each(['before', 'during'])(
    'that restores a snapshot stops its last wait if it is cancelled %s it',
    async (when) => {
      const { sent, outbox } = window();
      const tasks = new Tasks(outbox);
      const run = async (
        _name: string,
        _topology: unknown,
        { onPart, onSend, onWait }: RequestOf<'snapshot-restore'>,
        { signal }: { signal: AbortSignal },
      ) => {
        onSend?.({} as SavedSnapshot);
        if (when === 'before') tasks.cancel('restore');
        const early = signal.aborted;
        onPart(msg`Restoring`, 'send');
        onWait?.();
        if (when === 'during') tasks.cancel('restore');
        return [early, signal.aborted];
      };
      expect(await restore(tasks, run)).toEqual([false, true]);
      expect(sent.at(-1)?.payload).toEqual({ task: 'restore', title: msg`Restoring`, waiting: true });
    },
  );

  it('throttles progress updates, but reports every state change', () => {
    const { sent, outbox } = window();
    const tell = new Tasks(outbox).progress('a');
    const step = (state: 'running' | 'done', progress?: number): ProgressEvent => ({
      type: 'step',
      step: 's',
      host: 'docker01',
      title: 'Load',
      state,
      ...(progress === undefined ? {} : { progress }),
    });
    for (let n = 0; n < 1000; n += 1) tell(step('running', n / 1000));
    tell(step('done'));
    expect(sent.length).toBeLessThan(50);
    expect(sent[0]?.payload).toMatchObject({ task: 'a', event: { state: 'running', progress: 0 } });
    expect(sent.at(-1)?.payload).toMatchObject({ task: 'a', event: { state: 'done' } });
  });
});

function keeper(durable: boolean): SecretKeeper & { readonly kept: Map<string, string> } {
  const kept = new Map<string, string>();
  return {
    kept,
    durable,
    get: (name) => kept.get(name) ?? null,
    set: (name, secret) => void kept.set(name, secret),
    forget: (prefix = '') => {
      for (const name of kept.keys()) if (name.startsWith(prefix)) kept.delete(name);
    },
  };
}

describe('a prompt', () => {
  const boundTo = 'root@192.0.2.11 SHA256:real';
  const password = { host: 'docker01', kind: 'password' as const, prompt: 'Password', boundTo };

  /** Questions of a run, each answered like this as soon as it is asked. */
  function asking(store: SecretKeeper, answer: Parameters<Questions['answer']>[1]) {
    const { sent, outbox } = window();
    const learned: string[] = [];
    const questions: Questions = new Questions(
      {
        send: (event, payload) => {
          outbox.send(event, payload);
          if (event === 'question') queueMicrotask(() => questions.answer((payload as Question).id, answer));
        },
      },
      store,
      (secret) => learned.push(secret),
    );
    const asked = (): number => sent.filter(({ event }) => event === 'question').length;
    return { questions, sent, learned, asked };
  }

  it('for a secret is answered once, and stored only if the user and the system allow it', async () => {
    const durable = keeper(true);
    const first = asking(durable, { secret: 'open sesame', keep: true });
    expect(await first.questions.secret(password)).toBe('open sesame');
    expect([...durable.kept]).toEqual([[`password ${boundTo}`, 'open sesame']]);
    expect(first.learned).toEqual(['open sesame']);
    // Only the question is sent to the window; the secret comes from there and is never sent back.
    expect(JSON.stringify(first.sent)).not.toContain('open sesame');

    const fleeting = keeper(false);
    const second = asking(fleeting, { secret: 'open sesame', keep: true });
    expect(await second.questions.secret(password)).toBe('open sesame');
    expect(fleeting.kept.size).toBe(0);
    expect(second.sent[0]?.payload).toMatchObject({ canKeep: false });
  });

  it('is skipped for a stored secret; a wrong stored secret is not retried forever', async () => {
    const store = keeper(true);
    store.set(`password ${boundTo}`, 'old');
    const { questions, asked, learned } = asking(store, { secret: 'new', keep: false });
    expect(await questions.secret(password)).toBe('old');
    expect(asked()).toBe(0);
    expect(await questions.secret(password)).toBe('new');
    expect(asked()).toBe(1);
    expect(learned).toEqual(['old', 'new']);
  });

  it('for a different host with the same name does not get the stored secret', async () => {
    const store = keeper(true);
    store.set(`password ${boundTo}`, 'of the real docker01');
    const { questions, asked } = asking(store, null);
    const elsewhere = { ...password, boundTo: 'root@198.51.100.1 SHA256:other' };
    expect(await questions.secret(elsewhere)).toBeNull();
    expect(asked()).toBe(1);
  });

  it('from the server is shown each time, and its answer is never stored', async () => {
    const store = keeper(true);
    const { questions, asked } = asking(store, { secret: '123456', keep: true });
    const code = { host: 'docker01', kind: 'answer' as const, prompt: 'Code' };
    expect(await questions.secret(code)).toBe('123456');
    expect(await questions.secret(code)).toBe('123456');
    expect(asked()).toBe(2);
    expect(store.kept.size).toBe(0);
  });

  it('for a host key accepts only an explicit yes', async () => {
    const key = {
      host: 'a',
      address: '192.0.2.1',
      port: 22,
      keyType: 'ssh-ed25519',
      fingerprint: 'SHA256:x',
    };
    expect(await asking(keeper(true), { accept: true }).questions.hostKey(key)).toBe(true);
    expect(await asking(keeper(true), { accept: false }).questions.hostKey(key)).toBe(false);
    expect(await asking(keeper(true), null).questions.hostKey(key)).toBe(false);
    expect(await asking(keeper(true), { secret: 'x', keep: false }).questions.hostKey(key)).toBe(false);
  });

  it('reuses a typed token once, for its hosts only, and does not store it', async () => {
    const kept = keeper(true);
    const { questions } = asking(kept, { secret: 'typed again', keep: false });
    const question = { host: 'a', kind: 'token', prompt: 'Token', boundTo: 'token hosts' } as const;
    await questions.secret(question);
    questions.reuse(question, 'reused');
    expect(await questions.secret({ ...question, boundTo: 'token others' })).toBe('typed again');
    expect(await questions.secret(question)).toBe('reused');
    expect(kept.get('token token hosts')).toBeNull();
    expect(await questions.secret(question)).toBe('typed again');
    expect(questions.latestToken('token hosts')).toBe('typed again');
  });

  it('ends without an answer when its window is gone', async () => {
    const { sent, outbox } = window();
    const questions = new Questions(outbox, keeper(true), () => undefined);
    const open = questions.secret(password);
    questions.withdrawAll();
    expect(await open).toBeNull();
    expect(sent.map(({ event }) => event)).toEqual(['question', 'question:withdrawn']);
  });
});
