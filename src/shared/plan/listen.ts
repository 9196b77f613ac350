import type { DesiredNode } from '../desired/types.js';
import { msg, nameList, offering } from '../text/index.js';
import { type Listen, movedApi, PROTOCOLS } from '../topology/listen.js';
import type { Host } from '../topology/types.js';
import { addressOf, isLoopback } from '../values/index.js';
import { type Draft, phase } from './draft.js';
import type { PlanIssue } from './types.js';

export const isOpen = (places: Listen['http'] = []): boolean =>
  places.some((place) => !isLoopback(addressOf(place)));

/** Warns of new nodes that serve only their own host, while others of their role serve the network through `listen`. */
function closedNewcomers({ topology: { id, hosts, api, dns }, nodes, facts }: Draft): PlanIssue[] {
  const listens = new Map(hosts.map(({ name, listen }) => [name, listen]));
  const protocols = api === 'exposed' ? [] : PROTOCOLS.filter((one) => one !== 'dns' || dns === undefined);
  const served = new Set(
    nodes.flatMap(({ host, role }) =>
      protocols.flatMap((one) => (isOpen(listens.get(host)?.[one]) ? `${role} ${one}` : [])),
    ),
  );
  const isDeployed = ({ host }: DesiredNode): boolean => {
    const found = facts[host];
    return found?.reachable !== true || found.workdir.state?.clusterId === id;
  };
  if (!nodes.some(isDeployed)) return [];
  return nodes
    .filter((one) => !isDeployed(one))
    .flatMap(({ node, host, role }): PlanIssue[] => {
      const closed = protocols.filter(
        (one) => served.has(`${role} ${one}`) && listens.get(host)?.[one] === undefined,
      );
      if (closed.length === 0) return [];
      return [
        {
          severity: 'warning',
          code: 'listen-loopback',
          host,
          node,
          message: msg`${node} will not serve ${closed} beyond loopback, although other nodes of its role do`,
          hint: offering(
            msg`If other machines are to use it, add listen to its host in the document.`,
            'hosts',
          ),
        },
      ];
    });
}

/** Reports hosts whose `listen` opens the API, or contradicts `api`. */
export const checkListen = phase((builder, draft) => {
  const {
    topology: { hosts, secure, api },
    membership,
  } = draft;
  for (const issue of closedNewcomers(draft)) builder.issue(issue);
  const namesOf = (test: (host: Host) => boolean): string[] =>
    hosts.flatMap((host) => (membership.placed.has(host.name) && test(host) ? host.name : []));
  const open = namesOf(({ listen }) => isOpen(listen?.http) || (!secure.acl && isOpen(listen?.https)));
  if (open.length > 0)
    builder.issue({
      severity: 'warning',
      code: 'listen-exposed',
      message: secure.acl
        ? msg`listen opens plain HTTP beyond loopback on ${nameList(open)}: tokens are sent unencrypted`
        : msg`listen opens the API beyond loopback on ${nameList(open)}: without ACLs, anyone who can reach it controls the cluster`,
    });
  const moved = api === 'loopback' ? [] : namesOf((host) => movedApi(host) !== undefined);
  if (moved.length > 0)
    builder.issue({
      severity: 'blocker',
      code: 'http-api-elsewhere',
      message: msg`api: ${api} needs port 8500, but listen.http has another port on ${nameList(moved)}`,
      hint: offering(
        msg`Remove listen.http there, or use api: loopback and list all addresses in listen.http.`,
        'api',
      ),
    });
});
