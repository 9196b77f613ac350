/** Keeps the Consul UI from changing Raftyard's tokens, and the policies and roles that they depend on. */
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { type Message, msg } from '../../../shared/text/index.js';
import { excerpt } from '../../consul/refusals.js';
import { type AclChange, aclChangeOf } from './allowed.js';
import type { Upstream } from './request.js';

const OWN_DESCRIPTION = 'Raftyard: ';
const OWN_NAME = 'raftyard-';
/** Query parameters that select where an object is. */
const SCOPE = new Set(['dc', 'ns', 'partition']);

const described = z.object({
  Name: z.string().nullish(),
  Description: z.string().nullish(),
  SecretID: z.string().nullish(),
});
const stored = z.union([described.extend({ AccessorID: z.string() }), described.extend({ ID: z.string() })]);
const tokens = z.array(described).nullable();
const roles = z.array(z.object({ ID: z.string() })).nullable();
type Described = z.output<typeof described>;

const IS_OWN = {
  token: msg`Nothing was changed: Raftyard manages this token. Create a token of your own instead.`,
  policy: msg`Nothing was changed: Raftyard’s tokens depend on this policy. Create a policy of your own instead.`,
  role: msg`Nothing was changed: Raftyard’s tokens depend on this role. Create a role of your own instead.`,
};

const isReserved = (type: AclChange['type'], { Name, Description }: Described): boolean =>
  type === 'token'
    ? Description?.startsWith(OWN_DESCRIPTION) === true
    : type === 'policy' && Name?.startsWith(OWN_NAME) === true;

function parsed<T>(schema: z.ZodType<T>, json: string): T | undefined {
  try {
    return schema.parse(JSON.parse(json));
  } catch {
    return undefined;
  }
}

class Unchecked extends Error {}

export interface AclLookup {
  ask(request: Upstream): Promise<IncomingMessage>;
  /** Returns whether a secret is in the cluster's secret store. */
  isStored(secret: string): boolean;
}

/**
 * Returns why a request must not be forwarded; undefined if it may be. The objects are read with the request's own token, and a failed read
 * is a refusal.
 */
export async function ownAclRefusal(
  request: Upstream,
  body: string,
  { ask, isStored }: AclLookup,
): Promise<Message | undefined> {
  const { pathname, searchParams } = new URL(request.path, 'http://agent');
  const change = request.method === 'GET' ? undefined : aclChangeOf(pathname);
  if (change === undefined) return undefined;
  const { type, id } = change;
  const scope = [...searchParams].filter(([name]) => SCOPE.has(name));
  const read = async <T>(schema: z.ZodType<T>, path: string, ...filter: [string, string][]): Promise<T> => {
    const query = new URLSearchParams([...scope, ...filter]);
    const answer = await ask({ ...request, method: 'GET', path: `/v1/acl/${path}?${query}` });
    const json = await text(answer);
    const found = answer.statusCode === 200 ? parsed(schema, json) : undefined;
    // A response of another format could contain secrets.
    if (found === undefined)
      throw new Unchecked(`${answer.statusCode} ${answer.statusCode === 200 ? '' : excerpt(json)}`.trim());
    return found;
  };
  const isOwnToken = (token: Described): boolean =>
    isReserved('token', token) || isStored(token.SecretID ?? '');
  const isUsed = async (link: string, to: string): Promise<boolean> =>
    ((await read(tokens, 'tokens', [link, to])) ?? []).some(isOwnToken);
  const isOwn = async (of: string): Promise<boolean> => {
    const object = await read(stored, `${type}/${of}`);
    if (type === 'token') return isOwnToken(object);
    if (isReserved(type, object) || (await isUsed(type, of))) return true;
    if (type === 'policy')
      for (const role of (await read(roles, 'roles', ['policy', of])) ?? [])
        if (await isUsed('role', role.ID)) return true;
    return false;
  };
  try {
    if (id !== undefined && (await isOwn(id))) return IS_OWN[type];
  } catch (error) {
    if (!(error instanceof Unchecked)) throw error;
    return msg`Nothing was changed: Raftyard cannot check whether its own tokens are affected. Consul answered: ${error.message}`;
  }
  return isReserved(type, parsed(described, body) ?? {})
    ? msg`Nothing was changed: policy names that begin with “raftyard-” and token descriptions that begin with “Raftyard:” are reserved.`
    : undefined;
}
