import { msg, nameList } from '../text/index.js';
import { type Listen, movedApi } from '../topology/listen.js';
import type { Host } from '../topology/types.js';
import { addressOf, isLoopback } from '../values/index.js';
import { phase } from './draft.js';

const isOpen = (places: Listen['http'] = []): boolean =>
  places.some((place) => !isLoopback(addressOf(place)));

/** Reports hosts whose `listen` opens the API, or contradicts `api`. */
export const checkListen = phase((builder, { topology: { hosts, secure, api }, membership }) => {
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
      hint: msg`Remove listen.http there, or use api: loopback and list all addresses in listen.http.`,
    });
});
