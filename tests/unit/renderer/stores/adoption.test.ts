/** An adoption changes the document only once it is done. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { useDocument } from '../../../../src/renderer/stores/document.js';
import {
  applyOptions,
  isPending,
  issueKey,
  unconfirmed,
  useRun,
} from '../../../../src/renderer/stores/run.js';
import type { PlanOptionsInput } from '../../../../src/shared/ipc/index.js';
import type { PlanIssue } from '../../../../src/shared/plan/types.js';
import { msg } from '../../../../src/shared/text/index.js';

const [IMPORTED, MANAGED] = ['name: a\n\ndata: none\n', 'name: a\n\ndata: volume\n'];
const ADOPTION = { adoption: { token: 'env:TOKEN' } };
const issue = (what: string): PlanIssue => ({
  severity: 'confirm',
  code: 'adoption-security',
  host: 'h',
  message: msg`${what}`,
});
const { plan, apply, confirm } = useRun.getState();

/** Stands for the run, and returns its result. */
let run: () => string;

beforeEach(() => {
  run = () => 'done';
  const answer = (channel: string, options?: PlanOptionsInput) => {
    if (channel === 'document:save') return { path: 'a.raftyard' };
    if (channel === 'cluster:apply') return { result: run() };
    if (channel !== 'cluster:plan') return null;
    return {
      plan: { id: '1', issues: [issue('one'), issue('two')], steps: [] },
      changes: 0,
      request: { count: 1 },
      applicable: true,
      ...(options?.installDocker
        ? { operation: 'docker-install' }
        : { operation: 'adoption', document: MANAGED }),
    };
  };
  const invoke = async (channel: string, request: { options?: PlanOptionsInput }) => ({
    ok: true,
    value: answer(channel, request.options),
  });
  vi.stubGlobal('window', { raftyard: { invoke } });
  useRun.getState().reset();
  useDocument.getState().open({ path: 'a.raftyard', text: IMPORTED, layout: {} });
});
afterEach(() => {
  vi.unstubAllGlobals();
});

it.each([
  ['done', MANAGED],
  ['partial', IMPORTED],
])('has the matching document after the result %s', async (result, text) => {
  run = () => result;
  await plan(ADOPTION);
  expect(isPending(useRun.getState())).toBe(true);
  await apply();
  expect(useDocument.getState()).toMatchObject({ text, savedText: text });
  expect(applyOptions()).toEqual({});
});

it('keeps an edit that was made during the run', async () => {
  run = () => {
    useDocument.getState().edit((text) => text.replace('name: a', 'name: b'));
    return 'done';
  };
  await plan(ADOPTION);
  await apply();
  expect(useDocument.getState().savedText).toBe('name: b\n\ndata: volume\n');
});

it('leaves alone a document that was opened during the run', async () => {
  run = () => {
    useDocument.getState().open({ path: 'b.raftyard', text: 'name: b', layout: {} });
    return 'done';
  };
  await plan(ADOPTION);
  await apply();
  expect(useDocument.getState().text).toBe('name: b');
});

it('plans the adoption again once Docker is installed', async () => {
  await plan(ADOPTION);
  await plan({ installDocker: true });
  await apply();
  expect(useRun.getState().options).toEqual(ADOPTION);
});

it('needs each confirmation of a host', async () => {
  await plan(ADOPTION);
  confirm(issueKey(issue('one')), true);
  expect(unconfirmed(useRun.getState())).toEqual([issue('two')]);
});
