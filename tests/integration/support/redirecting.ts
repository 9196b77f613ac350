/** Applications whose checked path redirects, and whether a release of each may enter DNS. */
import { REGISTRAR_IMAGE } from '../../../src/shared/capabilities/registrar/desired/image.js';

/** A working server beside the applications, which stands for their public host and for another site. Only its host can reach it. */
const ELSEWHERE = '127.0.0.1:18099';

/** Each is the body of a handler. `go` redirects, and `own` answers as the release does. */
const APPLICATIONS = {
  'its own login': `url === '/' ? go('/login?next=/') : own()`,
  'its public host': `host === '${ELSEWHERE}' ? own() : go('http://${ELSEWHERE}/')`,
  'https, unless a proxy has used it': `proto === 'https' ? own() : go('https://' + host + url)`,
  'https, always': `go('https://' + host + url)`,
  'another site’s login': `url === '/' ? go('http://${ELSEWHERE}/login') : page.writeHead(404).end()`,
  'its public host in two steps': `url === '/' ? go('/start') : host === '${ELSEWHERE}' ? own() : go('http://${ELSEWHERE}/')`,
};

const TABLE: readonly (readonly [to: keyof typeof APPLICATIONS, 'good' | 'broken', 'passes' | 'fails'])[] = [
  ['its own login', 'good', 'passes'],
  ['its own login', 'broken', 'fails'],
  ['its public host', 'good', 'passes'],
  ['its public host', 'broken', 'fails'],
  ['https, unless a proxy has used it', 'good', 'passes'],
  ['https, always', 'good', 'fails'],
  ['another site’s login', 'good', 'fails'],
  ['another site’s login', 'broken', 'fails'],
  ['its public host in two steps', 'broken', 'fails'],
];

/** It listens only after a while, so that the agent's check is already running when the first redirect comes. */
export const serverOf = (handler: string, status: number): string => `let isInstalled = false;
  process.on('SIGHUP', () => (isInstalled = true));
  setTimeout(() => require('http').createServer(({ url, headers: { host, 'x-forwarded-proto': proto } }, page) => {
    const go = (Location) => page.writeHead(302, { Location }).end();
    const own = () => page.writeHead(${status}).end();
    ${handler};
  }).listen(8080), 2000)`;

export const runServer = (name: string, port: number, program: string): string =>
  `docker run -d --init --name ${name} -p ${port}:8080 -l SERVICE_NAME=${name} -l SERVICE_CHECK_HTTP=/ ${REGISTRAR_IMAGE} node -e "${program}"`;

export const REDIRECTS = TABLE.map(([to, release, verdict], index) => {
  const name = `redirect-${index}`;
  const program = serverOf(APPLICATIONS[to], release === 'good' ? 200 : 500);
  return { name, title: `${to}, ${release}`, verdict, run: runServer(name, 8100 + index, program) };
});

/** Its log has a line for each request. */
export const RUN_ELSEWHERE = `docker run -d --init --name elsewhere --net host ${REGISTRAR_IMAGE} node -e "require('http')
  .createServer((_, page) => page.end(console.log('request'))).listen(${ELSEWHERE.split(':')[1]}, '127.0.0.1')"`;
