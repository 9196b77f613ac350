/** Risks of a cluster that works. */

import { groupBy } from '../../group-by.js';
import type { AgentSettings } from '../../live/inspection.js';
import { publicFindings } from '../../live/rules/public-services.js';
import { expiresSoon } from '../../probes/certificate.js';
import { visibleIn } from '../../reading.js';
import { type Message, msg } from '../../text/index.js';
import type { RiskCode } from '../codes.js';
import {
  blameLinks,
  type Cause,
  type CauseRule,
  type Configured,
  eachPool,
  isBlamed,
  observed,
  placeOfAgent,
  running,
  saw,
} from './case.js';
import { linksOf, portTests, testsSeen } from './network.js';
import { neededBy } from './tls.js';

/** Returns one risk for all agents of a datacenter that have it. */
const shared =
  (
    code: RiskCode,
    evidenceOf: (agent: Configured, pool: readonly Configured[]) => Message | string | false | undefined,
    message: (nodes: readonly string[]) => Message,
  ): CauseRule =>
  (c) =>
    eachPool(c).map((pool): Cause | undefined => {
      const found = pool.flatMap((agent) => {
        const text = evidenceOf(agent, pool);
        return text ? { agent, text } : [];
      });
      const [first] = found;
      const nodes = found.map(({ agent }) => agent.node);
      return (
        first && {
          ...(nodes.length === 1 ? placeOfAgent(first.agent) : { datacenter: first.agent.datacenter, nodes }),
          code,
          message: message(nodes.slice(0, 8)),
          evidence: found.slice(0, 3).map(({ agent, text }) => saw(agent, text)),
          explains: (problem) => problem.code === code && nodes.includes(problem.node ?? ''),
        }
      );
    });

/** Includes the muted ones, which `status` leaves out, so that they are counted. */
const publicServices: CauseRule = (c) =>
  c.evidence.survey.hosts.flatMap(({ host, publicServices: read }) => {
    const placed = c.evidence.datacenters.flatMap(({ name: datacenter, planned }) =>
      (planned ?? []).flatMap((one) => (one.host === host ? { datacenter, node: one.name } : [])),
    );
    return publicFindings(host, (read && visibleIn(read)) ?? []).map(({ service, message, hint }) => ({
      datacenter: '',
      ...placed[0],
      host,
      service,
      code: 'service-public' as const,
      message,
      next: hint,
      evidence: [],
    }));
  });

const COMPARED: Readonly<Record<string, (settings: AgentSettings) => string | number | boolean>> = {
  primary_datacenter: ({ primaryDatacenter, datacenter }) => primaryDatacenter || datacenter,
  'acl.enabled': ({ acl }) => acl.enabled,
  'acl.default_policy': ({ acl }) => (acl.deny ? 'deny' : 'allow'),
  verify_incoming: ({ tls }) => tls.verifyIncoming,
  verify_outgoing: ({ tls }) => tls.verifyOutgoing,
  verify_server_hostname: ({ tls }) => tls.verifyServerHostname,
  'auto_encrypt.allow_tls': ({ tls }) => tls.autoEncrypt,
  domain: ({ domain }) => domain,
};

const differences: CauseRule = (c) =>
  c.datacenters.map(({ name, nodes }) => {
    const servers = running(c).filter(({ datacenter, isServer }) => datacenter === name && isServer);
    const versions = nodes.flatMap(({ name: node, role, status, version }) =>
      role === 'server' && status === 'alive' && version ? { node, value: version } : [],
    );
    const differing = [
      ...Object.entries(COMPARED).map(
        ([key, read]) =>
          [key, servers.map(({ node, settings }) => ({ node, value: String(read(settings)) }))] as const,
      ),
      ['version', versions] as const,
    ].filter(([, values]) => new Set(values.map(({ value }) => value)).size > 1);
    return (
      differing.length > 0 && {
        datacenter: name,
        code: 'settings-differ',
        message: msg`the servers of ${name} differ in ${differing.map(([key]) => key)}`,
        evidence: differing.flatMap(([key, values]) =>
          [...groupBy(values, ({ value }) => value)].map(([value, [{ node }]]) =>
            observed(servers.find((one) => one.node === node)?.host ?? node, c.at, `${key} = ${value}`),
          ),
        ),
      }
    );
  });

