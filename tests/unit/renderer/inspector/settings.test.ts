import { expect, it } from 'vitest';
import { isChanged } from '../../../../src/renderer/features/topology/inspector/settings.js';

it('marks settings that differ from the default, but not explicit defaults', () => {
  const document = {
    image: 'x',
    bootstrap: 'robust',
    api: 'exposed',
    raftMultiplier: 1,
    dailySnapshots: 7,
    disableUpdateCheck: false,
    pull: { user: 'ann', password: 'prompt' },
    hosts: [{ name: 'a' }],
  };
  const changed = (...path: readonly string[]): boolean => isChanged(document, path);
  expect([changed('api'), changed('dailySnapshots'), changed('pull', 'user')]).toEqual([true, true, true]);
  for (const same of ['image', 'bootstrap', 'raftMultiplier', 'disableUpdateCheck', 'firewall', 'hosts'])
    expect([same, changed(same)]).toEqual([same, false]);
  expect(changed('pull', 'password')).toBe(false);
});
