/** Counts the requests that fail through Caddy while good, faulty and killed releases are shipped to a single host. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runnerImport } from 'vite';
import { heading, root } from '../../../scripts/lib/run.mjs';
import { initCluster } from './first-deployment.mjs';
import { waitFor } from './registering.mjs';
import { section, total, within } from './report.mjs';

const PLUGIN = '/usr/local/lib/docker/cli-plugins/docker-compose';
const FOLDER = '/srv/shops';
const CADDY_IMAGE = 'bench/caddy';
/** After this long, each method gives up a release that does not pass. */
const TIMEOUT_S = 20;
const MARGIN_MS = 3000;
const AFTER_KILL_MS = 5000;

const installAs = (path) => `install -D -m 755 /dev/stdin ${path}`;

const HEALTHCHECK = {
  test: [
    'CMD',
    'node',
    '-e',
    "http.get('http://127.0.0.1:8000', (r) => process.exit(+(r.statusCode > 200)))",
  ],
  interval: '5s',
};
const WAIT = `docker compose up -d --no-deps --wait --wait-timeout ${TIMEOUT_S} web`;

/** `stages` are what each prints when it starts the container, checks it, waits, and removes the old one. */
const METHODS = {
  redeploy: {
    project: 'redeploy',
    port: 81,
    title: '**`redeploy --start-first`**',
    web: { ports: ['8000-8001:8000'], labels: { SERVICE_NAME: 'web', SERVICE_CHECK_HTTP: '/health' } },
    lookup: 'dynamic srv web.service.consul {\n\t\t\trefresh 1s\n\t\t}',
    ship: `/opt/consul/redeploy --timeout ${TIMEOUT_S} --start-first web docker compose up -d --no-deps --no-recreate --scale web=2 web`,
    stages: ['Running the command', 'Waiting up to', 'has left DNS', 'Removing'],
  },
  compose: {
    project: 'compose',
    port: 82,
    title: 'Compose, going back after a failure',
    web: { healthcheck: HEALTHCHECK },
    ship: `${WAIT} || { RELEASE=$PREVIOUS ${WAIT}; false; }`,
  },
  rollout: {
    project: 'rollout',
    port: 83,
    title: 'docker-rollout',
    web: { healthcheck: HEALTHCHECK },
    ship: `sh ../docker-rollout rollout --timeout ${TIMEOUT_S} web`,
    stages: ['Scaling', 'Waiting for new', 'Waiting for healthy', 'Stopping'],
  },
};

const caddyfile = ({ lookup = '' }) => `:80 {
	reverse_proxy web:8000 {
		${lookup}
		lb_policy least_conn
		lb_try_duration 10s
	}
}
`;

const composeFile = (image, { web, port }) => ({
  services: {
    web: {
      image,
      command: ['node', '/app/one-host.cjs', 'serve'],
      restart: 'unless-stopped',
      volumes: ['.:/app:ro'],
      environment: ['RELEASE'],
      ...web,
    },
    caddy: {
      image: CADDY_IMAGE,
      command: ['/caddy', 'run', '--config', '/app/Caddyfile'],
      ports: [`${port}:80`],
      volumes: ['.:/app:ro'],
    },
  },
});

/** Installs Compose and an image of Caddy, and returns Caddy's version. */
async function equip(on, caddy) {
  const { COMPOSE, CADDY, condaFile } = (await runnerImport(join(root, 'tests/support/conda.ts'))).module;
  await on(installAs(PLUGIN), readFileSync(await condaFile(COMPOSE, 'bin/docker-compose')));
  await on(installAs(`${FOLDER}/caddy`), readFileSync(caddy ?? (await condaFile(CADDY, 'bin/caddy'))));
  const libraries = `$(ldd caddy /bin/sh | grep -o '/[^ ]* (0x' | cut -d' ' -f1)`;
  await on(`cd ${FOLDER} && tar -chf - caddy ${libraries} | docker import - ${CADDY_IMAGE}`);
  return /\d+\.\d+\.\d+/.exec(await on(`${FOLDER}/caddy version`))?.[0];
}

/** One method's Compose project, with its own Caddy and visitor. */
class Shop {
  /** The number of the last good version. */
  #version = 0;

  constructor({ on, address, image }, method) {
    this.on = on;
    this.image = image;
    this.method = method;
    this.folder = `${FOLDER}/${method.project}`;
    this.url = `http://${address}:${method.port}`;
  }

