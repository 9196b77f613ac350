/**
 * Reads the ACL settings and the agents' tokens of a cluster that is being adopted.
 * Source: https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/acl
 */
import { z } from 'zod';
import { KEPT_TOKENS, type KeptTokenKind, keptToken } from '../../../../shared/desired/kept-security.js';
import type { PlanIssue } from '../../../../shared/plan/types.js';
import { msg } from '../../../../shared/text/index.js';
import type { KeptSettings } from '../../../../shared/topology/kept-security.js';
import { cannotKeep, dataFile, type Inherited, type Source } from './source.js';

/** Raftyard creates its own tokens for these purposes. The initial management token is in the Raft data already. */
const REPLACED = [
  ...['agent', 'replication', 'config_file_service_registration', 'initial_management', 'master'].map(
    (kind) => `acl.tokens.${kind}`,
  ),
  ...['agent', 'replication', 'master'].map((kind) => `acl_${kind}_token`),
  'acl.enable_token_replication',
  'enable_acl_replication',
];

const persistedTokens = z.record(z.string(), z.string()).default({});

/** Tokens are inserted into a JSON file as they are. */
const WRITABLE = /^[ !#-[\]-~]+$/;

type Tokens = Readonly<Record<KeptTokenKind, string | undefined>>;

/** Returns the tokens in effect: those set through the API override the configuration. Undefined if their file is damaged. */
async function tokensOf(agent: Source): Promise<Tokens | undefined> {
  const { config } = agent;
  const { data: saved } = persistedTokens.safeParse(
    config.flag('acl.enable_token_persistence') ? await dataFile(agent, 'acl-tokens.json') : undefined,
  );
  config.get(...REPLACED);
  const configured = config.text('acl.tokens.default', 'acl_token');
  const dns = config.text('acl.tokens.dns');
  const recovery = config.text(
    'acl.tokens.agent_recovery',
    'acl.tokens.agent_master',
    'acl_agent_master_token',
  );
  if (saved === undefined) return undefined;
  const used = await agent.defaultToken();
  return {
    default: used === null ? undefined : (used ?? (saved['default'] || configured)),
    dns: saved['dns'] || dns,
    agent_recovery: saved['agent_recovery'] || saved['agent_master'] || recovery,
  };
}

function settingsOf({ config }: Source): KeptSettings {
  const down = config.text('acl.down_policy', 'acl_down_policy');
  return {
    ...(config.text('acl.default_policy', 'acl_default_policy') !== 'deny' && { defaultPolicy: 'allow' }),
    ...((down === 'allow' || down === 'deny' || down === 'async-cache') && { downPolicy: down }),
    ...(config.flag('acl.enable_key_list_policy', 'acl_enable_key_list_policy') && { keyListPolicy: true }),
  };
}

const usesAcls = ({ config }: Source): boolean =>
  config.flag('acl.enabled') ?? config.text('acl_datacenter') !== undefined;

/** @param primary the document's primary datacenter */
export async function inheritAcls(all: readonly Source[], primary: string): Promise<Inherited> {
  const agents = all.filter(usesAcls);
  const kept = new Map<string, KeptSettings>();
  const secrets: Record<string, string> = {};
  const issues: PlanIssue[] = [];
  /** The first node with each token, by kind and value. */
  const owners = new Map<string, string>();
  const found = await Promise.all(agents.map(tokensOf));
  for (const [index, agent] of agents.entries()) {
    const { node, host, role, config } = agent;
    const tokens = found[index];
    if (tokens === undefined) issues.push(cannotKeep(agent, msg`acl-tokens.json is damaged`));
    const settings = { ...settingsOf(agent) };
    for (const [kind, setting] of KEPT_TOKENS) {
      const token = tokens?.[kind];
      if (token === undefined || token === 'anonymous') continue;
      if (!WRITABLE.test(token))
        issues.push(cannotKeep(agent, msg`acl.tokens.${kind} contains unsupported characters`));
      const owner = owners.get(`${kind} ${token}`) ?? node;
      owners.set(`${kind} ${token}`, owner);
      settings[setting] = owner;
      secrets[keptToken(kind, owner)] = token;
    }
    kept.set(node, settings);
    const its = (config.text('primary_datacenter', 'acl_datacenter', 'datacenter') ?? 'dc1').toLowerCase();
    if (role === 'server' && its !== primary)
      issues.push({
        severity: 'blocker',
        code: 'adoption-security',
        host,
        message: msg`the primary datacenter of ${node} is ${its}, but the document’s first datacenter is ${primary}`,
        hint: msg`Import the primary datacenter too, and list it first.`,
      });
  }
  if (agents.some(({ config }) => config.flag('acl.enable_token_persistence')))
    issues.push({
      severity: 'warning',
      code: 'adoption-token',
      message: msg`The agents keep their default tokens, but a token that you set later with consul acl set-agent-token lasts only until a restart`,
    });
  return { kept, secrets, issues };
}
