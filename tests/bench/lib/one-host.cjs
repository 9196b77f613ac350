/** The application and the visitor of the part `one-host`: `node one-host.cjs serve`, or `node one-host.cjs visit URL`. */
const { createServer } = require('node:http');

const START_MS = 2500;
const WORK_MS = 50;
const EVERY_MS = 100;
const SLOW_MS = 1000;
/** Longer than Caddy tries. */
const TIMEOUT_MS = 15_000;
const LONGEST_MS = 20 * 60_000;

/** It needs a while to start, answers with its version, and finishes its requests on SIGTERM. Two versions are faulty. */
function serve(version) {
  const server = createServer((request, response) => {
    response.statusCode = version === 'answers-500' ? 500 : 200;
    request.on('end', () => setTimeout(() => response.end(version), WORK_MS)).resume();
  });
  // Caddy keeps an idle connection for two minutes. With Node's five seconds, a POST can meet one that is closing, also between releases.
  server.keepAliveTimeout = 180_000;
  setTimeout(() => {
    if (version === 'crashes') throw new Error('DATABASE_URL is not set');
    server.listen(8000, () => console.log(`${version} is listening`));
  }, START_MS);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}

/** Sends GET and POST in turn, without retries. Prints its counts after SIGTERM, with the version that answered last. */
function visit(url) {
  const counts = { sent: 0, failed: 0, slow: 0, version: '' };
  const attempt = async () => {
    const began = performance.now();
    const post = counts.sent++ % 2 === 1 ? { method: 'POST', body: 'order' } : {};
    const response = await fetch(url, { ...post, signal: AbortSignal.timeout(TIMEOUT_MS) });
    const version = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}`);
    if (performance.now() - began > SLOW_MS) counts.slow++;
    counts.version = version;
  };
  const timer = setInterval(() => attempt().catch(() => counts.failed++), EVERY_MS);
  const stop = () => clearInterval(timer);
  setTimeout(stop, LONGEST_MS).unref();
  process.on('SIGTERM', stop).on('exit', () => console.log(JSON.stringify(counts)));
}

const [role, url] = process.argv.slice(2);
if (role === 'serve') serve(process.env.RELEASE);
else visit(url);
