/** ACLs over the HTTP API: https://developer.hashicorp.com/consul/api-docs/acl */
import { z } from 'zod';
import type { AclPolicy } from '../../shared/desired/index.js';
import type { HttpResponse } from '../host/types.js';
import { datacenterQuery, type OtherDatacenter } from './other-datacenter.js';
import { saysAclNotFound } from './refusals.js';
import { OWN_TOKEN, type Requester } from './requester.js';
import {
  bootstrapAnswer,
  IDENTITY_FIELDS,
  policiesAnswer,
  roleAnswer,
  tokenAnswer,
  tokenLinksAnswer,
  tokensAnswer,
} from './schemas.js';

export type AclBootstrapAnswer =
  | { readonly token: string }
  /** Already bootstrapped; a reset file with this number allows it again. */
  | { readonly resetIndex: number };

export interface AclTokenAnswer {
  readonly accessor: string;
  readonly secret: string;
  readonly description: string;
  readonly policies: readonly string[];
  /** It expires, or is valid in one datacenter only. */
  readonly limited?: boolean;
  /** Names of its roles; absent if it has none. */
  readonly roles?: readonly string[];
  /** Its identities and templated policies, as Consul reports them; absent if it has none. */
  readonly identities?: readonly {
    readonly field: (typeof IDENTITY_FIELDS)[number];
    readonly value: Readonly<Record<string, unknown>>;
  }[];
}

/** What gives a token or a role its permissions. */
export type AclLinks = Pick<AclTokenAnswer, 'policies' | 'roles' | 'identities'>;

export interface AclTokenSpec extends Pick<AclTokenAnswer, 'roles' | 'identities'> {
  /** UUID, the token's public identifier. */
  readonly accessor: string;
  /** UUID; absent to keep the current secret. */
  readonly secret?: string;
  readonly description: string;
  readonly policies: readonly string[];
  /** Service identities (since 1.5): the token may register and change only these services. */
  readonly services?: readonly string[];
  /** Valid only in the datacenter where it is created. */
  readonly local?: boolean;
}

/** ACL requests. Secrets are sent in the request body, never through `docker exec`. */
export interface AclApi {
  /**
   * Creates the initial management token; possible once per cluster, afterwards returns `resetIndex`. Consul 1.15 and later use the
   * proposed secret. https://developer.hashicorp.com/consul/api-docs/acl#bootstrap-acls
   */
  aclBootstrap(proposed: string): Promise<AclBootstrapAnswer>;
  /** Returns policy IDs by name. */
  aclPolicies(): Promise<Readonly<Record<string, string>>>;
  aclPolicy(id: string): Promise<AclPolicy>;
  aclPutPolicy(policy: AclPolicy, id: string | undefined): Promise<void>;
  aclDeletePolicy(id: string): Promise<void>;
  /** Returns the names of the roles (since 1.5). */
  aclRoles(): Promise<readonly string[]>;
  aclRole(name: string): Promise<AclLinks>;
  /** Reads a token by its accessor ID; null if there is none. `from` reads tokens that are local to another datacenter. */
  aclToken(accessor: string, from?: OtherDatacenter): Promise<AclTokenAnswer | null>;
  /** Returns the Raft index of a token's last change. */
  aclTokenIndex(accessor: string): Promise<number>;
  /** Reads the token used for the request; null if Consul does not know it. */
  aclSelf(): Promise<AclTokenAnswer | null>;
  /** Returns whether the token used for the request has not changed since its creation, and may not read the agent. */
  aclSelfIsBlank(): Promise<boolean>;
  aclTokens(from?: OtherDatacenter): Promise<z.output<typeof tokensAnswer>>;
  /** Lists the tokens with their policies, roles and identities. */
  aclTokenLinks(): Promise<z.output<typeof tokenLinksAnswer>>;
  /** Lists the tokens with their secrets, which are empty before 1.10. */
  aclTokenSecrets(from?: OtherDatacenter): Promise<z.output<typeof secretsAnswer>>;
  /** Like {@link aclTokenSecrets}, with the times of creation. `index` is that of the last change to any token; null without headers. */
  aclTokenOrigins(
    from?: OtherDatacenter,
  ): Promise<{ readonly value: z.output<typeof originsAnswer>; readonly index: number | null }>;
  aclPutToken(token: AclTokenSpec, exists: boolean): Promise<void>;
  /** Creates a token that Consul deletes after `ttlMs`. Returns when that is; null if this Consul ignores the limit (before 1.5). */
  aclCreateExpiring(token: Omit<AclTokenSpec, 'services' | 'local'>, ttlMs: number): Promise<string | null>;
  /** Adds a policy to a token, which keeps its other policies, its roles and its identities. Does nothing if there is no such token. */
  aclGrant(accessor: string, policy: string): Promise<void>;
  aclDeleteToken(accessor: string): Promise<void>;
  /** Returns the names of the auth methods. */
  aclAuthMethods(): Promise<readonly string[]>;
  /** Sets one of the agent's tokens immediately; it lasts until the agent stops. */
  setAgentToken(kind: 'agent' | 'replication' | 'default' | 'dns', token: string): Promise<void>;
}

