/** Guesses which of a user's unlabeled containers is their web application. Pure. */
import type { ListedContainer } from './containers.js';

type Container = Pick<ListedContainer, 'name' | 'image' | 'composeService' | 'state' | 'worker' | 'ports'>;

const wordsOf = (list: string): ReadonlySet<string> => new Set(list.split(' '));

const WEB = wordsOf('web www site app api frontend backend');
const PROXIES = wordsOf('proxy caddy nginx traefik haproxy httpd');
/** An HTTP check would fail on these. */
const NOT_HTTP = wordsOf(
  'db database postgres postgresql mysql mariadb mongo redis valkey memcached rabbitmq worker cron queue',
);
const HTTP_PORTS: ReadonlySet<number> = new Set([80, 3000, 4000, 5000, 8000, 8080]);

/** Returns a lower number for a likelier container, or undefined if nothing suggests that it serves HTTP. */
function rankOf({ name, image, composeService = name, ports = [] }: Container): number | undefined {
  const program = image.split('@')[0]?.split('/').at(-1)?.split(':')[0] ?? '';
  const mentions = (words: ReadonlySet<string>, text: string): boolean =>
    text
      .toLowerCase()
      .split(/[^a-z]+/)
      .some((word) => words.has(word));
  if (mentions(NOT_HTTP, `${composeService} ${program}`)) return undefined;
  if (mentions(WEB, composeService)) return 0;
  // Recreating the proxy interrupts every site behind it.
  if (mentions(PROXIES, `${composeService} ${program}`)) return 2;
  return ports.some(({ port, containerPort = port }) => HTTP_PORTS.has(containerPort)) ? 1 : undefined;
}

export function likeliestWebContainer<T extends Container>(containers: readonly T[]): T | undefined {
  const ranked = containers
    .filter(({ worker, state }) => worker && state === 'running')
    .flatMap((container) => {
      const rank = rankOf(container);
      return rank === undefined ? [] : { container, rank };
    });
  return ranked.toSorted((a, b) => a.rank - b.rank)[0]?.container;
}
