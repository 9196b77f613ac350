/** Labels for Traefik on the container `app`, which is the service `web` and publishes 80 on 8080. */
import { container, type Run } from './container.js';

type Labels = Record<string, string>;

export const ROUTER = 'traefik.http.routers.r';
export const BALANCER = 'traefik.http.services.s.loadbalancer';
const MIDDLEWARE = 'traefik.http.middlewares.m';
const RULE = 'Host(`shop.example`)';

/** Returns the container with a working route, and further labels. */
export const routed = (labels: Labels, run: Run = {}, name = 'app') =>
  container(name, {
    ...run,
    labels: { SERVICE_NAME: 'web', 'traefik.enable': 'true', [`${ROUTER}.rule`]: RULE, ...labels },
  });

/** Labels that give a route, each with a tag that they result in. */
export const ADAPTED: readonly (readonly [Labels, string])[] = [
  [{ SERVICE_TAGS: `blue,\n ${ROUTER}.priority=5\n` }, `${ROUTER}.priority=5`],
  [{ SERVICE_TAGS: `blue ${ROUTER}.priority=5\n${ROUTER}.entrypoints=web` }, `${ROUTER}.priority=5`],
  [{ SERVICE_TAGS: `${ROUTER}2.rule=Header(\`A\`, \`b\`),blue` }, `${ROUTER}2.rule=Header(\`A\`, \`b\`)`],
  [{ SERVICE_TAGS: `${BALANCER}.server.port=80` }, `${BALANCER}.server.port=8080`],
  [{ SERVICE_TAGS: `${BALANCER}.server.port=8080` }, `${BALANCER}.server.port=8080`],
  [{ [`${ROUTER}.middlewares`]: 'm@docker', [`${MIDDLEWARE}.compress`]: 'true' }, `${ROUTER}.middlewares=m`],
  [
    {
      [`${ROUTER}.middlewares`]: 'm2',
      [`${MIDDLEWARE}2.chain.middlewares`]: 'm, m@swarm',
      [`${MIDDLEWARE}.retry.attempts`]: '2',
    },
    `${MIDDLEWARE}2.chain.middlewares=m,m`,
  ],
  [{ [`${ROUTER}.service`]: 's@docker', [`${BALANCER}.server.port`]: '80' }, `${ROUTER}.service=s`],
  [{ [`${ROUTER}.service`]: 'app@docker' }, `${ROUTER}.service=web`],
  [
    {
      [`${ROUTER}.service`]: 'front-shop',
      'com.docker.compose.service': 'front',
      'com.docker.compose.project': 'shop',
    },
    `${ROUTER}.service=web`,
  ],
  [
    { [`${BALANCER}.healthcheck.port`]: '80', [`${BALANCER}.healthcheck.path`]: '/' },
    `${BALANCER}.healthcheck.path=/`,
  ],
  [{ 'Traefik.HTTP.Routers.r.Priority': '5' }, 'traefik.HTTP.Routers.r.Priority=5'],
  [{ [`${ROUTER}.rule`]: `(${RULE} || Host("b")) && !PathRegexp(\`^/a{2}\`)` }, 'traefik.enable=true'],
];

/** Labels that give no route, each with a part of the explanation. */
export const EXPLAINED: readonly (readonly [Labels, string])[] = [
  [{ [`${ROUTER}.middlewares`]: 'auth@docker' }, 'use auth@consulcatalog'],
  [{ [`${ROUTER}.middlewares`]: 'auth' }, 'no registered service defines'],
  [{ [`${ROUTER}.service`]: 'other' }, 'no registered service defines'],
  [{ [`${ROUTER}.entrypoint`]: 'web' }, 'skips the whole instance'],
  [{ 'traefik.http.router.r.rule': RULE }, 'skips the whole instance'],
  [{ [`${MIDDLEWARE}.stripprefix.prefix`]: '/a' }, 'skips the whole instance'],
  [{ [`${ROUTER}.rule`]: "Host('shop.example')" }, 'not a valid rule'],
  [{ [`${ROUTER}.rule`]: 'Host(``)' }, 'not a valid rule'],
  [{ [`${ROUTER}.rule`]: 'Host:shop.example' }, 'not a valid rule'],
  [{ [`${ROUTER}.rule`]: `"${RULE}"` }, 'not a valid rule'],
  [{ [`${ROUTER}.rule`]: 'Host(`shop.example`,`b`)' }, 'syntax of Traefik 2'],
  [{ [`${ROUTER}.rule`]: 'HostRegexp(`{any:.+}`)' }, 'syntax of Traefik 2'],
  [{ [`${ROUTER}.priority`]: 'high' }, 'must be a number'],
  [{ 'traefik.enable': 'yes' }, 'true or false'],
  [{ [`${BALANCER}.server.url`]: 'http://127.0.0.1:8081' }, 'Use server.port'],
  [{ [`${BALANCER}.serverstransport`]: 'insecure' }, 'insecure@file'],
  [{ 'traefik.http.services.s.weighted.services[0].name': 'a' }, 'file provider'],
  [
    { [`${BALANCER}.server.port`]: '80', 'traefik.http.services.t.loadbalancer.server.port': '80' },
    'several services',
  ],
  [{ 'traefik.consulcatalog.connect': 'true' }, 'service mesh'],
];
