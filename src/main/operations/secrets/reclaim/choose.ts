/** Decides which of the hosts' secrets a store needs, so that plans accept it again. Pure. */

import {
  CA_CERTIFICATE,
  CA_KEY,
  GOSSIP_KEY,
  GOSSIP_KEY_NEXT,
  type SecretValues,
  secretDirectory,
  tlsPaths,
} from '../../../../shared/desired/index.js';
import { keptTokensOf } from '../../../../shared/desired/kept-security.js';
import { CA_CERTIFICATE_NEXT } from '../../../../shared/desired/next-ca.js';
import { FORMER_CA } from '../../../../shared/desired/tls.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { groupBy } from '../../../../shared/group-by.js';
import { type Message, msg, nameList, suggest } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { keptSettingsOf } from '../../../../shared/topology/kept-security.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { isRevoked, unionOf } from '../../../engine/acl/revoked.js';
import { certificatesFor, trustedCas } from '../../../engine/secrets/certificates.js';
import { GOSSIP_GENERATION } from '../../../engine/secrets/history.js';
import { withoutNextCa } from '../../../engine/secrets/next-ca.js';
import { keyIn, readSupplied, signerIn, suppliedValues } from '../../../engine/secrets/supplied.js';
import { certificatesIn, isTrusted } from '../../../probes/certificates/pem.js';
import type { Changes } from '../../../store/secrets/types.js';
import type { HostSecrets } from './read.js';

export interface Stored {
  readonly values: SecretValues;
  readonly formerCaKeys: readonly string[];
}

export interface Choice {
  readonly changes: Changes;
  /** Certificates and tokens that are needed, and that a host has in an unusable form. */
  readonly unusable: readonly { readonly message: Message; readonly hint: Message }[];
}

/** Returns the hosts by the value that they have. */
const byValue = (hosts: readonly HostSecrets[], kind: 'gossipKey' | 'ca') =>
  groupBy(
    hosts.filter((one) => one[kind] !== undefined),
    (one) => one[kind] ?? '',
  );

const groupsOf = (groups: ReadonlyMap<string, readonly HostSecrets[]>): Message[] =>
  [...groups.values()].map((hosts) => msg`(${nameList(hosts.map(({ host }) => host))})`);

/** Takes the keys in the configurations, which plans compare. Two are those of an unfinished rotation, which the next apply completes. */
function gossipChanges({ workdir }: Topology, hosts: readonly HostSecrets[], values: SecretValues): Changes {
  const groups = byValue(hosts, 'gossipKey');
  const keys = [...groups.keys()];
  if (keys.every((key) => key === values[GOSSIP_KEY] || key === values[GOSSIP_KEY_NEXT])) return {};
  if (keys.length > 2)
    throw new RaftyardError('conflict', msg`the hosts have more than two gossip keys: ${groupsOf(groups)}`, {
      hint: msg`Copy the value of encrypt in ${secretDirectory(workdir)}/secret.json from a working server to the other hosts, and try again.`,
    });
  const users = (key: string): number => hosts.filter(({ primaryKey }) => primaryKey === key).length;
  const isStored = (key: string): number => Number(key === values[GOSSIP_KEY]);
  // A rotation makes its key primary before it writes any configuration.
  const [current = '', next = null] = keys.toSorted(
    (a, b) => users(a) - users(b) || isStored(b) - isStored(a),
  );
  return {
    [GOSSIP_KEY]: current,
    [GOSSIP_KEY_NEXT]: next,
    // Earlier recovery kits count as outdated.
    [GOSSIP_GENERATION]: String(Number(values[GOSSIP_GENERATION] ?? 0) + 1),
  };
}

/**
 * Returns the CA file that suits all hosts, then the one that it replaces on some; empty if there is none. An unfinished replacement leaves
 * two: the old CA and both, or both and the new one. The later of them is taken.
 */
function inCommon(files: readonly string[]): readonly string[] {
  if (files.length < 2) return files;
  const [one = '', both = '', more] = files.toSorted((a, b) => a.length - b.length);
  if (more !== undefined || certificatesIn(one).length === 0) return [];
  if (both.startsWith(one)) return [both, one];
  return both.endsWith(one) ? [one, both] : [];
}

