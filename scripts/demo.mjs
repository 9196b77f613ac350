#!/usr/bin/env node
/**
 * npm run demo: sets up a fresh clone and opens a three-server Consul cluster on three practice hosts in the app. Once it is running, two
 * web containers register themselves and a third reaches them by name. `npm run demo -- --apply` applies immediately. Without a display it
 * always does, and saves screenshots instead of opening the window. `--cli` uses only the command line, `--consul FILE` another Consul.
 */
import { spawn } from 'node:child_process';
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rangeConsul } from './lib/consul-files.mjs';
import { showContainers, waitUntilApplied } from './lib/demo-containers.mjs';
import { display, hasDisplay } from './lib/display.mjs';
import { electronRuntime } from './lib/electron.mjs';
import { installElectronPackages } from './lib/electron-packages.mjs';
import { heading, main, must, root, run, seconds } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

const document = 'demo.raftyard';
const range = 'default';
const pictures = 'demo-pictures';
const raftyard = (...argv) => [process.execPath, ['bin/raftyard.js', ...argv]];
const asked = new Set(process.argv.slice(2));
const cli = asked.has('--cli');
const isRoot = process.getuid?.() === 0;

/**
 * Writes the topology of the range's hosts, with service discovery as in a new cluster. An existing one is backed up, because the user may
 * have edited it.
 */
async function writeTopology() {
  const file = join(root, document);
  if (existsSync(file)) {
    renameSync(file, `${file}.old`);
    console.log(`Moved the existing ${document} to ${document}.old.`);
  }
  const { rangeTopology } = await import('../dist/main/range/index.js');
  const { NEW_DEFAULTS } = await import('../dist/shared/topology/defaults.js');
  const { withDiscovery } = await import('../dist/shared/topology/discovery.js');
  writeFileSync(file, withDiscovery(rangeTopology(range, { defaults: NEW_DEFAULTS })));
}

async function startContainers() {
  heading('Service discovery');
  await showContainers(range);
  await must('Listing the containers', ...raftyard('containers', document));
}

async function onCommandLine() {
  await must('Deploying the cluster', ...raftyard('apply', document, '--yes'));
  await startContainers();
  return await run(...raftyard('status', document));
}

/** Runs the app until the user closes it. */
async function inTheApp(executable) {
  const flags = isRoot && process.platform === 'linux' ? ['--no-sandbox'] : [];
  // The window never applies a plan unattended that needs a confirmation, as the registrar's does.
  if (asked.has('--apply')) await onCommandLine();
  else console.log('Apply the plan in the app. The demo then starts two web containers.');
  console.log('The app is open. Close it to end the demo.');
  const closed = new AbortController();
  const containers = asked.has('--apply')
    ? undefined
    : waitUntilApplied(range, closed.signal)
        .then((applied) => (applied ? startContainers() : undefined))
        .catch((error) => console.error(error.message));
  try {
    return await new Promise((done, fail) => {
      const child = spawn(executable, [...flags, root, join(root, document)], { stdio: 'inherit' });
      child.once('error', fail);
      child.once('close', (code) => done(code ?? 0));
    });
  } finally {
    closed.abort();
    await containers;
  }
}

/** Without a display: drives the same steps in a virtual display and saves screenshots. */
async function inPictures(executable) {
  const { film } = await import('./lib/film.mjs');
  const screen = await display();
  try {
    await film({
      executable,
      env: screen.env,
      file: join(root, document),
      folder: join(root, pictures),
      say: (line) => console.log(line),
      startContainers,
    });
  } finally {
    await screen.stop();
  }
  console.log(`Screenshots are in ${join(root, pictures)}.`);
  return await run(...raftyard('status', document));
}

await main(async () => {
  const started = Date.now();
  const consul = rangeConsul(process.argv);
  heading('1/4  Setup: npm dependencies, build, Electron');
  await setUp();
  if (!cli) await installElectronPackages({ display: !hasDisplay(), fonts: !hasDisplay() });
  const runtime = cli ? undefined : await electronRuntime();

  heading('2/4  Three practice hosts');
  console.log(
    'Each host is a container on this computer that runs systemd, sshd, Docker Engine and firewalld.',
  );
  console.log('The containers have broad privileges, so remove them when you are done (see below).');
  console.log('The first run installs dependencies and builds the host image, which takes a few minutes.');
  await must('Starting the practice range', ...raftyard('range', 'up', '--hosts', '3', '--yes', ...consul));

  heading('3/4  Topology document');
  await writeTopology();

  heading('4/4  Cluster');
  console.log(`Setup took ${seconds(Date.now() - started)}.`);
  const code =
    runtime === undefined
      ? await onCommandLine()
      : hasDisplay()
        ? await inTheApp(runtime.executable)
        : await inPictures(runtime.executable);

  console.log(`
Done in ${seconds(Date.now() - started)}. Now try, in ${root}:

  npm start -- ${document}                  open the cluster in the app
  bin/raftyard.js status ${document}        show the cluster status
  bin/raftyard.js containers ${document}    list containers and their services
  bin/raftyard.js plan ${document}          preview changes after you edit the document
  bin/raftyard.js destroy ${document} --yes remove the cluster from the hosts
  bin/raftyard.js range down                remove the practice hosts and their data
`);
  return code;
});
