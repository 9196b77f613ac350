/** Requests to S3-compatible storage: virtual-hosted addresses, retries, regions, parts and proxies, against a stand-in on the loopback. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Bucket } from '../../../src/main/store/snapshots/bucket.js';
import { PART_BYTES } from '../../../src/main/store/snapshots/bucket-parts.js';
import { kitPath, recordPath } from '../../../src/main/store/snapshots/index.js';
import { webRequest } from '../../../src/main/store/web.js';
import { type Fault, storage } from '../../support/bucket-storage.js';
import { forwardProxy } from '../../support/forward-proxy.js';
import { temporaryFolder } from '../../support/temporary.js';

const NAME = 'dc1-2026-12-22T10-00-00Z.snap.enc';
const archive = join(temporaryFolder('raftyard-bucket-'), NAME);
for (const path of [archive, kitPath(archive), recordPath(archive)]) writeFileSync(path, path);

const bucketAt = (url: string, signal = new AbortController().signal): Bucket =>
  new Bucket({ url, accessKeyId: 'id', secretAccessKey: 'secret' }, 'cluster', signal);

const virtualHosted = async (folder: string, fault?: Fault): Promise<Bucket> =>
  bucketAt(`http://127.0.0.1:${await storage(fault)}${folder}`);

it.each(['', '/', '/backups', '/backups/consul'])(
  'lists a virtual-hosted bucket with the path "%s"',
  async (folder) => {
    const bucket = await virtualHosted(folder);
    await bucket.put(archive);
    expect(await bucket.list()).toEqual([NAME]);
  },
);

it('fails an upload that cannot be listed', async () => {
  const bucket = await virtualHosted('', ({ url }) =>
    url?.includes('?') ? [403, '<Code>AccessDenied</Code>'] : undefined,
  );
  await expect(bucket.put(archive)).rejects.toThrow(
    /was uploaded, but the bucket cannot be listed.*AccessDenied/,
  );
});

it('repeats a request after a transient failure, but not forever', { timeout: 20_000 }, async () => {
  const slow = [503, '<Code>SlowDown</Code>'] as const;
  const flaky = await virtualHosted('', (_request, count) => (count === 1 || count === 3 ? slow : undefined));
  expect(await flaky.put(archive)).toContain(NAME);
  let requests = 0;
  const down = await virtualHosted('/backups', (_request, count) => {
    requests = count;
    return slow;
  });
  await expect(down.list()).rejects.toThrow('503 SlowDown');
  expect(requests).toBe(4);
});

it('signs for the region that the storage names', async () => {
  const bucket = await virtualHosted('', ({ headers }) =>
    headers.authorization?.includes('/eu-west-2/')
      ? undefined
      : [400, '<Code>AuthorizationHeaderMalformed</Code><Region>eu-west-2</Region>'],
  );
  expect(await bucket.put(archive)).toContain(NAME);
});

describe('a large archive', { timeout: 30_000 }, () => {
  const large = join(temporaryFolder('raftyard-bucket-'), NAME);
  for (const path of [kitPath(large), recordPath(large)]) writeFileSync(path, path);
  writeFileSync(large, randomBytes(PART_BYTES + 10));

  /** Uploads it; returns the outcome, and the method and size of each write of the archive. */
  async function upload(fault: Fault = () => undefined, signal?: AbortSignal) {
    const writes: string[] = [];
    const port = await storage((request, count) => {
      const { method, url = '', headers } = request;
      if (method !== 'GET' && new URL(url, 'http://localhost').pathname.endsWith(NAME))
        writes.push(method === 'PUT' ? `PUT ${headers['content-length']}` : `${method}`);
      return fault(request, count);
    });
    const outcome = await bucketAt(`http://127.0.0.1:${port}`, signal).put(large).catch(String);
    return { outcome, writes };
  }
  const STORED = expect.stringMatching(/^http:.*\.enc$/);

  it('goes in parts, and its completion is repeated after an error with the status 200', async () => {
    let failures = 1;
    const result = await upload(({ method, url }) =>
      method === 'POST' && url?.includes('uploadId') && failures-- > 0
        ? [200, '<Error><Code>InternalError</Code>']
        : undefined,
    );
    expect(result).toEqual({
      outcome: STORED,
      writes: ['POST', `PUT ${PART_BYTES}`, 'PUT 10', 'POST', 'POST'],
    });
  });

  it('goes in one request if the access key allows no parts', async () => {
    const result = await upload(({ method }) =>
      method === 'POST' ? [403, '<Code>AccessDenied</Code>'] : undefined,
    );
    expect(result).toEqual({ outcome: STORED, writes: ['POST', `PUT ${PART_BYTES + 10}`] });
  });

  it.each(['QuotaExceeded', 'cancelled'])('leaves no parts behind: %s', async (reason) => {
    const controller = new AbortController();
    const { outcome, writes } = await upload(({ url }) => {
      if (!url?.includes('partNumber=2')) return undefined;
      if (reason === 'cancelled') controller.abort();
      return [403, '<Code>QuotaExceeded</Code>'];
    }, controller.signal);
    expect([outcome, writes.at(-1)]).toEqual([expect.stringContaining(reason), 'DELETE']);
  });
});

describe('a proxy in the environment', () => {
  function setVariables(variables: Record<string, string>): void {
    for (const [name, value] of Object.entries({ NO_PROXY: 'other.test', ...variables }))
      vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
  }

  it('carries an upload, but nothing for the loopback', async () => {
    const port = await storage();
    const proxy = await forwardProxy(port, null);
    setVariables({ HTTP_PROXY: proxy.withLogin });
    expect(await bucketAt(`http://127.0.0.1:${port}`).list()).toEqual([]);
    expect(proxy.requests).toEqual([]);
    expect(await bucketAt(`http://consul.test:${port}`).put(archive)).toContain(NAME);
  });

  it('is not bypassed if it cannot be used', async () => {
    setVariables({ HTTPS_PROXY: 'socks5://127.0.0.1:1' });
    const request = { headers: new Headers(), signal: new AbortController().signal };
    await expect(webRequest('https://consul.test/', request)).rejects.toThrow(
      'HTTPS_PROXY does not name an HTTP proxy',
    );
  });

  it('gets only a tunnel for HTTPS, and is named without its login if that fails', async () => {
    const port = await storage();
    const proxy = await forwardProxy(port);
    setVariables({ HTTPS_PROXY: proxy.withLogin.replace('p%40ss', 'wrong') });
    const request = {
      headers: new Headers({ authorization: 'secret' }),
      signal: new AbortController().signal,
    };
    await expect(webRequest(`https://consul.test:${port}/`, request)).rejects.toThrow(
      `HTTP 407 (HTTPS_PROXY=${proxy.url})`,
    );
    expect(proxy.requests.map(({ method, headers }) => [method, headers.authorization])).toEqual([
      ['CONNECT', undefined],
    ]);
  });
});
