/** Templates for new documents. */

import { defined } from '../values/defined.js';
import { DEFAULT_IMAGE } from '../versions/index.js';
import { defaultApi } from './api.js';
import { type NewHost, newTopology } from './create.js';
import { freeName, type HostFields } from './edits.js';
import { NOT_SECURED } from './secure-parts.js';
import { serialiseTopology } from './serialise.js';

/** The number of servers of each template. assets/examples has other kinds of clusters. */
export const TEMPLATE_SERVERS = { empty: 0, one: 1, three: 3 } as const;
export type TemplateName = keyof typeof TEMPLATE_SERVERS;

export interface TemplateChoice {
  readonly name: string;
  /**
   * An address or a host for each node, in order. Further hosts become clients; a missing one is reported as a problem until it
   * is filled in.
   */
  readonly addresses: readonly (string | HostFields)[];
  /** SSH settings for all hosts. */
  readonly ssh?: Omit<HostFields, 'name' | 'address' | 'advertise' | 'advertiseWan'>;
  readonly image?: string;
  /** Whether to enable encryption, certificates and tokens from the first start; default true. */
  readonly secure?: boolean;
  /** Whether to set up service discovery; default false. */
  readonly discovery?: boolean;
}

/**
 * Returns the text of a new document. With `empty`, the hosts get no nodes. A template does not expose the API to the network or disable the
 * firewall: these must be deliberate choices.
 */
export function fromTemplate(template: TemplateName, choice: TemplateChoice): string {
  const servers = TEMPLATE_SERVERS[template];
  const secure = choice.secure !== false;
  const made = newTopology({
    name: choice.name,
    image: choice.image ?? DEFAULT_IMAGE,
    bootstrap: 'robust',
    api: defaultApi({ acl: secure }, 'robust'),
    ...(!secure && { secure: NOT_SECURED }),
    discovery: choice.discovery === true,
    disableUpdateCheck: true,
    servers,
    hosts: newHosts(choice.addresses, servers),
  });
  return serialiseTopology(
    {
      ...made,
      ...(template === 'empty' && { datacenters: [{ name: 'dc1', nodes: [] }] }),
    },
    { ssh: choice.ssh ?? {} },
  );
}

/** Returns the given hosts, followed by hosts without an address up to the given number. */
function newHosts(given: TemplateChoice['addresses'], least: number): NewHost[] {
  const names = new Set(given.map((host) => (typeof host === 'string' ? undefined : host.name)));
  return Array.from({ length: Math.max(least, given.length) }, (_, i): NewHost => {
    const host = given[i] ?? '';
    if (typeof host === 'string') {
      const name = freeName('docker', names, 2);
      names.add(name);
      return { name, address: host.trim() };
    }
    const { user, port, identity, password, sudoPassword } = host;
    return { ...host, ssh: defined({ user, port, identity, password, sudoPassword }) };
  });
}
