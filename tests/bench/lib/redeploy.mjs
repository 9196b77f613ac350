/** Counts the requests that fail while a new version is shipped to two hosts: by each method of shipping, and through the guide's proxies. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runnerImport } from 'vite';
import { heading, root } from '../../../scripts/lib/run.mjs';
import { initCluster, joinSwarm, leaveSwarm, openSwarmPorts } from './first-deployment.mjs';
import { waitFor } from './registering.mjs';
import { median, range, s, section, total, within } from './report.mjs';

const PLUGIN = '/usr/local/lib/docker/cli-plugins/docker-compose';
const FOLDER = '/srv/web';
const UP = 'docker compose up -d --no-deps web';
const WAIT_MS = 10_000;
/** Longer than the clients keep an answer. */
const MARGIN_MS = 6000;

const typed = async (path) => (await runnerImport(join(root, path))).module;

const APPLICATION = {
  file: 'shipping.cjs',
  text: readFileSync(new URL('shipping.cjs', import.meta.url), 'utf8'),
  args: ['serve'],
  labels: { SERVICE_NAME: 'web', SERVICE_CHECK_HTTP: '/' },
};

const composeFile = (image, host, { file, args, labels }) => `services:
  web:
    image: ${image}
    command: ${JSON.stringify(['node', `/app/${file}`, ...args])}
    volumes: ["${FOLDER}:/app:ro"]
    hostname: ${host.name}
    network_mode: bridge
    ports: ["8080:8080"]
    environment: [VERSION]
    labels: ${JSON.stringify(labels)}
`;

/** The check has the registrar's default times. The image may have no shell, and no HTTP client but Node's. */
const stackFile = (image, third) => `version: "3.8"
services:
  web:
    image: ${image}
    command: [node, /app/shipping.cjs, serve]
    volumes: ["${FOLDER}:/app:ro"]
    healthcheck:
      test: [CMD, node, -e, "require('http').get('http://127.0.0.1:8080', () => process.exit(0))"]
      interval: 5s
      timeout: 5s
    deploy: { mode: global, endpoint_mode: dnsrr, placement: { constraints: ["node.hostname != ${third.name}"] } }
networks:
  default: { name: calls, external: true }
`;

class Shipping {
  #version = 0;
  /** The milliseconds that `redeploy` took beyond its wait, the command and the application's start. */
  overheads = [];
  folder = FOLDER;

  constructor(hosts, image) {
    this.hosts = hosts;
    this.image = image;
    [this.third, ...this.serving] = hosts.list;
    this.callers = [this.third, this.serving[0]];
  }

  on(host, command, input) {
    return this.hosts.ssh(host, command, { shared: true, input });
  }

  async equip(application) {
    const { COMPOSE, condaFile } = await typed('tests/support/conda.ts');
    const compose = readFileSync(await condaFile(COMPOSE, 'bin/docker-compose'));
    for (const host of this.hosts.list) {
      await this.on(host, `install -D -m 755 /dev/stdin ${PLUGIN}`, compose);
      await this.on(host, `install -D -m 644 /dev/stdin ${FOLDER}/${application.file}`, application.text);
      await this.on(host, `cat >${FOLDER}/compose.yaml`, composeFile(this.image, host, application));
    }
  }

  compose(host, command) {
    return this.on(host, `cd ${FOLDER} && export VERSION=${this.#version} && ${command}`);
  }

  /** Returns the host's times, in milliseconds since 1970. */
  async redeploy(host) {
    const now = 'date +%s%3N';
    const text = await this.compose(
      host,
      `${now} && /opt/consul/redeploy web sh -c '${now} && ${UP}' && ${now} && docker compose logs --no-log-prefix web`,
    );
    const [called, began, returned, ready] = text.match(/^\d{13}$/gm).map(Number);
    return { called, began, returned, ready };
  }

  async inTurn() {
    for (const host of this.serving) {
      const { called, began, returned, ready } = await this.redeploy(host);
      this.overheads.push(began - called - WAIT_MS + (returned - ready));
    }
  }

  atOnce() {
    return Promise.all(this.serving.map((host) => this.redeploy(host)));
  }

  async composeAlone() {
    for (const host of this.serving) await this.compose(host, UP);
    for (const host of this.serving)
      await waitFor('the service passes', 60_000, async () =>
        (await this.on(host, 'curl -s 127.0.0.1:8500/v1/health/state/critical')).startsWith('[]'),
      );
  }

  /** Ships the next version as the guide's script does: all hosts start together, and take turns. */
  release() {
    this.#version++;
    return this.atOnce();
  }

  async clear() {
    await Promise.all(this.hosts.list.map((host) => this.on(host, `rm -rf ${FOLDER} ${PLUGIN}`)));
    await this.hosts.wipe();
  }