export const RISK_RULES: readonly CauseRule[] = [
  (c) =>
    c.agents.flatMap((agent) =>
      (visibleIn(agent.seen.moved) ?? []).map(({ id, addresses }) => ({
        ...placeOfAgent(agent),
        code: 'service-id-shared' as const,
        message: msg`several instances register as ${id} on ${agent.node}, and replace each other`,
        targets: [id],
        evidence: [saw(agent, msg`its address alternates: ${addresses}`)],
      })),
    ),
  (c) =>
    c.evidence.inspection.datacenters.flatMap(({ name: datacenter, endlessLocks }) =>
      [...groupBy(visibleIn(endlessLocks) ?? [], ({ session }) => session)]
        .slice(0, 10)
        .map(([session, [{ key, node }]]) => ({
          datacenter,
          node,
          code: 'lock-without-ttl' as const,
          message: msg`${key} stays locked while ${node} runs, even if the program that locked it has ended`,
          targets: [session],
          evidence: [
            observed(
              c.agents.find((one) => one.node === node)?.host ?? node,
              endlessLocks.at,
              msg`session ${session} has no TTL`,
            ),
          ],
        })),
    ),
  shared(
    'remote-script-checks',
    ({ settings }) => settings.remoteScriptChecks && !settings.acl.deny && 'enable_script_checks = true',
    (nodes) => msg`anyone who reaches the API of ${nodes} can run commands there`,
  ),
  shared(
    'api-open',
    ({ settings }) =>
      settings.apiOutward &&
      !settings.acl.deny &&
      msg`its API listens beyond loopback, and ACLs deny nothing`,
    (nodes) => msg`anyone who reaches the API of ${nodes} can read and change everything`,
  ),
  (c) =>
    c.datacenters.map(
      ({ name, leader, quorum }) =>
        leader !== null &&
        quorum?.voters === 1 && {
          datacenter: name,
          code: 'quorum-at-risk',
          message: msg`${name} has only one server, so losing it stops writes`,
          evidence: [
            observed(
              c.agents.find(({ node }) => node === leader)?.host ?? leader,
              c.at,
              msg`${leader} is the only voter`,
            ),
          ],
        },
    ),
  shared(
    'certificate-ends',
    (agent) => {
      const now = agent.seen.certificates.at;
      const ending = neededBy(agent).find((one) => one.validTo > now && expiresSoon(one, now));
      return ending && msg`${ending.subject} expires at ${new Date(ending.validTo).toISOString()}`;
    },
    (nodes) => msg`a certificate of ${nodes} expires soon`,
  ),
  publicServices,
  differences,
  shared(
    'bootstrap-left-on',
    ({ settings, seen }) =>
      settings.server && settings.bootstrap && (visibleIn(seen.peers)?.length ?? 0) > 1 && 'bootstrap = true',
    (nodes) => msg`${nodes} would start a second cluster after losing its data`,
  ),
  shared(
    'keyring-differs',
    ({ data, leader }) =>
      Boolean(leader) &&
      data?.configuredKey !== undefined &&
      data.gossipKeys.length > 0 &&
      !data.gossipKeys.includes(data.configuredKey) &&
      msg`its keyring file lacks the key in encrypt`,
    (nodes) =>
      msg`the gossip key in the configuration of ${nodes} is not in use: an agent with a copy of it cannot join`,
  ),
  (c) =>
    blameLinks(portTests(c).filter(({ result }) => result === 'agents-only')).map(({ node, links }) => {
      const agent = c.agents.find((one) => one.node === node);
      return (
        agent !== undefined &&
        !isBlamed(c, node) && {
          ...placeOfAgent(agent),
          code: 'udp-filtered',
          likely: true,
          message: msg`a firewall filters gossip over UDP to ${node}, although the agents reach each other now`,
          links: linksOf(links),
          targets: [`${links[0]?.port}/udp`],
          evidence: testsSeen(c, links),
        }
      );
    }),
];
