/**
 * Runs in a container as `node application.mjs DATABASE_HOST DATABASE_PORT`, and answers with its host's name. `/health` uses the database.
 * `/slow?ms=N` makes all requests wait, as it would on a server with one worker. It stops as the guide advises.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const START_MS = 2500;
const CLOSING_MS = 1000;

const [databaseHost, databasePort] = process.argv.slice(2);
let slowRequest: Promise<unknown> = Promise.resolve();
let isClosing = false;

async function askDatabase(): Promise<void> {
  const socket = connect(Number(databasePort), databaseHost);
  await once(socket.resume(), 'end');
}

async function work(request: IncomingMessage): Promise<void> {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://localhost');
  await text(request);
  if (pathname === '/slow') slowRequest = sleep(Number(searchParams.get('ms')));
  await slowRequest;
  if (pathname === '/health') await askDatabase();
}

const server = createServer(async (request, response) => {
  const status = await work(request).then(
    () => 200,
    () => 500,
  );
  response.writeHead(status, isClosing ? { connection: 'close' } : {}).end(hostname());
});
setTimeout(() => server.listen(8080), START_MS);
process.on('SIGTERM', () => {
  isClosing = true;
  setTimeout(() => server.close(() => process.exit(0)), CLOSING_MS);
});
