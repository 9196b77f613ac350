/** A host loses power in the middle of a handover. */
import { expect } from 'vitest';
import { startByHand } from '../foreign/containers.js';
import { machinesOf, removeAgents } from '../foreign/hosts.js';
import { AdoptionStory } from '../foreign/story.js';
import { startUnderSystemd, unitStates } from '../foreign/systemd.js';
import type { Machine } from '../lifecycle/machine.js';
import { more } from './steps.js';
import { CONSUL, range } from './support.js';

const [server] = machinesOf(range) as [Machine];

more.it.for(['unit', 'container'])(
  'a %s keeps every write through reboots in both directions',
  { timeout: 1_200_000 },
  async (form, test) => {
    await removeAgents([server]);
    test.onTestFinished(() => removeAgents([server]));
    if (form === 'container') await startByHand([server], CONSUL);
    const cluster =
      form === 'unit' ? await startUnderSystemd({ image: CONSUL, servers: [server], acl: true }) : {};
    const story = new AdoptionStory(test.signal, [server], [], cluster);
    await story.begin();
    const rebootAt = async (event: RegExp, ...options: string[]): Promise<void> => {
      await story.killAdoption(event, ...options);
      await server.powerOff();
      await server.powerOn();
    };
    const started = /waiting: (?!.*voters)/;

    await story.writingDuring('an adoption with reboots', async () => {
      await rebootAt(/copying its data/);
      if (form === 'unit') await story.judge();
      await rebootAt(/starting the new agent/);
      if (form === 'unit') expect(await unitStates([server])).not.toContain('running enabled');
      else expect(await server.run('docker ps -q --filter name=before-adoption')).toBe('');
      await rebootAt(started);
      await story.judge();
      await story.run(0, 'adopt', '--yes');
    });
    await story.judgeManaged();

    await story.writingDuring('an undo with reboots', async () => {
      await rebootAt(/copying its data/, '--undo');
      await rebootAt(started, '--undo');
      await story.judge();
      await story.run(0, 'adopt', '--undo', '--yes');
    });
    await story.judge();
  },
);
