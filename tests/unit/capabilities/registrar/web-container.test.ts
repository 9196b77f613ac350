import { expect, it } from 'vitest';
import { likeliestWebContainer } from '../../../../src/shared/capabilities/registrar/live/web-container.js';

const running = (composeService: string, image: string, port?: number) => ({
  name: `site-${composeService}-1`,
  composeService,
  image,
  state: 'running',
  worker: true as const,
  ports: port === undefined ? [] : [{ port, protocol: 'tcp', reach: 'internet' as const, openPorts: [] }],
});
const CADDY = running('caddy', 'caddy:2', 80);
const OTHERS = [running('store', 'postgres:15', 5432), running('app-worker', 'shop:1.0')];

it.each([
  ['web', [CADDY, ...OTHERS, running('web', 'shop:1.0')]],
  ['gitea', [CADDY, running('gitea', 'registry.example:5000/gitea:1', 3000)]],
  ['caddy', [...OTHERS, CADDY, { ...running('web', 'shop:1.0'), state: 'exited' }]],
  [undefined, OTHERS],
])('takes %s for the web application', (service, containers) => {
  expect(likeliestWebContainer(containers)?.composeService).toBe(service);
});
