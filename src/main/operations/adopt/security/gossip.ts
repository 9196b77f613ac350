/** Reads the gossip keyring of a cluster that is being adopted. */
import { z } from 'zod';
import { GOSSIP_KEY } from '../../../../shared/desired/index.js';
import { SECONDARY_KEY_PREFIX } from '../../../../shared/desired/kept-security.js';
import type { PlanIssue } from '../../../../shared/plan/types.js';
import { msg, suggest } from '../../../../shared/text/index.js';
import type { KeptSettings } from '../../../../shared/topology/kept-security.js';
import { cannotKeep, dataFile, type Inherited, NOT_USED, type Source } from './source.js';

/** The primary key comes first. */
const keyring = z.array(z.base64().min(1)).min(1);

/** Returns the agent's keyrings, unchecked. A keyring file overrides `encrypt`, which is outdated after a rotation. */
async function keyringsOf(agent: Source): Promise<readonly unknown[]> {
  const configured = agent.config.text('encrypt');
  const pools = agent.role === 'server' ? ['local', 'remote'] : ['local'];
  const files = await Promise.all(pools.map((pool) => dataFile(agent, `serf/${pool}.keyring`)));
  const found = files.filter((file) => file !== undefined);
  // The new agent would use a file that this one ignores, so both must agree.
  const usesFiles = agent.config.flag('disable_keyring_file') !== true && found.length > 0;
  return usesFiles || configured === undefined ? found : [[configured], ...found];
}

const SEVERAL_KEYS: PlanIssue = {
  severity: 'blocker',
  code: 'adoption-keyring',
  message: msg`the agents’ keyrings have different primary gossip keys`,
  hint: msg`Finish the rotation with consul keyring -use, then adopt again.`,
};

const TAKEN_OVER: PlanIssue = {
  severity: 'confirm',
  code: 'adoption-keyring',
  message: msg`The cluster’s gossip keyring is copied to your secret store`,
  hint: msg`From now on, rotate the key with Raftyard${suggest('rotate')}, not with consul keyring.`,
};

export async function inheritGossip(agents: readonly Source[]): Promise<Inherited> {
  const kept = new Map<string, KeptSettings>();
  const issues: PlanIssue[] = [];
  const keyrings: string[][] = [];
  const all = await Promise.all(agents.map(keyringsOf));
  for (const [index, agent] of agents.entries()) {
    const { config, node } = agent;
    const settings: KeptSettings = {
      ...(config.flag('encrypt_verify_incoming') === false && { encryptVerifyIncoming: false }),
      ...(config.flag('encrypt_verify_outgoing') === false && { encryptVerifyOutgoing: false }),
    };
    const { data } = z.array(keyring).safeParse(all[index]);
    if (data?.length === 0) continue;
    kept.set(node, settings);
    if (data === undefined) issues.push(cannotKeep(agent, msg`its gossip keyring is damaged`));
    else keyrings.push(...data);
  }
  const [primary, other] = new Set(keyrings.map(([first]) => first));
  if (primary === undefined) return { ...NOT_USED, kept, issues };
  const secondary = [...new Set(keyrings.flat())].filter((key) => key !== primary).sort();
  return {
    kept,
    secrets: {
      [GOSSIP_KEY]: primary,
      ...Object.fromEntries(secondary.map((key, index) => [`${SECONDARY_KEY_PREFIX}${index + 1}`, key])),
    },
    issues: [...issues, other === undefined ? TAKEN_OVER : SEVERAL_KEYS],
  };
}
