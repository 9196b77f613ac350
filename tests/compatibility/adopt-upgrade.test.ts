import { expect, it } from 'vitest';
import { imageFamily } from '../../src/shared/consul/index.js';
import { imageAt } from '../../src/shared/plan/upgrade.js';
import { adoptedContainers, SLOW_ELECTION_MS } from './adopted.js';
import { IMAGE, STOPS } from './support.js';

it('adopts containers that were started by hand, and upgrades them', { timeout: 1_800_000 }, async (test) => {
  const story = await adoptedContainers(test);
  let version = '';
  for (const stop of STOPS) {
    version = imageFamily(stop).version ?? '';
    for (const machine of story.machines) await machine.run(`docker tag ${stop} ${imageAt(IMAGE, version)}`);
  }
  expect(await story.change('upgrade', '--to', version, '--expose-api')).toBeLessThan(SLOW_ELECTION_MS);
  for (const machine of story.machines) {
    const self = await story.application.on(machine).get<{ Config: { Version: string } }>('agent/self');
    expect(self.Config.Version).toContain(version);
  }
  await story.judgeManaged();
});
