/** The application and the client of the part `redeploy`: `node shipping.cjs serve`, or `node shipping.cjs call NAME PORT`. */
const { resolve4 } = require('node:dns/promises');
const { createServer, get } = require('node:http');
const { hostname } = require('node:os');

const START_MS = 2500;
const KEPT_MS = 5000;
const EVERY_MS = 100;
const LONGEST_MS = 10 * 60_000;

/** It needs a while to start, answers with its host's name, and finishes its requests on SIGTERM. */
function serve() {
  const server = createServer((request, response) =>
    request.on('end', () => response.end(hostname())).resume(),
  );
  setTimeout(() => server.listen(8080, () => console.log(Date.now())), START_MS);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}

const request = (host, port) =>
  new Promise((resolve, reject) => {
    const outgoing = get({ host, port, agent: false, timeout: 2000 }, (response) =>
      response.on('error', reject).on('end', resolve).resume(),
    );
    outgoing.on('error', reject).on('timeout', () => outgoing.destroy(new Error('timeout')));
  });

/** Two clients without retries: one looks the name up for each request, and one keeps the answer. Prints their counts on SIGTERM. */
function call(name, port) {
  const counts = { sent: 0, fresh: 0, kept: 0 };
  let kept = { at: 0 };
  const keptAnswer = async () => {
    if (Date.now() - kept.at > KEPT_MS) kept = { addresses: await resolve4(name), at: Date.now() };
    return kept.addresses;
  };
  const attempt = (kind, answer) =>
    answer
      .then((addresses) => request(addresses[Math.floor(Math.random() * addresses.length)], port))
      .catch(() => counts[kind]++);
  const timer = setInterval(() => {
    counts.sent++;
    attempt('fresh', resolve4(name));
    attempt('kept', keptAnswer());
  }, EVERY_MS);
  const stop = () => clearInterval(timer);
  setTimeout(stop, LONGEST_MS).unref();
  process.on('SIGTERM', stop).on('exit', () => console.log(JSON.stringify(counts)));
}

const [role, name, port] = process.argv.slice(2);
if (role === 'serve') serve();
else call(name, port);
