import { expect, it } from 'vitest';
import { resolveCheck } from '../../../src/registrar/follow-redirects.js';
import type { HttpCheck } from '../../../src/registrar/redeploy/check-request.js';

const OWN = 'http://10.0.0.1:8080';

/** @param pages a status or a location for each request, written as its scheme and host if it has any, and its path */
async function resolved(pages: Record<string, number | string>, fields: Partial<HttpCheck> = {}) {
  const shown = ({ HTTP, Header }: HttpCheck): string =>
    `${Header === undefined ? '' : `${Header['X-Forwarded-Proto']}://${Header.Host}`}${HTTP.replace(OWN, '')}`;
  const urls: string[] = [];
  const { check, outcome } = await resolveCheck(
    { CheckID: 'a', Name: 'HTTP check', HTTP: `${OWN}/`, ...fields },
    async (asked) => {
      urls.push(asked.HTTP);
      const page = pages[shown(asked)] ?? 404;
      if (page === 0) throw new Error('refused');
      return typeof page === 'number'
        ? { status: page, location: undefined }
        : { status: 302, location: page };
    },
  );
  expect(urls.map((url) => new URL(url).origin)).toEqual(urls.map(() => OWN));
  return { text: `${outcome} ${shown(check)}`, check };
}

const chain = (steps: number) => ({
  ...Object.fromEntries(Array.from({ length: steps }, (_, step) => [`/${step || ''}`, `/${step + 1}`])),
  [`/${steps}`]: 200,
});

it.each<[Record<string, number | string>, string]>([
  [{ '/': 204 }, 'passes /'],
  [{ '/': 429 }, 'passes /'],
  [{ '/': 404 }, 'fails /'],
  [{ '/': 0 }, 'fails /'],
  [{ '/': '/login?state=secret#top', '/login': 200 }, 'passes /login'],
  [{ '/': '/login;jsessionid=1', '/login': 200 }, 'passes /login'],
  [{ '/': '/?lang=en', '/?lang=en': 200 }, 'passes /?lang=en'],
  [{ '/': '/login?lang=en', '/login': 400, '/login?lang=en': 200 }, 'passes /login?lang=en'],
  [{ '/': '/?token=abcdef', '/?token=abcdef': 200 }, 'endless /'],
  [{ '/': '/login', '/login': 500 }, 'fails /login'],
  [{ '/': `${OWN}/login`, '/login': 200 }, 'passes /login'],
  [
    { '/': 'https://shop.example/', 'https://shop.example/': 'en/', 'https://shop.example/en/': 200 },
    'passes https://shop.example/en/',
  ],
  [
    { '/': '//user:pw@bücher.example:81/a', 'http://xn--bcher-kva.example:81/a': 200 },
    'passes http://xn--bcher-kva.example:81/a',
  ],
  [{ '/': 'http://127.0.0.1:8500//other.example/' }, 'missing http://127.0.0.1:8500//other.example/'],
  [{ '/': 'https://sso.example/login' }, 'missing https://sso.example/login'],
  [{ '/': '/a', '/a': '/' }, 'endless /'],
  [{ '/': 'file:///etc/passwd' }, 'endless /'],
  [{ '/': 'http://' }, 'endless /'],
  [{ '/': 302 }, 'endless /'],
  [chain(5), 'passes /5'],
  [chain(6), 'endless /'],
])('resolves %j as "%s", at the container’s own address', async (pages, expected) => {
  expect((await resolved(pages)).text).toBe(expected);
});

it('turns a POST into a GET after a 302, as the agent would, and names the host in the check', async () => {
  const { check } = await resolved(
    { '/': 'https://shop.example/', 'https://shop.example/': 200 },
    { Method: 'POST' },
  );
  expect([check.Method, check.Name]).toEqual([undefined, 'HTTP check for shop.example']);
});
