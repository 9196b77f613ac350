import { expect, it } from 'vitest';
import { isStopping } from '../../../src/registrar/stop-signal.js';
import { container, type Run } from '../container-labels/container.js';

it.each<[Run, number, number, boolean]>([
  [{}, 15, 0, true],
  [{}, 9, 0, true],
  [{}, 1, 0, false],
  [{}, 3, 0, false],
  [{ stopSignal: 'SIGQUIT' }, 3, 0, true],
  [{ stopSignal: 'int' }, 2, 0, true],
  [{ stopSignal: '28' }, 28, 0, true],
  [{ stopSignal: 'SIGRTMIN+3' }, 37, 0, true],
  [{}, 15, 69, true],
  [{}, 15, 71, false],
  [{ stopTimeout: 300 }, 15, 350, true],
  [{ stopTimeout: -1 }, 15, 9999, true],
])('a container with %o, signal %i, %i s later: stopping is %s', (run, signal, seconds, expected) => {
  expect(isStopping(container('a', run), [{ signal, at: 0 }], seconds * 1000)).toBe(expected);
});
