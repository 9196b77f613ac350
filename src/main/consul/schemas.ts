/**
 * Schemas of Consul's HTTP API responses. Parsing is strict, because the host may be broken or hostile: a response that matches no known
 * version is rejected, never completed with defaults. `/v1/agent/self` is read in self.ts.
 */
import { z } from 'zod';
import { JSON_STRING } from '../../shared/user-files.js';
import { isClaimId, withoutClaims } from '../../shared/values/claims.js';
import { measuredMs } from '../../shared/values/index.js';
import { versionOf } from './fields.js';
import { instanceOf, portsAnswer } from './service-instance.js';
import { isTrialId } from './trial.js';

/** Strings are skipped; numbers with a fraction or an exponent need no exact digits. */
const STRING_OR_NUMBER = new RegExp(String.raw`${JSON_STRING.source}|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?`, 'gs');
const LONG = /\d{16}/;

/**
 * Parses JSON; integers beyond JavaScript's safe range become strings of digits.
 * @throws SyntaxError
 */
export function parseJson(body: string): unknown {
  if (!LONG.test(body)) return JSON.parse(body);
  return JSON.parse(
    body.replace(STRING_OR_NUMBER, (token) =>
      /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
    ),
  );
}

/** Unsigned integer as a string of digits. */
export const integers = z
  .union([z.number().int().nonnegative(), z.string().regex(/^\d{1,20}$/)])
  .transform((value) => String(value));

/** Required fields: decisions depend on them. */
const text = z.string();
const flag = z.boolean();
const number = z.number();
/** Display-only fields, or fields missing in some versions: absent, null or another type becomes empty. */
const words = z.string().catch('');
/** Go encodes an empty list as `null`. */
const list = <S extends z.ZodType>(entry: S) =>
  z
    .array(entry)
    .nullable()
    .transform((value) => value ?? []);

/** Serf's member states by number (https://developer.hashicorp.com/consul/api-docs/agent#list-members). */
const STATUS = ['none', 'alive', 'leaving', 'left', 'failed'] as const;

export const leaderAnswer = z.string();

/** 0.5.2 returns `null` while it has no peers. */
export const peersAnswer = list(text);

const member = z
  .object({
    Name: text,
    Addr: text,
    Port: number,
    Tags: z.record(text, text),
    Status: number
      .int()
      .min(0)
      .max(STATUS.length - 1),
  })
  .transform((value) => ({
    name: value.Name,
    address: value.Addr,
    port: value.Port,
    status: STATUS[value.Status] ?? 'none',
    /** Role `consul` marks servers, `node` clients. */
    server: value.Tags['role'] === 'consul',
    datacenter: value.Tags['dc'] ?? '',
    version: versionOf(value.Tags['build'] ?? ''),
    tags: value.Tags,
  }));
export type Member = z.output<typeof member>;
/** Compiled, like {@link checksAnswer}. */
export const membersAnswer = z.compile(list(member));

export const keyringAnswer = z.array(
  z
    .object({
      WAN: flag,
      Datacenter: text,
      NumNodes: number,
      Keys: z.record(text, number),
      PrimaryKeys: z.record(text, number).nullish(),
    })
    .transform(({ WAN, Datacenter, NumNodes, Keys, PrimaryKeys }) => ({
      wan: WAN,
      datacenter: Datacenter,
      nodes: NumNodes,
      /** Number of agents that have each key. */
      keys: Keys,
      /** Number of agents that encrypt with each key; absent if this Consul does not report it. */
      ...(PrimaryKeys === undefined || PrimaryKeys === null ? {} : { primary: PrimaryKeys }),
    })),
);
export type KeyringPool = z.output<typeof keyringAnswer>[number];

export const raftAnswer = z
  .object({
    Index: number,
    Servers: list(
      z
        .object({
          ID: text,
          Node: text,
          Address: text,
          Leader: flag,
          Voter: flag,
          /** Since 1.0. */
          ProtocolVersion: words,
        })
        .transform((s) => ({
          id: s.ID,
          node: s.Node,
          address: s.Address,
          leader: s.Leader,
          voter: s.Voter,
          ...(s.ProtocolVersion === '' ? {} : { protocol: s.ProtocolVersion }),
        })),
    ),
  })
  .transform(({ Index, Servers }) => ({ index: Index, servers: Servers }));
export type RaftConfiguration = z.output<typeof raftAnswer>;

/** Since 0.8: https://developer.hashicorp.com/consul/api-docs/operator/autopilot#read-health */
export const autopilotAnswer = z
  .object({
    Healthy: flag,
    FailureTolerance: number,
    Servers: list(
      z
        .object({
          ID: text,
          Name: text,
          Address: text,
          SerfStatus: text,
          Version: text,
          Healthy: flag,
          Voter: flag,
          Leader: flag,
          LastContact: text,
          LastTerm: number,
          LastIndex: number,
          StableSince: text,
        })
        .transform((s) => ({
          id: s.ID,
          name: s.Name,
          address: s.Address,
          /** Serf's status names, see {@link MemberStatus}. */
          serf: s.SerfStatus,
          version: s.Version,
          healthy: s.Healthy,
          voter: s.Voter,
          leader: s.Leader,
          /** Time since the last contact with the leader; null if there was none. */
          lastContactMs: measuredMs(s.LastContact),
          lastTerm: s.LastTerm,
          lastIndex: s.LastIndex,
          /** ISO 8601: time of the last change in health. */
          stableSince: s.StableSince,
        })),
    ),
  })
  .transform((value) => ({
    healthy: value.Healthy,
    failureTolerance: value.FailureTolerance,
    servers: value.Servers,
  }));