/** Takes the CA's certificate. No host has its key, so a stored one stays only if it fits. */
function caChanges({ workdir }: Topology, hosts: readonly HostSecrets[], stored: Stored): Changes {
  const { values, formerCaKeys } = stored;
  const groups = byValue(hosts, 'ca');
  const known = [values[CA_CERTIFICATE], values[FORMER_CA], values[CA_CERTIFICATE_NEXT], trustedCas(values)];
  if ([...groups.keys()].every((one) => known.includes(one))) return {};
  const [ca = '', former = null] = inCommon([...groups.keys()]);
  const path = tlsPaths(secretDirectory(workdir)).ca;
  if (certificatesIn(ca).length === 0)
    throw new RaftyardError('conflict', msg`the hosts have no valid CA in common: ${groupsOf(groups)}`, {
      hint: msg`Give every host the same ${path}, with each CA that has signed an agent’s certificate, and try again.`,
    });
  const key = [values[CA_KEY] ?? '', ...formerCaKeys].find((one) => signerIn(ca, keyIn(one)) !== undefined);
  return { ...withoutNextCa(values), [CA_CERTIFICATE]: ca, [CA_KEY]: key ?? null, [FORMER_CA]: former };
}

/** Takes the agents' certificates, which cannot be issued again without the CA's key. A stored one that lasts longer stays. */
function certificateChoice(topology: Topology, hosts: readonly HostSecrets[], values: Changes): Choice {
  const ca = values[CA_CERTIFICATE] ?? '';
  const changes: Record<string, string> = {};
  const unusable: Choice['unusable'][number][] = [];
  const endOf = (pem: string): number => {
    const chain = certificatesIn(pem);
    return isTrusted(chain, certificatesIn(ca)) ? Date.parse(chain[0]?.validTo ?? '') : 0;
  };
  for (const spec of values[CA_KEY] == null ? certificatesFor(topology) : []) {
    const { certificate, key } = hosts.find(({ node }) => node === spec.node) ?? {};
    if (certificate === undefined || key === undefined) continue;
    const storedEnd = endOf(values[spec.supplied] ?? '');
    if (storedEnd > 0 && storedEnd >= endOf(certificate)) continue;
    try {
      readSupplied(`${certificate}\n${key}`, ca);
      // Byte for byte, so that a plan finds the files unchanged.
      Object.assign(changes, suppliedValues(spec, { certificate, key }));
    } catch (error) {
      unusable.push({
        message: msg`The certificate of ${spec.node} cannot be used: ${toEnvelope(error).message}`,
        hint: msg`Import a valid one${suggest('supply-certificate', spec.node)}, or remove the node from the document.`,
      });
    }
  }
  return { changes, unusable };
}

/** Takes the tokens from before an adoption, which a reset cannot replace. */
function keptTokenChoice(topology: Topology, hosts: readonly HostSecrets[], values: SecretValues): Choice {
  const found = allNodes(topology).flatMap(({ node }) =>
    keptTokensOf(topology.keptSecurity && keptSettingsOf(topology, node)).flatMap(([kind, name]) => {
      const token = hosts.find((one) => one.node === node.name)?.tokens[kind];
      return token === undefined || name in values ? [] : [[name, token] as const];
    }),
  );
  const list = unionOf(hosts.flatMap(({ revoked }) => revoked ?? []));
  const revoked = found.flatMap(([name, token]) => (isRevoked(list, token) ? name : []));
  const issue = {
    message: msg`These tokens on the hosts were revoked, so they are not taken: ${nameList(revoked)}`,
    hint: msg`Remove them from keptSecurity in the document.`,
  };
  return {
    changes: Object.fromEntries(found.filter(([name]) => !revoked.includes(name))),
    unusable: revoked.length > 0 ? [issue] : [],
  };
}

/** Returns the changes to the store. @throws RaftyardError conflict if the hosts contradict each other */
export function chooseSecrets(topology: Topology, hosts: readonly HostSecrets[], stored: Stored): Choice {
  const { values } = stored;
  const { gossip, tls, acl } = topology.secure;
  const ca = tls ? caChanges(topology, hosts, stored) : {};
  const certificates = certificateChoice(topology, hosts, { ...values, ...ca });
  const tokens = keptTokenChoice(topology, acl ? hosts : [], values);
  const all: Changes = {
    ...(gossip && gossipChanges(topology, hosts, values)),
    ...ca,
    ...certificates.changes,
    ...tokens.changes,
  };
  const changes = Object.entries(all).filter(([name, value]) => (values[name] ?? null) !== value);
  return { changes: Object.fromEntries(changes), unusable: [...certificates.unusable, ...tokens.unusable] };
}
