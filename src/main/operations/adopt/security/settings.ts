/** Combines the security settings of all agents into the document's `secure` and `keptSecurity`. */
import type { SecretValues } from '../../../../shared/desired/index.js';
import type { PlanIssue } from '../../../../shared/plan/types.js';
import { msg } from '../../../../shared/text/index.js';
import { refusalOf } from '../../../../shared/topology/agent-config/refusals.js';
import { isSecret } from '../../../../shared/topology/agent-config/secrets.js';
import { type Entry, entriesOf } from '../../../../shared/topology/agent-config/values.js';
import {
  invalidSettings,
  type KeptSecurity,
  type KeptSettings,
} from '../../../../shared/topology/kept-security.js';
import { SECURE_PARTS, type Secure } from '../../../../shared/topology/secure-parts.js';
import { show } from '../../../../shared/topology/text.js';
import type { Role } from '../../../../shared/topology/types.js';
import { inheritAcls } from './acl.js';
import { inheritGossip } from './gossip.js';
import { cannotKeep, dotted, type Source } from './source.js';
import { inheritTls } from './tls.js';

/** The settings of servers that a first client needs too. Their tokens may allow more than a client should. */
const CLUSTER_WIDE: readonly string[] = [
  'encryptVerifyIncoming',
  'encryptVerifyOutgoing',
  'verifyOutgoing',
  'verifyServerHostname',
  'autoEncrypt',
  'defaultPolicy',
  'downPolicy',
  'keyListPolicy',
] satisfies (keyof KeptSettings)[];

const only = (settings: KeptSettings, test: (key: keyof KeptSettings) => boolean): KeptSettings =>
  Object.fromEntries(Object.entries(settings).filter(([key]) => test(key as keyof KeptSettings)));

const filled = <T extends object>(mappings: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(mappings).filter(([, value]) => Object.keys(value).length > 0));

/** Lists what all agents of a role share under that role, so that new nodes get it too. */
function grouped(agents: readonly Source[], keptOf: (agent: Source) => KeptSettings): KeptSecurity {
  const sharedBy = (role: Role): KeptSettings | undefined => {
    const [first, ...others] = agents.filter((agent) => agent.role === role).map(keptOf);
    return first && only(first, (key) => others.every((other) => String(other[key]) === String(first[key])));
  };
  const servers = sharedBy('server') ?? {};
  const roles = {
    servers,
    clients: sharedBy('client') ?? only(servers, (key) => CLUSTER_WIDE.includes(key)),
  };
  const own = (agent: Source): KeptSettings =>
    only(keptOf(agent), (key) => !(key in roles[`${agent.role}s`]));
  const nodes = filled(Object.fromEntries(agents.map((agent) => [agent.node, own(agent)])));
  return { ...filled(roles), ...filled({ nodes }) };
}

const SECURITY_KEY = /^(encrypt|acl|tls|verify_|ca_|auto_encrypt|auto_config)/;

/** Names the security settings that neither `keptSecurity` nor `config` holds. */
function lostSettings(agent: Source, { acl }: Secure): readonly PlanIssue[] {
  const { config, node, host } = agent;
  if (config.flag('auto_config.enabled') || config.flag('auto_config.authorization.enabled'))
    return [cannotKeep(agent, msg`Raftyard does not support auto_config`)];
  const isLost = (entry: Entry): boolean => {
    const key = dotted(entry.path);
    if (typeof entry.value === 'object' || config.wasAsked(key) || (!acl && key.startsWith('acl')))
      return false;
    if (key === 'primary_datacenter') return entry.value !== (config.text('datacenter') ?? 'dc1');
    return SECURITY_KEY.test(key)
      ? refusalOf(entry) !== undefined
      : key.startsWith('connect.') && isSecret(entry);
  };
  const keys = new Set([...entriesOf(config.whole)].filter(isLost).map(({ path }) => show(dotted(path))));
  const message = msg`${node} loses these security settings: ${[...keys]}`;
  return keys.size === 0 ? [] : [{ severity: 'confirm', code: 'adoption-security', host, message }];
}

interface Security {
  readonly secure: Secure;
  readonly keptSecurity: KeptSecurity;
  readonly secrets: SecretValues;
  readonly issues: readonly PlanIssue[];
}

/** @param caKey PEM @throws RaftyardError usage for the wrong key, and errors of reading the agents' files */
export async function securityOf(
  agents: readonly Source[],
  primary: string,
  caKey?: string,
): Promise<Security> {
  const [gossip, tls, acl] = await Promise.all([
    inheritGossip(agents),
    inheritTls(agents, caKey),
    inheritAcls(agents, primary),
  ]);
  const parts = { gossip, tls, acl };
  const secure = { gossip: gossip.kept.size > 0, tls: tls.kept.size > 0, acl: acl.kept.size > 0 };
  const keptOf = ({ node }: Source): KeptSettings => ({
    ...gossip.kept.get(node),
    ...tls.kept.get(node),
    ...acl.kept.get(node),
  });
  const issuesOf = (agent: Source): readonly PlanIssue[] => [
    ...SECURE_PARTS.filter((part) => secure[part] && !parts[part].kept.has(agent.node)).map((part) =>
      cannotKeep(agent, msg`secure.${part} applies to all agents, and only others have it turned on`),
    ),
    ...invalidSettings(keptOf(agent)).map((key) =>
      cannotKeep(agent, msg`the document cannot hold its ${key}`),
    ),
    ...lostSettings(agent, secure),
  ];
  const valid = (agent: Source): KeptSettings =>
    invalidSettings(keptOf(agent)).length > 0 ? {} : keptOf(agent);
  return {
    secure,
    keptSecurity: { ...(secure.acl && { anonymousAccess: true }), ...grouped(agents, valid) },
    secrets: { ...gossip.secrets, ...tls.secrets, ...acl.secrets },
    issues: [...gossip.issues, ...tls.issues, ...acl.issues, ...agents.flatMap(issuesOf)],
  };
}
