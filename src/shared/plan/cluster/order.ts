/**
 * Order in which the datacenters of a cluster are changed. In a running cluster: the whole primary datacenter, servers before clients, then
 * the others one after the other. In a new cluster: everything at once, as far as tokens allow it.
 * Source: https://developer.hashicorp.com/consul/docs/upgrade/instructions/general
 */

import { primaryDatacenter, templateOf } from '../../desired/index.js';
import type { DesiredNode } from '../../desired/types.js';
import { msg } from '../../text/index.js';
import type { Topology } from '../../topology/types.js';
import type { PlanBuilder } from '../builder.js';
import type { Ordered } from '../draft.js';
import type { Datacenter, NodeWork } from '../host/work.js';
import type { PlanOptions } from '../options.js';
import { addAgentTokens, needsMoreRights, withoutToken } from '../security/acl.js';
import { addSecretFile } from '../security/secrets.js';
import type { RollOut } from '../security/stages.js';
import { addClients, addServers } from './datacenter.js';
import type { AtOnce } from './rolling.js';
import { addFederation, addQuorum } from './steps.js';

export type MakeTokens = (needs: readonly string[]) => readonly string[];

export interface Order {
  readonly topology: Topology;
  readonly nodes: readonly DesiredNode[];
  readonly datacenters: readonly Datacenter[];
  /** Steps that must succeed before a running agent is stopped. */
  readonly saved: readonly string[];
  readonly rollOut: RollOut;
  readonly emptied: ReadonlySet<string>;
  readonly atOnce: AtOnce;
  readonly secrets: PlanOptions['secrets'];
  readonly makeTokens: MakeTokens;
}

/** Returns whether a node is a server, which starts without its token, or a client that already runs. */
const hasAgent = ({ node, need }: NodeWork): boolean =>
  node.role === 'server' || need === 'none' || need === 'later';

/** Adds the starts and recreations of all agents, with the tokens that they need. */
export function addInOrder(builder: PlanBuilder, order: Order): Ordered {
  const { topology, datacenters, rollOut, secrets } = order;
  const works = datacenters.flatMap((datacenter) => datacenter.works);
  const still = rollOut.change !== 'roll-out';
  const reset = still && secrets?.asked === 'reset-acl';
  const changeable = works.filter(({ held }) => still && held === undefined);
  // The tokens in the agents' files were lost with the data of the primary datacenter.
  const hasLostTokens = topology.secure.acl && order.emptied.has(primaryDatacenter(topology));
  const tokenless = hasLostTokens ? changeable : withoutToken(changeable, secrets);
  const locked = still && topology.secure.acl;
  const tokens = tokenless.length > 0 || reset || (locked && needsMoreRights(works));
  // A client needs its token to start: if a datacenter is new, all servers start first and create the tokens.
  const serversFirst = locked && (reset || datacenters.some(({ leadership }) => leadership !== 'led'));
  return serversFirst
    ? allServersFirst(builder, order, tokenless, tokens)
    : oneAfterTheOther(builder, order, tokenless, tokens);
}

function federate(
  builder: PlanBuilder,
  { datacenters, nodes }: Order,
  begins: boolean,
  needs: readonly string[],
): readonly string[] {
  if (datacenters.length < 2 || !begins) return [];
  const reached = datacenters.flatMap(({ works }) => works.map(({ node }) => node));
  return addFederation(builder, nodes, reached, needs);
}

function oneAfterTheOther(
  builder: PlanBuilder,
  order: Order,
  tokenless: readonly NodeWork[],
  tokens: boolean,
): Ordered {
  const { datacenters, saved, atOnce, makeTokens } = order;
  const proven: string[] = [];
  const given = new Set<string>();
  let turn = saved;
  let made: readonly string[] = [];
  let begins = false;
  for (const [index, datacenter] of datacenters.entries()) {
    const together = datacenter.leadership === 'new';
    const servers = addServers(builder, datacenter, { together, turn, atOnce, tokenless });
    begins ||= servers.begins;
    proven.push(...servers.proven);
    turn = [...turn, ...servers.proven];
    // The servers of the primary datacenter create the tokens for all.
    if (tokens && index === 0) made = makeTokens(servers.proven);
    const own = tokenless.filter((work) => hasAgent(work) && work.node.datacenter === datacenter.name);
    const ready = [...made, ...addAgentTokens(builder, own, [...made, ...servers.proven])];
    for (const id of ready) given.add(id);
    if (!together)
      turn = [...turn, ...addClients(builder, datacenter, servers, { needs: ready, turn, atOnce })];
  }
  federate(builder, order, begins, [...proven, ...made]);
  return { proven, ended: turn, given: tokens ? [...given] : undefined };
}

/**
 * Returns whether a datacenter's first leader will ask the primary one for the CA that signs its clients' certificates. If it lacks the
 * replication token then, it is refused and does not recover.
 */
const asksForCa = ({ topology }: Order, { name, leadership }: Datacenter): boolean =>
  topology.secure.tls && leadership === 'new' && name !== primaryDatacenter(topology);

/** Adds the steps that write the tokens of a datacenter's servers, which then start only after them. */
function addTokenFiles(builder: PlanBuilder, { works }: Datacenter, needs: readonly string[]): void {
  for (const { node } of works)
    if (node.role === 'server' && node.secret !== undefined) {
      const file = { path: node.secret.path, template: templateOf(node.secret) };
      addSecretFile(builder.lane(node), node.secret, file, {
        after: msg`contains the agent’s token for its next start`,
        needs,
      });
    }
}

function allServersFirst(
  builder: PlanBuilder,
  order: Order,
  tokenless: readonly NodeWork[],
  tokens: boolean,
): Ordered {
  const { datacenters, saved, atOnce, makeTokens } = order;
  const proven: string[] = [];
  const add = (datacenter: Datacenter) => {
    const servers = addServers(builder, datacenter, {
      together: false,
      turn: [...saved, ...proven],
      atOnce,
      tokenless,
    });
    proven.push(...servers.proven);
    return { datacenter, servers };
  };
  const late = tokens ? datacenters.filter((one) => asksForCa(order, one)) : [];
  const early = datacenters.filter((one) => !late.includes(one)).map(add);
  const made = tokens ? makeTokens([...proven]) : [...proven];
  for (const datacenter of late) addTokenFiles(builder, datacenter, made);
  const planned = [...early, ...late.map(add)];
  const begins = planned.some(({ servers }) => servers.begins);
  const ready = late.length === 0 ? made : [...new Set([...made, ...proven])];
  const federated = federate(builder, order, begins, ready);
  const given = [...made, ...addAgentTokens(builder, tokenless.filter(hasAgent), [...ready, ...federated])];
  let turn: readonly string[] = [];
  for (const { datacenter, servers } of planned) {
    // The servers report their members only with tokens.
    if (tokenless.length > 0 && datacenter.works.length > 0) addQuorum(builder, datacenter.works, given);
    turn = [...turn, ...addClients(builder, datacenter, servers, { needs: given, turn, atOnce })];
  }
  return { proven, ended: [...proven, ...turn], given: tokens ? given : undefined };
}
