/**
 * The containers of the demo and of the README's picture. Each is a small web server in the registrar's image of Node.js, because the
 * hosts may have no registry.
 * @typedef {{ run: (host: string, script: string) => Promise<string>, image: string }} Hosts `run` runs a script as root and returns its
 *   output; it rejects if the script fails
 */
import { exampleService } from './example-service.mjs';

export const DATABASE_PORT = 5432;
export const WEB = { name: 'web', port: 8080, check: 'HTTP=/', hosts: ['docker01', 'docker02'] };
export const MAILER = { name: 'mailer', port: 8025, check: 'HTTP=/', hosts: ['docker03'] };
const SERVICES = [
  WEB,
  { name: 'api', port: 9000, check: 'HTTP=/', hosts: ['docker01', 'docker03'] },
  { name: 'db', port: DATABASE_PORT, check: 'TCP=true', hosts: ['docker02'] },
  MAILER,
];
const REDIS = { name: 'redis', port: 6379, hosts: ['docker01'] };
/** It has no label, and does not publish its port. */
export const WORKER = { name: 'worker', port: 8000, hosts: ['docker02'] };
const CRASHING = [MAILER, WORKER];
/** A release of web has reached only the first host. */
const releaseOn = (host, service) => (service === WEB && host === WEB.hosts[0] ? '1.5.0' : '1.4.0');
/** The host whose containers call the services. */
export const CALLER = 'docker03';

export const urlOf = ({ name, port }) => `http://${name}.service.consul:${port}`;
export const containerOf = (service) => (service.check === undefined ? service.name : `shop-${service.name}`);

/** Answers with its host and its release, and finishes its requests on SIGTERM. A request for /crash ends it with an error. */
const server = (host, port, release) => `const server = require("http").createServer(({ url }, page) => {
  if (url !== "/crash") return page.writeHead(200, { release: "${release}" }).end("${host}");
  console.error("The demo made this container crash. Start it again, and it stays up.");
  page.end(() => process.exit(1));
}).listen(${port}, () => console.log("Release ${release} is listening on port ${port}."));
process.on("SIGTERM", () => server.close());`;

/** Returns a script that replaces a host's container of a service with this release. */
export function replacement(service, host, image, release) {
  const { name, port, check } = service;
  const [container, tagged] = [containerOf(service), `shop/${name}:${release}`];
  const options = [
    `--name ${container} --init`,
    service === WORKER ? '' : `-p ${port}:${port}`,
    // Docker would repair the crash before the user sees it.
    CRASHING.includes(service) ? '' : '--restart unless-stopped',
    check === undefined ? '' : `-l SERVICE_NAME=${name} -l SERVICE_CHECK_${check}`,
  ];
  return `docker tag ${image} ${tagged}
    { docker stop ${container} && docker rm ${container}; } >/dev/null 2>&1 || true
    docker run -d ${options.join(' ')} ${tagged} node -e '${server(host, port, release)}' >/dev/null`;
}

/** Waits until a container reaches every instance of a service by its name. @param {Hosts} hosts */
export const answers = ({ run, image }, service) =>
  exampleService(run, { run: '', url: urlOf(service) }, image).reaches(CALLER, service.hosts);

/** Starts the containers, waits until their names answer, and then makes the mailer and the worker crash. @param {Hosts} hosts */
export async function startShop(hosts) {
  const { run, image } = hosts;
  await Promise.all(
    [...SERVICES, REDIS, WORKER].flatMap((service) =>
      service.hosts.map((host) => run(host, replacement(service, host, image, releaseOn(host, service)))),
    ),
  );
  await Promise.all(SERVICES.map((service) => answers(hosts, service)));
  for (const service of CRASHING) {
    const container = containerOf(service);
    // A signal from `docker kill` would count as a deliberate stop.
    const crash = `docker exec -d ${container} node -e 'require("http").get("http://127.0.0.1:${service.port}/crash")'`;
    await run(service.hosts[0], `${crash} && timeout 60 docker wait ${container}`);
  }
}
