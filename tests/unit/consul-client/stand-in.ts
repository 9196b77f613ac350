/** Agents that answer as real ones of a version did: tests/fixtures/consul-answers. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HostConnection, HttpRequest, HttpResponse } from '../../../src/main/host/types.js';

const FOLDER = join(import.meta.dirname, '../../fixtures/consul-answers');

export interface Recorded {
  /** Short name of the request. */
  readonly name: string;
  readonly agent: string;
  readonly request: string;
  readonly token: string;
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly json?: unknown;
  readonly text?: string;
}

export type Form = 'plain' | 'secured';
export const FORMS: readonly Form[] = ['plain', 'secured'];

/** Oldest first. */
export const VERSIONS: readonly string[] = readdirSync(FOLDER)
  .filter((name) => /^\d/.test(name))
  .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));

const read = new Map<string, readonly Recorded[]>();
export function answersOf(version: string, form: Form): readonly Recorded[] {
  const file = join(FOLDER, version, `${form}.json`);
  const found = read.get(file) ?? (JSON.parse(readFileSync(file, 'utf8')) as readonly Recorded[]);
  read.set(file, found);
  return found;
}

/** The JSON of one answer. @throws Error where it was none */
export function jsonOf(version: string, form: Form, name: string): unknown {
  const found = answersOf(version, form).find((entry) => entry.name === name);
  if (found?.json === undefined) throw new Error(`${version} ${form} has no JSON of ${name}`);
  return found.json;
}

export const bodyOf = ({ json, text }: Recorded): string => text ?? JSON.stringify(json);

const NOWHERE = 'Invalid URL path: not a recognized HTTP API endpoint';

export interface Scenario {
  /** The one that is asked. */
  readonly agent?: 'server' | 'client';
  /** Two of the three servers are gone. */
  readonly lost?: boolean;
  readonly token?: 'none' | 'management';
  /** Answers in place of the recorded ones, by `GET /v1/…` without a query. */
  readonly instead?: Readonly<Record<string, { readonly status?: number; readonly body: string }>>;
}

/** For `instead`: the recorded agent has a TTL check, whose heartbeat a restart would wait for. */
export const NO_APPLICATIONS = {
  'GET /v1/agent/services': { body: '{}' },
  'GET /v1/agent/checks': { body: '{}' },
};

/** What of the query decides the answer. */
const bare = (path: string): string => path.replace(/\?.*$/, '') + (/[?&]wan=1/.test(path) ? '?wan=1' : '');

interface Entry {
  readonly Node: { readonly Node: string };
  readonly Service: { readonly ID: string };
}

/**
 * Builds responses that have no recording from recorded parts, in the format of Consul 1.8.7 and 1.21.4: a node and its checks, a prepared
 * query for the service web, and the coordinates of servers. Returns undefined for anything else.
 */
function composed(version: string, form: Form, asked: string): unknown {
  const entries = jsonOf(version, form, 'health-web') as readonly Entry[];
  const [, about, name] = /^GET \/v1\/(catalog|health)\/node\/([^/]+)$/.exec(asked) ?? [];
  if (about === 'health')
    return (jsonOf(version, form, 'health-state-any') as { Node: string }[]).filter(
      ({ Node }) => Node === name,
    );
  if (about === 'catalog') {
    const node = (jsonOf(version, form, 'nodes') as { Node: string }[]).find(({ Node }) => Node === name);
    const own = entries.filter(({ Node }) => Node.Node === name).map(({ Service }) => Service);
    return node === undefined
      ? null
      : { Node: node, Services: Object.fromEntries(own.map((service) => [service.ID, service])) };
  }
  if (asked === 'GET /v1/query/web/execute')
    return { Service: 'web', Nodes: entries, DNS: { TTL: '' }, Datacenter: 'dc1', Failovers: 0 };
  const Coord = { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 1.5, Adjustment: 0, Height: 0.00001 };
  if (asked === 'GET /v1/coordinate/datacenters')
    return [{ Datacenter: 'dc1', AreaID: 'wan', Coordinates: [{ Node: 'node1', Segment: '', Coord }] }];
  return undefined;
}

/** The answer to a request as recorded, or composed of what is; 404 where the version has no such endpoint. */
export function answer(
  version: string,
  form: Form,
  { method, path }: Pick<HttpRequest, 'method' | 'path'>,
  {
    agent = 'server',
    lost = false,
    token = form === 'secured' ? 'management' : 'none',
    instead = {},
  }: Scenario = {},
): HttpResponse {
  const asked = `${method} ${bare(path)}`;
  const given = instead[asked];
  if (given !== undefined) return { status: given.status ?? 200, headers: {}, body: given.body };
  const stale = /[?&]stale/.test(path);
  const all = answersOf(version, form).filter(
    (entry) => entry.request.replace(/\?(stale|keys)$/, '') === asked && entry.token === token,
  );
  const own = (name: string): boolean => !/^self-(server|client)$/.test(name) || name === `self-${agent}`;
  const healthy = all.find(({ name }) => own(name) && !/^lost-quorum|-wrong-|-from-client/.test(name));
  const leaderless =
    all.find(({ name }) => /^lost-quorum/.test(name) && /-stale$/.test(name) === stale) ??
    all.find(({ name }) => /^lost-quorum/.test(name));
  const found = (lost ? leaderless : undefined) ?? healthy;
  if (found === undefined) {
    const json = token === 'none' && form === 'secured' ? undefined : composed(version, form, asked);
    return json === undefined
      ? { status: 404, headers: {}, body: NOWHERE }
      : { status: 200, headers: {}, body: JSON.stringify(json) };
  }
  return { status: found.status, headers: found.headers, body: bodyOf(found) };
}

/** A connection to a host on which such an agent answers. */
export function connectionTo(version: string, form: Form, circumstances: Scenario = {}): HostConnection {
  return {
    host: { name: 'docker01' },
    http: (request: HttpRequest) => Promise.resolve(answer(version, form, request, circumstances)),
  } as unknown as HostConnection;
}
