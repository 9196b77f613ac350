/** What preflight makes of an agent whose reads fail. */
import { expect, it } from 'vitest';
import { readAgent } from '../../../src/main/engine/preflight/agent.js';
import type { HostConnection, HttpRequest } from '../../../src/main/host/types.js';
import { answer } from '../consul-client/stand-in.js';

function read(refusal: (request: HttpRequest) => [number, string] | false, policy = 'allow') {
  const http = async (request: HttpRequest) => {
    const refused = refusal(request);
    if (refused) return { status: refused[0], headers: {}, body: refused[1] };
    const real = answer('1.21.4', 'plain', request);
    const body = real.body
      .replace(/("ACLsEnabled":\s*)false/g, '$1true')
      .replace(/("ACLDefaultPolicy":\s*)"\w+"/g, `$1"${policy}"`);
    return { ...real, body };
  };
  const connection = {
    host: { name: 'docker01', advertise: '192.0.2.1' },
    http,
  } as unknown as HostConnection;
  return readAgent(connection, { token: () => 'outdated' });
}

it('uses anonymous answers in place of a rejected token only while ACLs allow everything', async () => {
  const rejecting = (policy: string) => read(({ anonymous }) => !anonymous && [403, 'ACL not found'], policy);
  expect((await rejecting('allow')).agent?.acl).toMatchObject({ enabled: true, deny: false });
  expect(await rejecting('deny')).toEqual({
    unread: { agent: expect.objectContaining({ cause: 'denied' }) },
  });
});

it('does not take a server whose leader and peers are unknown for one without data', async () => {
  expect(await read(({ path }) => path.startsWith('/v1/status/') && [500, 'EOF'])).toEqual({
    unread: { agent: expect.objectContaining({ cause: 'failed' }) },
  });
});
