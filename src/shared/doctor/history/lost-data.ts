/** Finds in their logs that all servers of a datacenter came back without data. This needs no record of Raftyard's. */

import { msg, namesOr, plural } from '../../text/index.js';
import type { Case, Cause } from '../rules/case.js';
import { absencesIn } from './absences.js';
import { type Past, pastsOf, quoteOf } from './events.js';

function lossIn(c: Case, past: Past): Cause | undefined {
  const { datacenter } = past;
  const election = past.of('first-election').at(-1);
  if (election === undefined) return undefined;
  // After a run of Raftyard, the hosts' snapshots say whether the data is still missing.
  const isDealtWith = [...past.of('restored'), ...past.runs].some(({ first }) => first > election.first);
  if (isDealtWith || c.causes.some((one) => one.code === 'data-lost' && one.datacenter === datacenter))
    return undefined;
  const members = c.datacenters.find(({ name }) => name === datacenter)?.nodes ?? [];
  const servers = members.flatMap(({ name, role, status }) =>
    role === 'server' && status !== 'left' ? name : [],
  );
  const emptied = absencesIn(past).filter(({ lostData, first }) => lostData && first < election.first);
  if (servers.length === 0 || !servers.every((name) => emptied.some(({ node }) => node === name)))
    return undefined;
  const names = namesOr(servers, msg`${servers.length} servers`);
  const unrestored = c.problems.find((one) => one.code === 'not-restored' && one.datacenter === datacenter);
  return {
    code: 'data-lost',
    datacenter,
    nodes: servers,
    message: plural(
      servers.length,
      msg`${datacenter} has lost its data: its only server, ${names}, started with an empty data directory`,
      msg`${datacenter} has lost its data: ${names} all started with empty data directories`,
    ),
    evidence: [quoteOf(election)],
    next: unrestored && msg`${unrestored.message}. ${unrestored.hint ?? ''}`,
  };
}

export const startedEmpty = (c: Case): (Cause | undefined)[] =>
  c.evidence.history === undefined ? [] : pastsOf(c, c.evidence.history).map((past) => lossIn(c, past));