export type AutopilotHealth = z.output<typeof autopilotAnswer>;

export const check = z
  .object({
    Node: text,
    CheckID: text,
    Name: words,
    Status: text,
    ServiceID: text,
    ServiceName: text,
    Output: words,
    Notes: words,
    /** Only the catalog has them. */
    CreateIndex: number.optional(),
    ModifyIndex: number.optional(),
  })
  .transform((c) => ({
    node: c.Node,
    check: c.CheckID,
    name: c.Name || c.CheckID,
    status: c.Status,
    /** Empty for node-level checks. */
    serviceId: c.ServiceID,
    service: c.ServiceName,
    output: c.Output,
    /** The check's description; in maintenance mode, the reason. */
    notes: c.Notes,
    ...(c.Status === 'critical' &&
      c.Output === '' &&
      c.ModifyIndex !== c.CreateIndex && { hasChanged: true }),
  }));
/** Compiled, because a cluster can have thousands of checks. */
const allChecks = z.compile(list(check));
export const checksAnswer = allChecks.transform((all) =>
  all.filter(({ serviceId }) => !isTrialId(serviceId) && !isClaimId(serviceId)),
);
/** Keeps the checks of the claims of redeploys. They are critical only to stay out of DNS, so here they pass. */
export const checksWithClaimsAnswer = allChecks.transform((all) =>
  all
    .filter(({ serviceId }) => !isTrialId(serviceId))
    .map((one) => (isClaimId(one.serviceId) ? { ...one, status: 'passing' } : one)),
);
export type HealthCheck = z.output<typeof checksAnswer>[number];

export const keysAnswer = z.array(text);

/** Service name → tags of its instances. */
export const servicesAnswer = z.record(text, list(text));

/** Compiled, like {@link checksAnswer}. */
export const instancesAnswer = z
  .compile(
    z.array(
      z
        .object({
          Node: text,
          Address: text,
          ServiceID: text,
          ServiceName: text,
          ServiceAddress: text,
          ServicePort: number,
          ServicePorts: portsAnswer,
          ServiceTags: list(text),
        })
        .transform((s) =>
          instanceOf(s, {
            ID: s.ServiceID,
            Service: s.ServiceName,
            Address: s.ServiceAddress,
            Port: s.ServicePort,
            Ports: s.ServicePorts,
            Tags: s.ServiceTags,
          }),
        ),
    ),
  )
  .transform(withoutClaims);

const coordinate = z
  .object({
    Node: text,
    /** Since 0.9.3. */
    Segment: words,
    Coord: z.object({ Vec: z.array(number), Height: number, Adjustment: number }),
  })
  .transform(({ Node, Segment, Coord }) => ({
    node: Node,
    segment: Segment,
    coordinate: { vec: Coord.Vec, height: Coord.Height, adjustment: Coord.Adjustment },
  }));

export const coordinatesAnswer = list(coordinate);

export const wanCoordinatesAnswer = list(
  z
    // Network areas exist since 0.8.
    .object({ Datacenter: text, AreaID: words, Coordinates: coordinatesAnswer })
    .transform((d) => ({ datacenter: d.Datacenter, area: d.AreaID, coordinates: d.Coordinates })),
);

export const bootstrapAnswer = z.object({ SecretID: z.string().min(1) });
export const policiesAnswer = z.array(z.object({ ID: text, Name: text }));
const named = z.array(z.object({ Name: text })).nullish();
const identityList = z.array(z.record(text, z.unknown())).nullish();
/** A token's lists of service identities (since 1.5), node identities (1.8.1) and templated policies (1.17). */
export const IDENTITY_FIELDS = ['ServiceIdentities', 'NodeIdentities', 'TemplatedPolicies'] as const;
const links = z.object({
  Policies: named,
  Roles: named,
  ServiceIdentities: identityList,
  NodeIdentities: identityList,
  TemplatedPolicies: identityList,
});
function linksOf(owner: z.output<typeof links>) {
  const roles = (owner.Roles ?? []).map(({ Name }) => Name);
  const identities = IDENTITY_FIELDS.flatMap((field) =>
    (owner[field] ?? []).map((value) => ({ field, value })),
  );
  return {
    policies: (owner.Policies ?? []).map(({ Name }) => Name),
    ...(roles.length === 0 ? {} : { roles }),
    ...(identities.length === 0 ? {} : { identities }),
  };
}
export const roleAnswer = links.extend({ ID: text }).transform(linksOf);
export const tokenLinksAnswer = z.array(
  links.extend({ AccessorID: text, Description: words }).transform((token) => ({
    accessor: token.AccessorID,
    description: token.Description,
    ...linksOf(token),
  })),
);
export const tokenAnswer = links
  .extend({
    AccessorID: text,
    SecretID: text,
    Description: words,
    Local: z.boolean().optional(),
    ExpirationTime: text.nullish(),
  })
  .transform((token) => ({
    accessor: token.AccessorID,
    secret: token.SecretID,
    description: token.Description,
    ...linksOf(token),
    ...((token.Local || token.ExpirationTime != null) && { limited: true }),
  }));
/** Before 1.10 the list does not include secrets. */
export const tokensAnswer = z.array(
  z
    .object({
      AccessorID: text,
      Description: words,
      Legacy: z.boolean().exactOptional(),
      Local: z.boolean().exactOptional(),
    })
    .transform(({ AccessorID, Description, Legacy = false, Local }) => ({
      ...(Local === true && { local: true }),
      accessor: AccessorID,
      description: Description,
      /** Of the ACL system before 1.4, which 1.11 removes; 1.4 to 1.10 mark these tokens. */
      legacy: Legacy,
    })),
);
