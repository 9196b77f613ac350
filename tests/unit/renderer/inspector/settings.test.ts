import { expect, it } from 'vitest';
import { isChanged } from '../../../../src/renderer/features/topology/inspector/settings.js';

it('marks settings that differ from the default, but not explicit defaults', () => {
  const document = {
    raftyard: 2,
    image: 'x',
    secure: false,
    logLimit: '100MB',
    bootstrap: 'robust',
    api: 'exposed',
    raftMultiplier: 1,
    dailySnapshots: 0,
    disableUpdateCheck: false,
    pull: { user: 'ann', password: 'prompt' },
    hosts: [{ name: 'a' }],
  };
  const changed = (...path: readonly string[]): boolean => isChanged(document, path);
  expect([changed('api'), changed('dailySnapshots'), changed('pull', 'user')]).toEqual([true, true, true]);
  for (const same of [
    'image',
    'bootstrap',
    'raftMultiplier',
    'disableUpdateCheck',
    'firewall',
    'logLimit',
    'hosts',
  ])
    expect([same, changed(same)]).toEqual([same, false]);
  expect(changed('secure')).toBe(true);
  expect(changed('pull', 'password')).toBe(false);
});
