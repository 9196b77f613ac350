/**
 * A lenient view of a document: contains whatever is readable, so that the cross-checks also run on documents with other errors, and all
 * findings are reported in one pass.
 */
import { isImageReference } from '../values/index.js';
import type { Expanded } from './client-groups.js';
import { type Fields, fields, list, text } from './lenient.js';
import type { Path } from './report.js';
import { secureOf } from './secure-parts.js';
import { type DraftService, draftServices } from './services-draft.js';
import { SETTINGS } from './settings.js';
import { inheritedSsh } from './shared-ssh.js';
import type { Role, Secure } from './types.js';

export interface DraftNode {
  readonly path: Path;
  readonly datacenter: number;
  readonly name: string | undefined;
  readonly host: string | undefined;
  /** `unclear`: neither server nor client. */
  readonly role: Role | 'unclear';
  readonly bootstrap: boolean;
  readonly container: string | undefined;
  readonly services: readonly DraftService[];
  /** Set for a member of a client group, which has no entry of its own in the text. */
  readonly grouped?: true;
}

export interface DraftDatacenter {
  readonly path: Path;
  readonly name: string | undefined;
  readonly nodes: readonly DraftNode[];
}

export interface DraftHost {
  readonly path: Path;
  readonly name: string | undefined;
  readonly address: string | undefined;
  readonly advertise: string | undefined;
  readonly advertiseWan: string | undefined;
  readonly httpApi: string | undefined;
  readonly token: string | undefined;
  readonly unmanaged: Fields | undefined;
  readonly port: number;
  readonly jump: readonly (string | undefined)[];
  /** Where `jump` is written: at the host, or in the shared settings. */
  readonly jumpPath: Path;
}

export interface Draft {
  readonly image: string | undefined;
  readonly bootstrap: string;
  readonly api: string | undefined;
  readonly firewall: string | undefined;
  readonly data: string | undefined;
  /** Enabled parts of `secure`. */
  readonly secure: Secure;
  readonly certificateLifetime: string | undefined;
  readonly scriptChecks: boolean;
  readonly datacenters: readonly DraftDatacenter[];
  readonly hosts: readonly DraftHost[];
}

/** Returns the default container name of a node. */
export function defaultContainer(node: string): string {
  return `consul-${node}`;
}

// Drafts by the mapping that they were made from: an edit of a large document keeps the mappings of unchanged entries.
const knownNodes = new WeakMap<Fields, DraftNode>();
const knownHosts = new WeakMap<Fields, { readonly shared: unknown; readonly host: DraftHost }>();

function draftNode(f: Fields, datacenter: number, index: number): DraftNode {
  const known = knownNodes.get(f);
  if (known?.datacenter === datacenter && known.path.at(-1) === index) return known;
  const path: Path = ['datacenters', datacenter, 'nodes', index];
  const name = text(f['name']);
  const role = f['role'] ?? 'server';
  const node: DraftNode = {
    path,
    datacenter,
    name,
    host: text(f['host']),
    role: role === 'server' || role === 'client' ? role : 'unclear',
    bootstrap: f['bootstrap'] === true,
    container: text(f['container']) ?? (name === undefined ? undefined : defaultContainer(name)),
    services: draftServices(f['services'], [...path, 'services']),
  };
  knownNodes.set(f, node);
  return node;
}

/** @param shared the top-level `ssh` */
function draftHost(f: Fields, index: number, shared: unknown): DraftHost {
  const known = knownHosts.get(f);
  if (known?.host.path.at(-1) === index && known.shared === shared) return known.host;
  const ssh = inheritedSsh(fields(shared), f);
  const port = ssh['port'];
  const host: DraftHost = {
    path: ['hosts', index],
    name: text(f['name']),
    address: text(f['address']),
    advertise: text(f['advertise']),
    advertiseWan: text(f['advertiseWan']),
    httpApi: text(f['httpApi']),
    token: text(f['token']),
    unmanaged: f['unmanaged'] === undefined ? undefined : fields(f['unmanaged']),
    port: typeof port === 'number' ? port : 22,
    jump: list(ssh['jump']).map(text),
    jumpPath: fields(f['ssh'])['jump'] === undefined ? ['ssh', 'jump'] : ['hosts', index, 'ssh', 'jump'],
  };
  knownHosts.set(f, { shared, host });
  return host;
}

/** Returns the image if it is a valid reference; others have no version or publisher to check. */
const imageOf = (written: string | undefined): string | undefined =>
  written !== undefined && isImageReference(written) ? written : undefined;

/** Returns the readable parts of any value; `origin` recognizes the members of client groups. */
export function draftOf(value: unknown, origin?: Expanded['origin']): Draft {
  const top = fields(value);
  return {
    image: imageOf(text(top['image'])),
    bootstrap: text(top['bootstrap']) ?? SETTINGS.bootstrap.default,
    api: text(top['api']),
    firewall: text(top['firewall']),
    data: text(top['data']),
    secure: secureOf(top),
    certificateLifetime: text(top['certificateLifetime']),
    scriptChecks: top['scriptChecks'] === true,
    datacenters: list(top['datacenters']).map((item, d) => {
      const f = fields(item);
      const path: Path = ['datacenters', d];
      const nodes = list(f['nodes']).map((n, i): DraftNode => {
        const node = draftNode(fields(n), d, i);
        return origin?.(node.path) === undefined ? node : { ...node, grouped: true };
      });
      return { path, name: text(f['name']), nodes };
    }),
    hosts: list(top['hosts']).map((item, h) => draftHost(fields(item), h, top['ssh'])),
  };
}

const knownDrafts = new WeakMap<Fields, Draft>();

/** Returns the draft of an expanded document, once for each: an edit of a large document begins with the values that are displayed. */
export function expandedDraft({ value, origin }: Expanded): Draft {
  const top = fields(value);
  const draft = knownDrafts.get(top) ?? draftOf(top, origin);
  knownDrafts.set(top, draft);
  return draft;
}
