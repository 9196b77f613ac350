/**
 * Unit test set-up: the renderer's stores and subscriptions live in its modules, so each of its test files gets fresh ones. This runs before
 * the other set-up files, which then prepare the fresh modules.
 */
import { afterAll, expect, vi } from 'vitest';
import { isRendererTest } from '../support/renderer-tests.js';

if (isRendererTest(expect.getState().testPath ?? '')) {
  vi.resetModules();
  // In a shuffled run, any other file can follow.
  afterAll(() => void vi.resetModules());
}
