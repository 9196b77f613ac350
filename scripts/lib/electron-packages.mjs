/** System packages that Electron and its windows need, by their names in Debian and Ubuntu. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { has, run, Stop } from './run.mjs';
import { installPackages, isDebian, missingPrograms, systemPackages } from './setup.mjs';

/** Libraries that Electron loads or opens at run time. Ubuntu 24.04 renamed some: either name will do. */
export const electronPackages = [
  'libgtk-3-0|libgtk-3-0t64',
  'libnss3',
  'libasound2|libasound2t64',
  'libgbm1',
  'libx11-xcb1',
  'libdrm2',
  'libatk-bridge2.0-0|libatk-bridge2.0-0t64',
  'libatspi2.0-0|libatspi2.0-0t64',
  'libcups2|libcups2t64',
  'libxcomposite1',
  'libxdamage1',
  'libxfixes3',
  'libxrandr2',
  'libxkbcommon0',
  'libxtst6',
  'libnotify4',
  'libsecret-1-0',
  'xdg-utils',
];

/** Virtual display for headless machines. */
export const displayPackages = ['xvfb', 'xauth'];

/** Fonts for screenshots: Latin, Chinese and symbols. */
export const fontPackages = ['fonts-liberation', 'fonts-noto-cjk'];

/** What a practice range needs where there is no Docker Engine (src/main/range/packages.ts). */
const enginePackages = {
  dockerd: 'docker.io',
  iptables: 'iptables',
  ip: 'iproute2',
  mmdebstrap: 'mmdebstrap',
};

/** Which of these packages (each `name` or `name|other name`) are not installed. */
export function missingPackages(wanted) {
  const names = wanted.flatMap((entry) => entry.split('|'));
  // biome-ignore lint/suspicious/noTemplateCurlyInString: dpkg-query's own placeholders
  const answer = spawnSync('dpkg-query', ['-W', '-f', '${Package} ${db:Status-Status}\\n', ...names], {
    encoding: 'utf8',
  });
  const installed = new Set(
    (answer.stdout ?? '')
      .split('\n')
      .filter((line) => line.endsWith(' installed'))
      .map((line) => line.split(' ')[0]),
  );
  return wanted.filter((entry) => !entry.split('|').some((name) => installed.has(name)));
}

/** Whether the package lists offer this name; a renamed one exists under its new name only. */
function offered(name) {
  const answer = spawnSync('apt-cache', ['policy', name], { encoding: 'utf8' });
  return /Candidate: (?!\(none\))/.test(answer.stdout ?? '');
}

const nameOf = (entry) => entry.split('|').find(offered) ?? entry.split('|')[0];

/** Returns the packages' names on this system. As root, refreshes the package lists if one is not available. */
async function namesOf(entries) {
  // A fresh container has no package lists, and without them no name can be chosen.
  if (!entries.every((entry) => entry.split('|').some(offered)))
    await run('apt-get', ['-qq', '-o', 'DPkg::Lock::Timeout=300', 'update'], { stdio: 'ignore' });
  return entries.map(nameOf);
}

const packagesFor = ({ display = false, fonts = false }) => [
  ...electronPackages,
  ...(display && !has('Xvfb') ? displayPackages : []),
  ...(fonts ? fontPackages : []),
];

/**
 * Installs missing Electron dependencies. Does nothing without apt-get: desktops have these libraries, and Electron reports missing ones at
 * start.
 * @param {{ display?: boolean, fonts?: boolean }} [extra] also install Xvfb, or the fonts for screenshots
 */
export async function installElectronPackages({ display = false, fonts = false } = {}) {
  if (process.platform !== 'linux') return;
  const wanted = packagesFor({ display, fonts });
  if (!isDebian() || !has('dpkg-query') || !has('apt-get')) {
    if (display && !has('Xvfb'))
      throw new Stop('The app needs Xvfb when no display is available. Install it first.');
    return;
  }
  const missing = missingPackages(wanted);
  if (missing.length === 0) return;
  const isRoot = process.getuid?.() === 0;
  if (!isRoot && !(display && !has('Xvfb'))) {
    // Not all of them are required to open a window, so leave it to the user; Electron reports what is missing.
    const names = missing.map(nameOf).join(' ');
    console.log(`If the app does not open, run: sudo apt-get install --no-install-recommends ${names}`);
    return;
  }
  await installPackages(isRoot ? await namesOf(missing) : missing.map(nameOf), 'The app’s windows');
}

/**
 * Installs all system packages for the tests in one apt-get call if possible, because each call takes seconds.
 * @param {Record<string, string>} programs program → Debian package
 * @param {{ display?: boolean, fonts?: boolean }} extra as for installElectronPackages
 */
export async function installTogether(programs, extra) {
  const why = 'The tests';
  const oneCall = isDebian() && has('dpkg-query') && has('apt-get') && process.getuid?.() === 0;
  if (!oneCall) {
    await systemPackages(programs, why);
    await installElectronPackages(extra);
    return;
  }
  // Without an engine the practice range starts one of its own.
  const engine = existsSync('/var/run/docker.sock') ? {} : enginePackages;
  const names = [
    ...missingPrograms({ ...programs, ...engine }),
    ...(await namesOf(missingPackages(packagesFor(extra)))),
  ];
  if (names.length > 0) await installPackages([...new Set(names)], why);
}
