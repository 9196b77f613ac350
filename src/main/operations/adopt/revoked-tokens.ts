/** Keeps an undo from reviving a revoked token: a server that becomes the leader creates the management token of its configuration. */
import { cleanField } from '../../../shared/clean.js';
import type { OldAgent } from '../../../shared/plan/adopted/types.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { msg } from '../../../shared/text/index.js';
import { fields } from '../../../shared/topology/lenient.js';
import { isRevoked, type RevokedTokens, unionOf, withReplacedManagement } from '../../engine/acl/revoked.js';
import type { ClusterSecrets } from '../../engine/secrets/index.js';
import type { AgentConfiguration } from '../../probes/agent/agent-config.js';

const KEYS = ['acl.tokens.initial_management', 'acl.tokens.master', 'acl_master_token'];

/** The host of a server that goes back to its old agent. */
export interface OldServer {
  readonly host: string;
  readonly agent: Pick<OldAgent, 'node' | 'origin'>;
  /** The old agent's files that could be read. */
  readonly files: AgentConfiguration['files'];
  /** The old agent may read other files too. */
  readonly incomplete: boolean;
  /** The list on this host. */
  readonly revoked: RevokedTokens;
}

function issuesOf({ host, agent, files, incomplete }: OldServer, revoked: RevokedTokens): PlanIssue[] {
  const { node, origin } = agent;
  const place = { code: 'adoption-token', host, node } as const;
  const found = files.flatMap(({ name, config }) =>
    KEYS.flatMap((key): PlanIssue[] => {
      const secret = key.split('.').reduce<unknown>((inner, part) => fields(inner)[part], config);
      if (typeof secret !== 'string' || !isRevoked(revoked, secret)) return [];
      const path = cleanField(name, 200);
      const file = origin.form === 'container' ? msg`${path} in the container ${origin.name}` : path;
      return [
        {
          ...place,
          severity: 'blocker',
          message: msg`${file} has a revoked management token in ${key}. The old agent of ${node} would create that token again`,
          hint: msg`Remove ${key} from it, and try again. The cluster keeps its current management token.`,
        },
      ];
    }),
  );
  if (found.length > 0 || !incomplete || revoked.size === 0) return found;
  return [
    {
      ...place,
      severity: 'confirm',
      message: msg`The old configuration of ${node} cannot be read completely. If it has a revoked management token, the old agent creates that token again`,
      hint: msg`First remove these keys from its files: ${KEYS}.`,
    },
  ];
}

export function revokedTokenIssues(
  servers: readonly OldServer[],
  secrets: ClusterSecrets | undefined | null,
): PlanIssue[] {
  const listed = unionOf(servers.map(({ revoked }) => revoked));
  const revoked = secrets == null ? listed : withReplacedManagement(listed, secrets);
  return servers.flatMap((server) => issuesOf(server, revoked));
}
