/** Settings that an agent should report and does not, as can happen with a Consul version that Raftyard was not tested with. */
import { type Message, msg } from '../text/index.js';

/** `primary`: the datacenter that manages ACLs. `raft`: a server's position in the Raft log. */
export type ReportedPart = 'gossip' | 'tls' | 'acl' | 'primary' | 'raft';

/** Paths of the fields in `/v1/agent/self` that are missing or have another type, by the part that is unknown as a result. */
export type Unreported = { readonly [Part in ReportedPart]?: readonly string[] };

interface Reporter {
  readonly nodeName: string;
  readonly version: string;
  readonly unreported?: Unreported;
}

/** Names the fields of these parts that an agent does not report; undefined if it reports them all. */
export function notReported(agent: Reporter, parts: readonly ReportedPart[]): Message | undefined {
  const fields = parts.flatMap((part) => agent.unreported?.[part] ?? []);
  return fields.length === 0
    ? undefined
    : msg`Consul ${agent.version} on ${agent.nodeName} does not report ${fields}`;
}

export const UNREPORTED_HINT = msg`Update Raftyard to a release that supports this Consul version. Operations that do not need these fields still work.`;