const policyAnswer = z
  .object({ Name: z.string(), Description: z.string().default(''), Rules: z.string().default('') })
  .transform(({ Name, Description, Rules }) => ({ name: Name, description: Description, rules: Rules }));

/** An update replaces the whole token, so fields that Raftyard does not know are sent back unchanged. */
const wholeToken = z.looseObject({ Policies: z.array(z.looseObject({ Name: z.string() })).nullish() });

const secretsAnswer = z.array(
  z
    .object({
      AccessorID: z.string(),
      SecretID: z.string().default(''),
      Description: z.string().default(''),
      Local: z.boolean().default(false),
    })
    .transform(({ AccessorID, SecretID, Description, Local }) => ({
      accessor: AccessorID,
      secret: SecretID,
      description: Description,
      local: Local,
    })),
);

const originsAnswer = z.array(
  z
    .object({
      AccessorID: z.string(),
      SecretID: z.string().default(''),
      Local: z.boolean().default(false),
      CreateTime: z.string().default(''),
    })
    .transform(({ AccessorID, SecretID, Local, CreateTime }) => ({
      accessor: AccessorID,
      secret: SecretID,
      local: Local,
      // A token from before Consul 1.4 has no time, or the year 1.
      createdAt: Math.max(0, Date.parse(CreateTime) || 0),
    })),
);

const indexAnswer = z.object({ ModifyIndex: z.number() }).transform(({ ModifyIndex }) => ModifyIndex);
const unchangedAnswer = z
  .object({ CreateIndex: z.number(), ModifyIndex: z.number() })
  .transform(({ CreateIndex, ModifyIndex }) => CreateIndex === ModifyIndex);
const namesAnswer = z.array(z.object({ Name: z.string() }).transform(({ Name }) => Name));

/** Returns the fields for a token's roles and identities. Empty ones are left out, since older versions reject fields that they lack. */
function linkFields({ roles = [], identities = [], services = [] }: AclTokenSpec): object {
  const all = [
    ...identities,
    ...services.map((ServiceName) => ({ field: 'ServiceIdentities', value: { ServiceName } })),
  ];
  const lists = [
    ['Roles', roles.map((Name) => ({ Name }))] as const,
    ...IDENTITY_FIELDS.map(
      (name) => [name, all.flatMap(({ field, value }) => (field === name ? [value] : []))] as const,
    ),
  ];
  return Object.fromEntries(lists.filter(([, list]) => list.length > 0));
}

const expiryAnswer = z.object({ ExpirationTime: z.iso.datetime({ offset: true }).nullish() });

/** Before 1.9 a missing token is reported as an ordinary error. */
const isMissing = (response: HttpResponse): boolean => response.status === 404 || saysAclNotFound(response);

