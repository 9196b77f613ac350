#!/usr/bin/env node
/**
 * npm run demo: sets up a fresh clone, deploys a new cluster on three practice hosts, starts a shop's containers there, and opens the app on
 * their graph. Two containers have crashed, and a release is half finished. Without a display, the demo saves screenshots instead. `--cli` stays in
 * the terminal, and ends with a redeploy under requests. `--consul FILE` uses another Consul. `--apply` is accepted, and changes nothing.
 *
 * The demo has a data directory of its own, so `npm run demo -- COMMAND…` runs a command of Raftyard there.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rangeConsul } from './lib/consul-files.mjs';
import { answers, containerOf, MAILER, startShop, urlOf, WORKER } from './lib/demo-containers.mjs';
import { redeployUnderRequests } from './lib/demo-redeploy.mjs';
import { display, hasDisplay } from './lib/display.mjs';
import { electronRuntime } from './lib/electron.mjs';
import { installElectronPackages } from './lib/electron-packages.mjs';
import { heading, main, must, root, run, Stop, seconds } from './lib/run.mjs';
import { setUp } from './lib/setup.mjs';

const document = join(root, 'demo.raftyard');
const pictures = join(root, 'demo-pictures');
const range = 'default';
/** @returns {[string, string[]]} */
const raftyard = (...argv) => [process.execPath, ['bin/raftyard.js', ...argv]];
const words = process.argv.slice(2);
const cli = words.includes('--cli');

/**
 * Gives this process and its children the demo's data directory and vault, so that they open none of the user's secrets, clusters or
 * practice hosts.
 * @returns {Promise<string>} the file with the vault's passphrase
 */
async function useOwnData() {
  const { raftyardHome } = await import('../dist/main/store/paths.js');
  const home = join(raftyardHome(), 'demo');
  const passphrase = join(home, 'passphrase');
  mkdirSync(home, { recursive: true, mode: 0o700 });
  if (!existsSync(passphrase)) writeFileSync(passphrase, randomBytes(24).toString('hex'), { mode: 0o600 });
  for (const name of Object.keys(process.env))
    if (name.startsWith('RAFTYARD_VAULT')) delete process.env[name];
  process.env.RAFTYARD_HOME = home;
  process.env.RAFTYARD_VAULT_PASSPHRASE_FILE = passphrase;
  process.env.RAFTYARD_DOCUMENT = document;
  return passphrase;
}

/** Writes the document. One that differs is backed up, because the user may have edited it. */
async function writeDocument() {
  const { parse } = await import('yaml');
  const { rangeTopology } = await import('../dist/main/range/index.js');
  const { demoDocument } = await import('./lib/demo-document.mjs');
  const text = await demoDocument(parse(rangeTopology(range)));
  if (existsSync(document) && readFileSync(document, 'utf8') !== text) {
    renameSync(document, `${document}.old`);
    console.log(`Moved the existing document to ${document}.old.`);
  }
  writeFileSync(document, text);
  console.log(
    `Wrote ${document} with raftyard init --service-discovery, and made the database's port private.`,
  );
}

/** @returns {Promise<import('./lib/demo-containers.mjs').Hosts>} */
async function practiceHosts() {
  const { rangeConsole } = await import('../dist/main/range/index.js');
  const { REGISTRAR_IMAGE } = await import('../dist/shared/capabilities/registrar/desired/image.js');
  const hosts = await rangeConsole(range);
  const mustRun = async (host, script) => {
    const { code, output } = await hosts.run(host, script);
    if (code !== 0) throw new Stop(`A command on ${host} failed (exit code ${code}): ${output}`);
    return output;
  };
  return { run: mustRun, image: REGISTRAR_IMAGE };
}

async function inTheTerminal(hosts) {
  await must('Listing the containers', ...raftyard('containers', document));
  heading('Repair the crashes');
  for (const service of [MAILER, WORKER]) {
    const start = `docker start ${containerOf(service)}`;
    console.log(`${service.hosts[0]}$ ${start}`);
    await hosts.run(service.hosts[0], start);
  }
  await answers(hosts, MAILER);
  console.log(`${urlOf(MAILER)} answers again.`);
  await must('Reading the status', ...raftyard('status', document));
  heading('Ship a new release');
  return (await redeployUnderRequests(hosts)) === 0 ? 0 : 1;
}

/** Runs the app until the user closes it. */
function inTheApp(executable, args) {
  console.log(`The app opens on the cluster's graph. Choose Start on the crashed ${MAILER.name}.`);
  console.log(`The Overview also shows the crashed ${WORKER.name}, and that web runs in two versions.`);
  console.log('Close the app to end the demo.');
  return run(executable, args);
}

/** Without a display: takes the user's steps in a virtual display, and saves screenshots. */
async function inPictures(executable, args) {
  const { film } = await import('./lib/film.mjs');
  const screen = await display();
  try {
    await film({ executable, args, env: screen.env, folder: pictures });
  } finally {
    await screen.stop();
  }
  console.log(`Screenshots are in ${pictures}.`);
  return await run(...raftyard('status', document));
}

async function demo() {
  const started = Date.now();
  const consul = rangeConsul(words);
  heading('1/4  Setup: npm dependencies, build, Electron');
  await setUp();
  if (!cli) await installElectronPackages({ display: !hasDisplay(), fonts: !hasDisplay() });
  const runtime = cli ? undefined : await electronRuntime();
  const passphrase = await useOwnData();
  console.log(`The demo keeps its own vault and other data in ${process.env.RAFTYARD_HOME}.`);

  heading('2/4  Three practice hosts');
  console.log(
    'Each host is a container on this computer that runs systemd, sshd, Docker Engine and firewalld.',
  );
  console.log(
    'The containers have broad privileges. Remove them afterwards with: npm run demo -- range down',
  );
  console.log('The first run installs dependencies and builds the host image, which takes a few minutes.');
  await must('Starting the practice range', ...raftyard('range', 'up', '--hosts', '3', '--yes', ...consul));

  heading('3/4  Cluster');
  await writeDocument();
  await must('Deploying the cluster', ...raftyard('apply', document, '--yes'));

  heading('4/4  Containers');
  console.log(
    'Starting web, api, db, mailer, redis and a worker. Small web servers stand in for these programs.',
  );
  const hosts = await practiceHosts();
  await startShop(hosts);
  console.log(
    `The services answered by name, and then the demo made ${MAILER.name} and ${WORKER.name} crash.`,
  );
  console.log(`Setup took ${seconds(Date.now() - started)}.\n`);

  const flags = process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  const args = [...flags, root, document, '--connect', `--vault-passphrase-file=${passphrase}`];
  const show = hasDisplay() ? inTheApp : inPictures;
  const code = runtime === undefined ? await inTheTerminal(hosts) : await show(runtime.executable, args);

  console.log(`
Done in ${seconds(Date.now() - started)}. The cluster is still running. Now try, in ${root}:

  npm run demo -- status         show the cluster's status
  npm run demo -- containers     list the containers, and who can reach them
  npm run demo -- apply          apply your changes to demo.raftyard
  npm run demo -- range status   show how to log in to each host
  npm run demo                   reset the document and the containers, and open the app
  npm run demo -- range down     remove the practice hosts and their data
`);
  return code;
}

await main(async () => {
  if (words.length === 0 || words[0].startsWith('-')) return await demo();
  if (!existsSync(join(root, 'dist'))) throw new Stop('Run npm run demo first.');
  await useOwnData();
  return await run(...raftyard(...words));
});
