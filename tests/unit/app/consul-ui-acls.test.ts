import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { ownAclRefusal } from '../../../src/main/app/consul-ui/own-acls.js';
import { checkRequest, LOG_IN, type Upstream } from '../../../src/main/app/consul-ui/request.js';
import { english } from '../../../src/shared/text/index.js';

const ID = '5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6';
const check = (method: string, path: string, token: string, changes = true) =>
  checkRequest({ url: `x://c/v1/${path}`, method, headers: [['X-Consul-Token', token]] }, 'c', changes);

describe('the login of the Consul UI', () => {
  it('replaces Raftyard’s token, which ACL requests never get', () => {
    for (const path of ['acl/token/self', 'acl/policies', `acl/role/${ID}`, 'kv/a'])
      expect(check('GET', path, 'mine', false)).toMatchObject({
        pass: { anonymous: true, headers: { 'x-consul-token': 'mine' } },
      });
    for (const token of ['', ' ']) {
      expect(check('GET', 'acl/tokens', token)).toEqual({ refuse: 403, why: LOG_IN });
      expect(check('PUT', 'acl/token', token)).toEqual({ refuse: 403, why: LOG_IN });
      expect(check('GET', 'kv/a', token)).not.toHaveProperty('pass.anonymous');
    }
    expect(check('GET', 'kv/a', 'two words')).toHaveProperty('refuse');
  });

  it('writes only while changes are allowed, and only what the UI sends', () => {
    for (const path of ['acl/policy', `acl/token/${ID}`, 'kv/a']) {
      expect(check('PUT', path, 'mine', false), path).toHaveProperty('refuse');
      expect(check('PUT', path, 'mine'), path).toHaveProperty('pass');
    }
    for (const path of [
      'acl/bootstrap',
      'acl/update',
      'acl/token/',
      'acl/token/self',
      `%61cl/token/${ID}`,
      `acl/token/${ID.toUpperCase()}`,
    ])
      expect(check('PUT', path, 'mine'), path).toHaveProperty('refuse');
  });
});

describe('a change of ACLs', () => {
  /** @param answers by path; others are denied */
  async function refusal(path: string, answers: Record<string, unknown>, body = {}) {
    const request: Upstream = { method: 'PUT', path: `/v1/acl/${path}?dc=b`, headers: {}, anonymous: true };
    const why = await ownAclRefusal(request, JSON.stringify(body), {
      isStored: (secret) => secret === 'stored',
      ask: async (read) => {
        expect(read).toMatchObject({ method: 'GET', anonymous: true });
        const answer = answers[read.path.replace('/v1/acl/', '').replace(/\?dc=b/, '')];
        const stream = Readable.from([answer === undefined ? 'Permission denied' : JSON.stringify(answer)]);
        return Object.assign(stream, { statusCode: answer === undefined ? 403 : 200 }) as IncomingMessage;
      },
    });
    return why && english(why);
  }
  const OWN = { AccessorID: ID, Description: 'Raftyard: management' };
  const token = `token/${ID}`;
  const policy = `policy/${ID}`;
  const unused = {
    [policy]: { ID, Name: 'web' },
    [`tokens&policy=${ID}`]: [{}],
    [`roles&policy=${ID}`]: null,
  };

  it('is refused for Raftyard’s tokens', async () => {
    for (const found of [OWN, { AccessorID: ID, SecretID: 'stored' }])
      for (const path of [token, `${token}/clone`])
        expect(await refusal(path, { [token]: found })).toContain('manages this token');
    expect(await refusal(token, { [token]: { AccessorID: ID, Description: 'web' } })).toBeUndefined();
  });

  it('is refused for the policies and roles that they depend on', async () => {
    for (const used of [
      { [policy]: { ID, Name: 'raftyard-dns' } },
      { [`tokens&policy=${ID}`]: [OWN] },
      { [`roles&policy=${ID}`]: [{ ID: 'r' }], 'tokens&role=r': [OWN] },
    ])
      expect(await refusal(policy, { ...unused, ...used })).toContain('depend on this policy');
    expect(await refusal(`role/${ID}`, { [`role/${ID}`]: { ID }, [`tokens&role=${ID}`]: [OWN] })).toContain(
      'this role',
    );
    expect(await refusal(policy, unused)).toBeUndefined();
  });

  it('is refused if the check fails, or for a reserved name', async () => {
    expect(await refusal(token, {})).toContain('403 Permission denied');
    expect(await refusal(token, { [token]: {} })).toContain('cannot check');
    expect(await refusal('policy', {}, { Name: 'raftyard-web' })).toContain('reserved');
    expect(await refusal('token', {}, OWN)).toContain('reserved');
    expect(await refusal('policy', {}, { Name: 'web' })).toBeUndefined();
  });
});