  #inFolder(command, version = this.#version) {
    return this.on(`cd ${this.folder} && export RELEASE=${version} PREVIOUS=${this.#version} && ${command}`);
  }

  async open() {
    const files = {
      Caddyfile: caddyfile(this.method),
      'compose.yaml': JSON.stringify(composeFile(this.image, this.method)),
      'one-host.cjs': readFileSync(new URL('one-host.cjs', import.meta.url)),
    };
    for (const [name, content] of Object.entries(files))
      await this.on(installAs(`${this.folder}/${name}`), content);
    await this.#inFolder('docker compose up -d --wait');
    const answers = async () => (await this.on(`curl -s -m 15 ${this.url}; true`)) === String(this.#version);
    await waitFor('the site answers', 120_000, answers, 1000);
  }

  removeSurplus() {
    return this.#inFolder('docker compose up -d --no-deps --no-recreate --scale web=1 web');
  }

  async shipGood() {
    await this.#inFolder(`{ ${this.method.ship}; } 2>&1`, this.#version + 1);
    this.#version++;
  }

  /** @throws if the method passes the release */
  shipFaulty(version) {
    return this.#inFolder(`! { ${this.method.ship}; } 2>&1`, version);
  }

  /** Kills the program as soon as it prints a text, and gives what it has started the time to end. */
  async shipKilled(stage) {
    const start = `${this.method.ship} >output 2>&1 </dev/null &`;
    const untilStage = `timeout 300 sh -c 'until grep -q "${stage}" output; do sleep 0.05; done'`;
    await this.#inFolder(`: >output && { ${start} ${untilStage} && kill -KILL $!; }`, ++this.#version);
    await sleep(AFTER_KILL_MS);
  }

  /** Returns the visitor's counts, the number of containers, and `outdated`: 1 unless the last good version answers in the end. */
  async visited(work) {
    const name = `${this.method.project}-visitor`;
    const visit = `node /app/one-host.cjs visit ${this.url}`;
    await this.on(`docker run -d --name ${name} -v ${this.folder}:/app:ro ${this.image} ${visit}`);
    await sleep(MARGIN_MS);
    await work();
    await sleep(MARGIN_MS);
    const end = `docker stop -t 30 ${name} >/dev/null && docker logs ${name} && docker rm ${name} >/dev/null`;
    const counts = JSON.parse(await this.on(end));
    counts.containers = Number(await this.#inFolder('docker compose ps -aq web | wc -l'));
    counts.outdated = Number(counts.version !== String(this.#version));
    console.log(this.method.project, JSON.stringify(counts));
    return counts;
  }
}

/** Returns the counts of each kind of release, in the order of the table's columns. */
async function measure(shop, rounds) {
  await shop.open();
  const good = await shop.visited(async () => {
    for (let round = 0; round < rounds; round++) await shop.shipGood();
  });
  const crashes = await shop.visited(() => shop.shipFaulty('crashes'));
  const answers500 = await shop.visited(() => shop.shipFaulty('answers-500'));
  const killed = [];
  for (const stage of shop.method.stages ?? []) {
    if (killed.at(-1)?.containers > 1) await shop.removeSurplus();
    killed.push(await shop.visited(() => shop.shipKilled(stage).then(() => shop.shipGood())));
  }
  return [[good], [crashes], [answers500], killed];
}

const sum = (counts, key) => total(counts.map((count) => count[key]));

const cell = (counts) => (counts.length === 0 ? '' : `${sum(counts, 'failed')}/${sum(counts, 'sent')}`);

/** The part `one-host` of the bench. @param programs the files of Caddy and docker-rollout, if they were given */
export async function oneHostPart(hosts, consul, rounds, { caddy, rollout }) {
  const { REGISTRAR_IMAGE } = await import(join(root, 'dist/shared/capabilities/registrar/desired/image.js'));
  const [host] = hosts.list;
  const on = (command, input) => hosts.ssh(host, command, { shared: true, input });
  const setting = { on, address: host.address, image: REGISTRAR_IMAGE };
  try {
    await (await initCluster(hosts, consul)).apply();
    const caddyVersion = await equip(on, caddy);
    if (rollout !== undefined) await on(installAs(`${FOLDER}/docker-rollout`), readFileSync(rollout));
    const methods = [METHODS.redeploy, METHODS.compose, ...(rollout === undefined ? [] : [METHODS.rollout])];
    heading('A release on one host');
    // All at once, so that they share the load of the machine. Each must end before the host is cleared.
    const measurements = methods.map((method) => measure(new Shop(setting, method), rounds));
    for (const measurement of measurements) measurement.catch((error) => console.error(error.message));
    await Promise.allSettled(measurements);
    const results = await Promise.all(measurements);
    const rows = results.map(
      (kinds, index) =>
        `| ${methods[index].title} | ${kinds.map(cell).join(' | ')} | ${sum(kinds.flat(), 'slow')} |`,
    );
    const own = results[0].flat();
    const verdicts = [
      within('failed requests with --start-first', sum(own, 'failed'), 0, 'requests'),
      within('releases that it has passed without shipping them', sum(own, 'outdated'), 0, 'releases'),
      within('containers that it has left over', sum(own, 'containers') - own.length, 0, 'containers'),
    ];
    const body = `The methods run at once. Visitors send GET and POST through Caddy ${caddyVersion}, which retries for 10 s, on Consul ${consul.split(':').at(-1)}. A release has ${TIMEOUT_S} s to pass.
*Killed* covers four stages, each followed by a good release. *Slow* requests take over a second.

| Failed/sent | ${rounds} good releases | Crashes | Answers 500 | Killed | Slow |
|---|---|---|---|---|---|
${rows.join('\n')}`;
    return section('one-host --consul FILE --rollout FILE', 'A release on one host', verdicts, body);
  } finally {
    await hosts.wipe();
    await on(`rm -rf ${FOLDER} ${PLUGIN}; docker rmi ${CADDY_IMAGE}; true`);
  }
}
