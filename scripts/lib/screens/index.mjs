/**
 * Scenes of `npm run sheet` and `npm run screenshots`. Each story drives the app on its own practice hosts, and calls `shoot` at every
 * scene.
 */
import { display, hasDisplay } from '../display.mjs';
import { electronRuntime } from '../electron.mjs';
import { installElectronPackages } from '../electron-packages.mjs';
import { heading } from '../run.mjs';
import { discovery } from './discovery.mjs';
import { doctor } from './doctor.mjs';
import { first } from './first.mjs';
import { five } from './five.mjs';
import { healthy } from './healthy.mjs';
import { removeHosts, startHosts } from './hosts.mjs';
import { keys } from './keys.mjs';
import { open } from './open.mjs';
import { adopt, empty, lab, large, one, unreachable } from './stories.mjs';
import { AppWindow } from './window.mjs';

export const STORIES = {
  empty: { hosts: 0, play: empty },
  first: { hosts: 3, play: first },
  one: { hosts: 1, play: one },
  five: { hosts: 5, play: five },
  healthy: { hosts: 3, play: healthy },
  discovery: { hosts: 3, play: discovery },
  adopt: { hosts: 3, play: adopt },
  doctor: { hosts: 3, play: doctor },
  keys: { hosts: 1, play: keys },
  open: { hosts: 3, play: open },
  lab: { hosts: 0, play: lab },
  large: { hosts: 4, play: large },
  unreachable: { hosts: 0, play: unreachable },
};

/**
 * Runs stories, and takes a screenshot of each scene in each appearance. A failed story does not stop the others.
 * @param {string[]} stories
 * @param {import('./window.mjs').Look[]} looks
 * @param {(scene: string, look: import('./window.mjs').Look) => string | undefined} pathOf returns the screenshot path of a scene
 * (`five-plan`), or undefined to skip it
 * @param {string[]} [consul] options of `raftyard range up` that select the Consul
 * @returns {Promise<number>} the exit code
 */
export async function photograph(stories, looks, pathOf, consul = []) {
  await installElectronPackages({ display: !hasDisplay(), fonts: true });
  const { executable } = await electronRuntime();
  const screen = await display('2700x1600x24');
  let code = 0;
  for (const story of stories) {
    heading(story);
    const { hosts, play } = STORIES[story];
    const ui = await AppWindow.launch(executable, screen.env);
    /** `arrange` restores what a change of size undoes. */
    const shoot = async (scene, arrange) => {
      console.log(scene);
      for (const look of looks) {
        const path = pathOf(`${story}-${scene}`, look);
        if (path === undefined) continue;
        await ui.wear(look);
        await arrange?.();
        await ui.picture(path);
      }
    };
    try {
      await ui.wear(looks[0]);
      await play(ui, shoot, hosts === 0 ? [] : await startHosts(hosts, ui.home, consul));
    } catch (error) {
      code = 1;
      console.error(error);
      const shown = await ui.page
        .locator('main')
        .textContent({ timeout: 5000 })
        .catch(() => 'it does not answer');
      console.error(`The window: ${shown.slice(0, 1500)}`);
    } finally {
      await ui.close();
      if (hosts > 0) await removeHosts();
    }
  }
  await screen.stop();
  return code;
}
