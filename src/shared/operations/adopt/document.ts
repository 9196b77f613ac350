/** Turns an imported document into that of the adopted cluster, and back. */

import { API_PORT } from '../../consul/index.js';
import { HTTPS_PORT } from '../../desired/index.js';
import { selectsWal } from '../../desired/log-store.js';
import { keepCheckNames } from '../../plan/adopted/check-names.js';
import type { AdoptionRecord, DocumentKeys, OldAgent } from '../../plan/adopted/types.js';
import { CONFIG_KEYS } from '../../topology/agent-config/keys.js';
import { isMapping } from '../../topology/agent-config/values.js';
import { edit } from '../../topology/document.js';
import {
  type DocumentPath,
  type DocumentValue,
  SETTINGS,
  type Topology,
  type TopologyDocument,
  writtenAt,
} from '../../topology/index.js';
import { type Fields, fields, list } from '../../topology/lenient.js';
import { type Listen, PROTOCOLS, type Protocol, portOf } from '../../topology/listen.js';
import { setSecure } from '../../topology/secure-edits.js';
import { NOT_SECURED, secureFrom } from '../../topology/secure-parts.js';
import { omitsBodies } from '../../topology/services-shape.js';
import { endpoint } from '../../values/index.js';
import { flagName } from '../../versions/index.js';

/** By host name. */
type Records = Readonly<Record<string, AdoptionRecord>>;

/** Keys of a host that only an unmanaged agent has. */
export const IMPORTED_KEYS = ['httpApi', 'token', 'unmanaged'] as const;

/** Settings that write to the host, with their options. An agent in a container does not start with them. */
export const HOST_ONLY = { enable_syslog: 'syslog', log_file: 'log-file', pid_file: 'pid-file' };

const OF_ONE_NODE = /-(bind|wan)$/;

/** The data has the ID, and `listen` the address. As options, they would keep a node from moving, and the cluster from growing. */
const KEPT_ELSEWHERE = /^--?(node-id=.*|bind=[\d.:a-f[\]]+)$/;

/** For plain HTTP on loopback, if HTTPS has its usual port. */
const SPARE_PORT = 18_500;

/** Returns the listeners that differ from those of a new agent. @param client the address that `api` implies */
function unusualListeners({ listen, server }: OldAgent, client: string): Listen {
  const usual: Partial<Record<Protocol, number>> = {
    http: API_PORT,
    dns: 8600,
    ...(server ? { https: HTTPS_PORT, grpcTls: 8503 } : {}),
  };
  const taken = listen.http === undefined && listen.https?.some((place) => portOf(place) === API_PORT);
  const all = taken === true ? { ...listen, http: [endpoint('127.0.0.1', SPARE_PORT)] } : listen;
  const unusual = Object.fromEntries(
    PROTOCOLS.flatMap((protocol) => {
      const places = all[protocol];
      return places === undefined || places.join() === endpoint(client, usual[protocol] ?? 0)
        ? []
        : [[protocol, places]];
    }),
  );
  return { ...(listen.bind === undefined ? {} : { bind: listen.bind }), ...unusual };
}

/** Returns the nodes that have a record, with their paths in the document. */
const placesOf = ({ datacenters, hosts }: Topology, records: Records) =>
  datacenters.flatMap(({ nodes }, d) =>
    nodes.flatMap((node, n) => {
      const record = records[node.host];
      const hostAt = ['hosts', hosts.findIndex(({ name }) => name === node.host)];
      return record === undefined ? [] : [{ node, record, nodeAt: ['datacenters', d, 'nodes', n], hostAt }];
    }),
  );

function addMissing(document: TopologyDocument, at: DocumentPath, keys: DocumentKeys): void {
  for (const [key, value] of Object.entries(keys))
    if (document.get([...at, key]) === undefined) document.set([...at, key], value as DocumentValue);
    else if ([...at, key].includes('config') && isMapping(value) && isMapping(document.get([...at, key])))
      addMissing(document, [...at, key], value);
}

/** Returns a node's recorded keys for a document whose HTTP checks store no body unless they say so. The old agent's did store it. */
function withBodies(keys: DocumentKeys): DocumentKeys {
  if (keys['services'] === undefined) return keys;
  const stated = (check: Fields) =>
    check['http'] === undefined ? check : { ...check, output_max_size: check['output_max_size'] ?? false };
  const services = list(keys['services'])
    .map(fields)
    .map((service) => ({ ...service, checks: list(service['checks']).map(fields).map(stated) }));
  return { ...keys, services };
}

/** A record lists the parts of `secure` that are on, whatever the document's format. */
const isSecureKey = (path: DocumentPath): boolean => path.join('.') === 'secure';

const hasDefault = (topology: Topology, key: string): boolean =>
  [undefined, writtenAt(SETTINGS, [key, 'default'])].includes(writtenAt(topology, [key]));