/** Returns the client's ACL methods; they throw RaftyardError consul-api when Consul refuses. */
export function aclMethods({ send, get, put, write, read, refuse }: Requester): AclApi {
  return {
    async aclBootstrap(proposed) {
      const path = '/v1/acl/bootstrap';
      const body = JSON.stringify({ BootstrapSecret: proposed });
      const response = await send('PUT', path, body, { secret: true });
      if (response.status === 200) return { token: read(bootstrapAnswer, path, response).SecretID };
      const done = /reset index: (\d+)/.exec(response.body);
      return done === null ? refuse(path, response) : { resetIndex: Number(done[1]) };
    },
    async aclPolicies() {
      const found = await get(policiesAnswer, '/v1/acl/policies');
      return Object.fromEntries(found.map(({ Name, ID }) => [Name, ID]));
    },
    aclPolicy: (id) => get(policyAnswer, `/v1/acl/policy/${id}`),
    async aclPutPolicy({ name, description, rules }, id) {
      const body = { ID: id, Name: name, Description: description, Rules: rules };
      await put(id === undefined ? '/v1/acl/policy' : `/v1/acl/policy/${id}`, JSON.stringify(body));
    },
    async aclDeletePolicy(id) {
      await write('DELETE', `/v1/acl/policy/${id}`);
    },
    aclRoles: () => get(namesAnswer, '/v1/acl/roles'),
    aclRole: (name) => get(roleAnswer, `/v1/acl/role/name/${encodeURIComponent(name)}`),
    async aclToken(accessor, from) {
      const path = `/v1/acl/token/${accessor}${datacenterQuery(from)}`;
      const response = await send('GET', path);
      if (isMissing(response)) return null;
      return response.status === 200 ? read(tokenAnswer, path, response) : refuse(path, response);
    },
    aclTokenIndex: (accessor) => get(indexAnswer, `/v1/acl/token/${accessor}`),
    async aclSelf() {
      const path = OWN_TOKEN;
      const response = await send('GET', path);
      // Every token may read itself, so any other denial says nothing about it.
      if (isMissing(response) || (response.status === 403 && /token does not exist/.test(response.body)))
        return null;
      return response.status === 200 ? read(tokenAnswer, path, response) : refuse(path, response);
    },
    async aclSelfIsBlank() {
      const isUnchanged = await get(unchangedAnswer, OWN_TOKEN);
      return isUnchanged && (await send('GET', '/v1/agent/self')).status === 403;
    },
    aclTokens: (from) => get(tokensAnswer, `/v1/acl/tokens${datacenterQuery(from)}`),
    aclTokenLinks: () => get(tokenLinksAnswer, '/v1/acl/tokens'),
    aclTokenSecrets: (from) => get(secretsAnswer, `/v1/acl/tokens${datacenterQuery(from)}`),
    async aclTokenOrigins(from) {
      const path = `/v1/acl/tokens${datacenterQuery(from)}`;
      const response = await send('GET', path);
      if (response.status !== 200) return refuse(path, response);
      return {
        value: read(originsAnswer, path, response),
        index: Number(response.headers['x-consul-index']) || null,
      };
    },
    async aclPutToken(token, exists) {
      const { accessor, secret, description, policies, local = false } = token;
      const body = JSON.stringify({
        AccessorID: accessor,
        SecretID: secret,
        Description: description,
        Policies: policies.map((Name) => ({ Name })),
        ...linkFields(token),
        Local: local,
      });
      await put(`/v1/acl/token${exists ? `/${accessor}` : ''}`, body, { secret: true });
    },
    async aclCreateExpiring({ accessor, secret, description, policies }, ttlMs) {
      const path = '/v1/acl/token';
      const body = JSON.stringify({
        AccessorID: accessor,
        SecretID: secret,
        Description: description,
        Policies: policies.map((Name) => ({ Name })),
        ExpirationTTL: `${Math.round(ttlMs / 1000)}s`,
      });
      const response = await put(path, body, { secret: true });
      const { ExpirationTime } = read(expiryAnswer, path, response);
      return ExpirationTime == null ? null : new Date(ExpirationTime).toISOString().replace(/\.\d+/, '');
    },
    async aclGrant(accessor, policy) {
      const path = `/v1/acl/token/${accessor}`;
      const found = await send('GET', path);
      if (isMissing(found)) return;
      const token = found.status === 200 ? read(wholeToken, path, found) : refuse(path, found);
      const policies = token.Policies ?? [];
      if (policies.some(({ Name }) => Name === policy)) return;
      const body = JSON.stringify({ ...token, Policies: [...policies, { Name: policy }] });
      await put(path, body, { secret: true });
    },
    async aclDeleteToken(accessor) {
      await write('DELETE', `/v1/acl/token/${accessor}`);
    },
    aclAuthMethods: () => get(namesAnswer, '/v1/acl/auth-methods'),
    async setAgentToken(kind, token) {
      await put(`/v1/agent/token/${kind}`, JSON.stringify({ Token: token }), { secret: true });
    },
  };
}