  async startSwarm() {
    await Promise.all(this.serving.map((host) => this.compose(host, 'docker compose down')));
    await openSwarmPorts(this.hosts);
    await joinSwarm(this.hosts);
    const deploy = 'docker stack deploy --resolve-image never -c - ship';
    await this.on(
      this.third,
      `docker network create -d overlay --attachable calls && ${deploy}`,
      stackFile(this.image, this.third),
    );
    await waitFor(
      'the tasks run',
      180_000,
      async () => (await this.on(this.third, "docker service ls --format '{{.Replicas}}'")).startsWith('2/2'),
      1000,
    );
  }

  swarmUpdate() {
    const update = `docker service update -q --no-resolve-image --env-add VERSION=${this.#version} ship_web`;
    return this.on(this.third, `timeout 300 ${update}`);
  }

  /** Ships the next version, and returns the counts of the clients on each calling host. */
  async underRequests(ship, name, options = '') {
    this.#version++;
    const run = `docker run -d --name caller ${options} -v ${FOLDER}:/app:ro ${this.image} node /app/shipping.cjs call ${name} 8080`;
    await Promise.all(this.callers.map((host) => this.on(host, run)));
    await sleep(MARGIN_MS);
    await ship();
    await sleep(MARGIN_MS);
    const end = 'docker stop -t 30 caller >/dev/null && docker logs caller && docker rm caller >/dev/null';
    return await Promise.all(this.callers.map(async (host) => JSON.parse(await this.on(host, end))));
  }
}

const column = (counts, key) => counts.map((count) => count[key]);

async function newShipping(hosts) {
  const { REGISTRAR_IMAGE } = await import(join(root, 'dist/shared/capabilities/registrar/desired/image.js'));
  return new Shipping(hosts, REGISTRAR_IMAGE);
}

/** The part `redeploy` of the bench. */
export async function redeployPart(hosts, consul, rounds) {
  const shipping = await newShipping(hosts);
  const measure = async (title, ship, name = 'web.service.consul', options = '') => {
    heading(`Shipping a new version: ${title}`);
    const counts = [];
    for (let round = 0; round < rounds; round++) {
      counts.push(...(await shipping.underRequests(ship, name, options)));
      console.log(JSON.stringify(counts.slice(-2)));
    }
    return { title, counts };
  };
  try {
    await (await initCluster(hosts, consul)).apply();
    await shipping.equip(APPLICATION);
    await shipping.atOnce();
    const own = [
      await measure('**`redeploy`, in turn**', () => shipping.inTurn()),
      await measure('**`redeploy`, started together**', () => shipping.atOnce()),
    ];
    const compose = await measure('Compose alone, host after host', () => shipping.composeAlone());
    await shipping.startSwarm();
    const swarm = await measure(
      'Swarm’s `docker service update`',
      () => shipping.swarmUpdate(),
      'ship_web',
      '--network calls',
    );
    const ownCounts = own.flatMap(({ counts }) => counts);
    const ownFailures = total(ownCounts.map(({ fresh, kept }) => fresh + kept));
    const rows = [...own, compose, swarm].map(
      ({ title, counts }) =>
        `| ${title} | ${range(column(counts, 'fresh'))} | ${range(column(counts, 'kept'))} |`,
    );
    const overhead = median(shipping.overheads);
    const verdicts = [
      within('failed requests with redeploy', ownFailures, 0, 'requests'),
      within('a host beyond the wait and the application’s start', overhead / 1000, 3, 's', 2),
    ];
    const body = `Each method ships ${rounds} releases to two hosts of the default cluster, on Consul ${consul.split(':').at(-1)}. The application starts in 2.5 s, is checked every 5 s, and
finishes its requests on SIGTERM. Clients on a third host and on one of the two each send 10 requests a second to a random address of the DNS answer,
without retries or keep-alive. Swarm updates a global service with DNS round robin, not its default virtual address, which a kept answer would not affect.

| Failed requests of a client in a release | A lookup for each request | Answers kept for 5 s |
|---|---|---|
${rows.join('\n')}

Beyond its wait, the command and the application's start, \`redeploy\` takes ${s(overhead)} s on a host.`;
    return section('redeploy --consul FILE', 'Shipping a new version', verdicts, body);
  } finally {
    await leaveSwarm(hosts);
    await shipping.clear();
  }
}

/** The part `proxies` of the bench. @param programs the file of each proxy */
export async function proxiesPart(hosts, consul, rounds, programs) {
  const { measureProxies } = await typed('tests/bench/proxies/main.ts');
  const shipping = await newShipping(hosts);
  try {
    const applications = [{ name: 'traefik', hosts: [shipping.third.name] }];
    const cluster = await initCluster(hosts, consul, [], { applications });
    await cluster.apply();
    const consulVersion = consul.split(':').at(-1);
    const token = await cluster.token();
    const setting = { range: hosts.range, consulVersion, programs, rounds, shipping, token };
    const { verdicts, body } = await measureProxies(setting);
    return section(
      'proxies --consul FILE --caddy FILE --traefik FILE --haproxy FILE',
      'Proxies and pools',
      verdicts,
      body,
    );
  } finally {
    await shipping.clear();
  }
}
