/** The demo's application: two labelled web containers on different hosts, and a third container that reaches them by name. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Stop } from './run.mjs';

/** Lines for the document: containers register themselves, and resolve names through Consul. */
export const DOCUMENT_LINES = 'registerContainers: true\ndns:\n  containers: true\n';

const NAME = 'web.service.consul';
const PORT = 8080;
const REACH_MS = 60_000;

/** The hosts may have no registry, so the containers use the registrar's Node.js image. */
const serve = (image, host) =>
  `docker run -d --init --restart always --name web -p ${PORT}:80 -l SERVICE_NAME=web -l SERVICE_CHECK_HTTP=/ -l SERVICE_CHECK_INTERVAL=2s ` +
  `${image} node -e 'require("http").createServer((_, page) => page.end("Hello from ${host}\\n")).listen(80)'`;

const FETCH = `require("dns").lookup("${NAME}", { all: true, family: 4 }, (error, found = []) => {
  if (error) console.log(error.message);
  for (const { address } of found) require("http").get({ host: address, port: ${PORT} }, (page) => page.pipe(process.stdout));
})`;

/** Connects to the hosts of a range. The build must exist. */
async function practiceHosts(name) {
  const { rangeConsole, rangeStatus } = await import('../../dist/main/range/index.js');
  const { run } = await rangeConsole(name);
  const hosts = (await rangeStatus(name)).hosts.slice(0, 3).map((host) => host.name);
  return { run, hosts };
}

/**
 * Waits until an apply has ended and left a registrar on every host.
 * @param {AbortSignal} signal
 * @returns {Promise<boolean>} false if the signal aborted first
 */
export async function waitUntilApplied(range, signal) {
  const { run, hosts } = await practiceHosts(range);
  const ready = '[ -n "$(docker ps -q -f label=raftyard.registrar)" ]; ! ls /run/raftyard-*.lock';
  while (!signal.aborted) {
    const results = await Promise.all(hosts.map((host) => run(host, ready).catch(() => ({ code: 1 }))));
    if (results.every(({ code }) => code === 0)) return true;
    await sleep(2000, undefined, { signal }).catch(() => undefined);
  }
  return false;
}

/**
 * Starts the web containers, and fetches their pages by name from the third host until both have answered.
 * @throws {Stop} if a container does not start, or is not reached within a minute
 */
export async function showContainers(range) {
  const { run, hosts } = await practiceHosts(range);
  const { REGISTRAR_IMAGE } = await import('../../dist/shared/capabilities/registrar/desired/image.js');
  const [first, second, client] = hosts;
  for (const host of [first, second]) {
    console.log(`${host}: docker run -p ${PORT}:80 -l SERVICE_NAME=web …`);
    const { code, output } = await run(
      host,
      `docker rm -f web >/dev/null 2>&1 || true; ${serve(REGISTRAR_IMAGE, host)}`,
    );
    if (code !== 0) throw new Stop(`The web container on ${host} did not start: ${output}`);
  }
  console.log(`${client}: a container resolves ${NAME} and fetches a page from each address`);
  const answers = new Set();
  for (const deadline = Date.now() + REACH_MS; ; await sleep(500)) {
    const { output } = await run(client, `docker run --rm ${REGISTRAR_IMAGE} node -e '${FETCH}'`);
    for (const line of output.split('\n')) if (line.startsWith('Hello from')) answers.add(line);
    if (answers.size === 2) break;
    if (Date.now() > deadline) throw new Stop(`${NAME} did not resolve to both web containers:\n${output}`);
  }
  for (const line of [...answers].sort()) console.log(`  ${line}`);
}
