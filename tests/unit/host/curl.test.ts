import { describe, expect, it } from 'vitest';
import { curlConfig } from '../../../src/main/host/curl-config.js';
import { curlRequest } from '../../../src/main/host/ssh/curl.js';
import type { ExecOptions, HostConnection, HttpRequest } from '../../../src/main/host/types.js';

const RESPONSE =
  'HTTP/1.1 200 OK\r\nX-Consul-Index: 7\r\nX-Consul-Results-Filtered-By-Acls: true\r\n\r\ntrue';

/** What a host runs for a request, and what it gets by standard input. */
async function ran(request: HttpRequest): Promise<{ argv: string; stdin: string }> {
  const seen = { argv: '', stdin: '' };
  const connection = {
    host: { name: 'docker01' },
    exec: (argv: readonly string[], options: ExecOptions) => {
      Object.assign(seen, { argv: argv.join(' '), stdin: options.stdin });
      return Promise.resolve({ code: 0, stdout: RESPONSE, stderr: '', truncated: false, as: 'none' });
    },
  } as unknown as HostConnection;
  expect(await curlRequest(connection, request)).toEqual({
    status: 200,
    headers: { 'x-consul-results-filtered-by-acls': 'true' },
    body: 'true',
  });
  return seen;
}

describe('a request by the curl of a host', () => {
  it('has neither token, address nor body among its arguments', async () => {
    const { argv, stdin } = await ran({
      method: 'PUT',
      port: 8500,
      path: '/v1/agent/token/agent?x=in-the-path',
      headers: { 'x-consul-token': 'in-a-header' },
      body: '{"Token":"in-the-body"}',
    });
    expect(argv).toMatch(/^curl -q .*--config -$/);
    expect(argv).not.toMatch(/in-/);
    expect(stdin).toContain('header = "x-consul-token: in-a-header"\n');
    expect(stdin).toContain('url = "http://127.0.0.1:8500/v1/agent/token/agent?x=in-the-path"\n');
    expect(stdin).toContain('data-binary = "{\\"Token\\":\\"in-the-body\\"}"\n');
  });

  it('sends a body that looks like the name of a file as it is', async () => {
    const { stdin } = await ran({ method: 'PUT', port: 8500, path: '/v1/kv/a', body: '@/etc/shadow' });
    expect(stdin).toContain('data-raw = "@/etc/shadow"\n');
  });

  it('does not let a value inject an option', () => {
    const text = curlConfig([['header', 'a: "b"\\\r\noutput = "/etc/passwd"']]);
    expect(text).toBe('header = "a: \\"b\\"\\\\\\r\\noutput = \\"/etc/passwd\\""\n');
  });
});
