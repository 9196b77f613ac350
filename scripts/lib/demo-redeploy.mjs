/** The end of the demo in a terminal: a new release of the web service, while a container counts its failed requests. */
import { answers, CALLER, replacement, urlOf, WEB } from './demo-containers.mjs';

const CONTAINER = 'shop-visitor';
const EVERY_MS = 50;
const TIMEOUT_MS = 5000;
const RELEASE = '1.6.0';

/**
 * Requests a URL until SIGTERM, and then prints its counts as JSON. Each request resolves the name, connects anew, and is not repeated:
 * without `family`, Node would try the name's next address.
 */
export const visitor = (url) => `const counts = { sent: 0, failed: 0, releases: {} };
const request = () => new Promise((done, fail) =>
  require("http").get("${url}", { agent: false, family: 4, signal: AbortSignal.timeout(${TIMEOUT_MS}) }, (page) =>
    page.on("error", fail).on("end", () => (page.statusCode === 200 ? done(page.headers.release) : fail())).resume(),
  ).on("error", fail));
const timer = setInterval(() => {
  if (++counts.sent === 1) console.log("started");
  request().then((release) => { counts.releases[release] = (counts.releases[release] ?? 0) + 1; }, () => { counts.failed += 1; });
}, ${EVERY_MS});
process.on("SIGTERM", () => clearInterval(timer));
process.on("exit", () => console.log(JSON.stringify(counts)));`;

/**
 * Replaces the web containers one host after the other, under requests.
 * @param {import('./demo-containers.mjs').Hosts} hosts
 * @returns {Promise<number>} how many requests failed
 */
export async function redeployUnderRequests(hosts) {
  const { run, image } = hosts;
  const remove = `docker rm -f ${CONTAINER} >/dev/null 2>&1 || true`;
  try {
    await run(
      CALLER,
      `${remove}; docker run -d --name ${CONTAINER} ${image} node -e '${visitor(urlOf(WEB))}'
      until docker logs ${CONTAINER} | grep -q started; do sleep 0.2; done`,
    );
    console.log(`A container on ${CALLER} requests ${urlOf(WEB)} every ${EVERY_MS} ms, without retries.`);
    console.log(`On each host, ship.sh stops the web container and starts release ${RELEASE}.`);
    const redeploy = `/opt/consul/redeploy ${WEB.name} sh ship.sh`;
    for (const host of WEB.hosts) {
      await run(host, `cat >/root/ship.sh <<'END'\n${replacement(WEB, host, image, RELEASE)}\nEND`);
      console.log(`\n${host}$ ${redeploy}`);
      console.log(await run(host, `cd /root; ${redeploy}`));
    }
    await answers(hosts, WEB);
    const last = await run(CALLER, `docker stop ${CONTAINER} >/dev/null; docker logs --tail 1 ${CONTAINER}`);
    const { sent, failed, releases } = JSON.parse(last);
    console.log(`\n${failed} of ${sent} requests failed.`);
    for (const release of Object.keys(releases).sort())
      console.log(`Release ${release} answered ${releases[release]}.`);
    return failed;
  } finally {
    await run(CALLER, remove);
  }
}