/** Removes {@link HOST_ONLY} and {@link KEPT_ELSEWHERE} from the configurations and the options of the cluster or a node. */
function dropHostOnly(document: TopologyDocument, at: DocumentPath, configs: readonly string[]): void {
  for (const path of configs.flatMap((config) => Object.keys(HOST_ONLY).map((key) => [...at, config, key])))
    if (document.get(path) !== undefined) document.delete(path);
  const options = list(document.get([...at, 'agentOptions'])).map(String);
  const kept = options.filter(
    (option) => !KEPT_ELSEWHERE.test(option) && !Object.values(HOST_ONLY).includes(flagName(option)),
  );
  if (kept.length === options.length) return;
  if (kept.length === 0) document.delete([...at, 'agentOptions']);
  else document.set([...at, 'agentOptions'], kept);
}

/** Returns whether a document has been through {@link managedDocument}. Its owner may have changed any recorded setting since. */
function isConverted({ hosts, secure, bootstrap }: Topology, records: readonly AdoptionRecord[]): boolean {
  return (
    bootstrap === 'robust' &&
    hosts.every((host) => IMPORTED_KEYS.every((key) => host[key] === undefined)) &&
    records.every(({ agent }) => agent.secured.every((part) => secure[part])) &&
    records.some(({ agent, imported }) => agent.secured.length > 0 || Object.keys(imported).length > 0)
  );
}

/** Returns the document under which Raftyard manages these agents, with its comments. */
export function managedDocument(text: string, topology: Topology, records: Records): string {
  if (isConverted(topology, Object.values(records))) return text;
  const places = placesOf(topology, records);
  // `exposed` must not open an agent that was closed. With TLS it would close plain HTTP.
  const exposed =
    topology.api === 'exposed' &&
    places.every(
      ({ record: { agent } }) =>
        !agent.secured.includes('tls') && agent.listen.http?.join() === endpoint('0.0.0.0', API_PORT),
    );
  return edit(text, (document) => {
    if (topology.bootstrap !== 'robust') document.set(['bootstrap'], 'robust');
    if (topology.data !== 'volume') document.set(['data'], 'volume');
    // `containers` would add a firewall rule; `listen` keeps the bridge's address without one.
    if (topology.api !== 'loopback' && !exposed) document.set(['api'], 'loopback');
    for (const { record } of places.toReversed())
      for (const [key, value] of Object.entries(record.agent.clusterKeys))
        if (hasDefault(topology, key)) document.set([key], value as DocumentValue);
    // Without a record of `secure`, the document keeps its own, which the robust style may have to spell out.
    if (topology.bootstrap !== 'robust') setSecure(document, topology.secure);
    for (const { path, value } of places[0]?.record.security ?? [])
      if (isSecureKey(path)) setSecure(document, secureFrom(fields(value)));
      else document.set(path, value as DocumentValue);
    for (const index of topology.hosts.keys())
      for (const key of IMPORTED_KEYS)
        if (document.get(['hosts', index, key]) !== undefined) document.delete(['hosts', index, key]);
    const lacking = places.map(({ node, record }) => {
      const written = [...topology.agentOptions, ...node.agentOptions].map(flagName);
      return record.agent.options.filter((option) => !written.includes(flagName(option)));
    });
    // Nodes that are added later need the cluster's domain too, but not another host's address.
    const common = (lacking[0] ?? []).filter(
      (option) => !OF_ONE_NODE.test(flagName(option)) && lacking.every((own) => own.includes(option)),
    );
    if (common.length > 0) document.set(['agentOptions'], [...topology.agentOptions, ...common]);
    for (const [index, { node, record, nodeAt, hostAt }] of places.entries()) {
      const own = lacking[index]?.filter((option) => !common.includes(option)) ?? [];
      if (own.length > 0) document.set([...nodeAt, 'agentOptions'], [...node.agentOptions, ...own]);
      const { nodeKeys } = record.agent;
      addMissing(document, nodeAt, omitsBodies(topology) ? withBodies(nodeKeys) : nodeKeys);
      if (record.agent.keepsCheckNames === true) keepCheckNames(document, nodeAt);
      if (record.agent.wal === true && !selectsWal(topology, node))
        document.set([...nodeAt, 'config', 'raft_logstore', 'backend'], 'wal');
      const listen = unusualListeners(record.agent, exposed ? '0.0.0.0' : '127.0.0.1');
      if (Object.keys(listen).length > 0) addMissing(document, hostAt, { listen });
      if (record.agent.runtime) document.set([...hostAt, 'runtime'], record.agent.runtime as DocumentValue);
      dropHostOnly(document, nodeAt, ['config']);
    }
    dropHostOnly(document, [], CONFIG_KEYS);
  });
}

/** Returns the document with which Raftyard watches these agents once they run as before. */
export const importedDocument = (text: string, topology: Topology, records: Records): string =>
  edit(text, (document) => {
    for (const { record, hostAt } of placesOf(topology, records)) {
      for (const { path } of record.security)
        if (isSecureKey(path)) setSecure(document, NOT_SECURED);
        else document.delete(path);
      document.delete(['keptSecurity']);
      for (const key of ['listen', 'runtime']) document.delete([...hostAt, key]);
      addMissing(document, hostAt, record.imported);
    }
  });
