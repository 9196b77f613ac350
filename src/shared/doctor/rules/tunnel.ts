/** A tunnel that is stopped or silent explains why agents do not reach each other. */

import type { LiveProblem, LiveProblemCode } from '../../live/types.js';
import type { FindingCode } from '../codes.js';
import { type Cause, type CauseRule, type LiveCase, observed, ofNodes } from './case.js';

/** The host that is cut off sees every other one fail. */
const SEEN_ANYWHERE = new Set<LiveProblemCode>([
  'node-failed',
  'not-joined',
  'client-failing',
  'checks-unsynced',
  'wan-cut',
]);

/** What the other rules make of such a network. Their advice would lead away from the tunnel. */
const MISREADINGS = new Set<FindingCode>([
  'advertise-unreachable',
  'bind-address',
  'gossip-blocked',
  'rpc-blocked',
  'udp-blocked',
  'udp-filtered',
  'wan-blocked',
  'not-joining',
  'no-servers',
]);

const isOfTunnel = <T extends { readonly code: string }>(
  one: T,
): one is T & { readonly code: 'tunnel-down' | 'tunnel-silent' } =>
  one.code === 'tunnel-down' || one.code === 'tunnel-silent';

export const brokenTunnel: CauseRule<LiveCase> = (c) =>
  c.problems.filter(isOfTunnel).map((problem): Cause => {
    const { code, datacenter, node = '', host = '', message, hint } = problem;
    const ofNode = ofNodes(c, datacenter, [node]);
    return {
      code,
      datacenter,
      node,
      host,
      message,
      next: hint,
      shownBy: problem,
      evidence: [observed(host, c.at, message)],
      explains: (other: LiveProblem) => other === problem || SEEN_ANYWHERE.has(other.code) || ofNode(other),
    };
  });

export const withoutMisreadings = <C extends LiveCase>(c: C): C =>
  c.causes.some(isOfTunnel) ? { ...c, causes: c.causes.filter(({ code }) => !MISREADINGS.has(code)) } : c;
