import { expect, it } from 'vitest';
import { applicationsFrom } from '../../src/shared/topology/applications.js';
import { FULLY_SECURED } from '../../src/shared/topology/index.js';
import { Agent } from '../lifecycle/agent.js';
import { GRANTS } from '../lifecycle/application.js';
import { adoptedContainers, SLOW_ELECTION_MS } from './adopted.js';

it('adopts containers that were started by hand, and secures them', { timeout: 1_800_000 }, async (test) => {
  const story = await adoptedContainers(test);
  const { application, machines } = story;
  story.edit(() => ({ secure: { ...FULLY_SECURED, acl: false } }));
  expect(await story.change('apply', '--expose-api')).toBeLessThan(SLOW_ELECTION_MS);
  await story.judgeManaged();

  // The application has no token yet, so its writes are denied from the last round until it reads its env file.
  story.edit(({ hosts }) => ({
    secure: FULLY_SECURED,
    applications: applicationsFrom([{ ...GRANTS, hosts: hosts.map(({ name }) => name) }]) ?? [],
  }));
  await story.change('apply');
  await application.restart(machines);
  for (const machine of machines) {
    await expect(new Agent(machine, '').put('kv/shop/other', 1)).rejects.toThrow('403');
    await application.write(machine);
    application.verify(await application.read(machine, 'consistent'));
  }
  await story.run(0, 'plan', '--detailed-exitcode');
});
