/** Reads the keys, certificates, tokens and security settings of a cluster that is being adopted. Changes nothing. */
import { posix } from 'node:path';
import { MANAGEMENT_TOKEN, primaryDatacenter, type SecretValues } from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { type Message, msg } from '../../../shared/text/index.js';
import type { DocumentPath, DocumentValue } from '../../../shared/topology/index.js';
import { secureSetting } from '../../../shared/topology/secure-parts.js';
import { show } from '../../../shared/topology/text.js';
import type { Host, Node, Topology } from '../../../shared/topology/types.js';
import { type ConsulApi, consulApi } from '../../consul/client.js';
import { runInContainer } from '../../consul/exec-http.js';
import { ANONYMOUS } from '../../engine/acl/inventory.js';
import type { HostConnection } from '../../host/types.js';
import type { RunningAgent } from '../../probes/agent/discovery.js';
import { readPemText } from '../../store/input-file.js';
import { translatedKeys } from './security/older-keys.js';
import { securityOf } from './security/settings.js';
import { Configuration, type Source } from './security/source.js';

interface OldAgent {
  readonly node: Pick<Node, 'name' | 'role'>;
  readonly host: Host;
  readonly connection: HostConnection;
  /** With the user's token. */
  readonly api: ConsulApi;
  readonly agent: RunningAgent;
}

interface Adopted {
  /** The imported document. */
  readonly topology: Topology;
  readonly agents: readonly OldAgent[];
  readonly token: string | null;
  /** Path of the CA's key on this computer. */
  readonly caKey: string | undefined;
}

interface InheritedSecurity {
  readonly edits: readonly { readonly path: DocumentPath; readonly value: DocumentValue }[];
  readonly issues: readonly PlanIssue[];
  /** For `ClusterSecrets.inherit`. */
  readonly secrets: SecretValues;
}

const END = '#read';
const READ = `for file in "$1" "$1"/* "$1"/*/*; do [ ! -f "$file" ] || { cat "$file" && echo; } || exit; done; printf '${END}'`;

function sourceOf({ node, host, connection, agent }: OldAgent, management: string | null): Source {
  return {
    node: node.name,
    host: host.name,
    role: node.role,
    version: agent.version,
    config: new Configuration(
      agent.config,
      translatedKeys(
        agent.files.map(({ config }) => config),
        agent.version,
      ),
    ),
    dataDir: agent.dataDir,
    async read(relative) {
      const path = posix.resolve('/', agent.cwd, relative);
      const { stdout } = await (agent.container === undefined
        ? connection.script(READ, [path], { root: true })
        : runInContainer(connection, agent.container.id, ['sh', '-c', READ, 'sh', path]));
      if (stdout.endsWith(END)) return stdout.slice(0, -END.length);
      throw new RaftyardError('command-failed', msg`cannot read ${show(path)}`, { host: host.name });
    },
    async defaultToken() {
      // An empty token keeps the connection from adding the user's.
      const self = await consulApi(connection, { token: () => '' }).aclSelf();
      // The management token becomes a default token only if the agent's files say so.
      if (self?.secret === management) return undefined;
      return self?.accessor === ANONYMOUS ? null : self?.secret;
    },
  };
}

/** Returns why Raftyard cannot manage the cluster with the user's token; undefined if it can. */
async function tokenProblem({ agents, token }: Adopted): Promise<Message | undefined> {
  if (token === null) return msg`this cluster uses ACLs, and no token was given`;
  const self = await agents.find(({ node }) => node.role === 'server')?.api.aclSelf();
  if (self == null) return msg`Consul does not accept the token`;
  if (self.limited) return msg`the token expires, or is valid in one datacenter only`;
  return self.policies.includes('global-management')
    ? undefined
    : msg`the token does not have the policy global-management`;
}

async function tokenIssue(adopted: Adopted): Promise<PlanIssue> {
  const problem = await tokenProblem(adopted);
  return problem === undefined
    ? {
        severity: 'note',
        code: 'adoption-token',
        message: msg`The management token is copied to your secret store. Each agent gets a new token, with which it registers its node and the services in its files. Existing tokens, policies and anonymous access do not change`,
      }
    : {
        severity: 'blocker',
        code: 'adoption-token',
        message: problem,
        hint: msg`Provide a management token. To create one: consul acl token create -policy-name global-management`,
      };
}

/** @throws RaftyardError usage for the wrong CA key, and errors of the connections */
export async function inheritSecurity(adopted: Adopted): Promise<InheritedSecurity> {
  const { topology, agents, token, caKey } = adopted;
  const { secure, keptSecurity, secrets, issues } = await securityOf(
    agents.map((agent) => sourceOf(agent, token)),
    primaryDatacenter(topology),
    caKey === undefined ? undefined : await readPemText(caKey),
  );
  const edits = Object.entries({ secure: secureSetting.write(secure) ?? {}, keptSecurity })
    .filter(([, value]) => Object.keys(value).length > 0)
    .map(([key, value]) => ({ path: [key], value: value as DocumentValue }));
  return {
    edits,
    issues: secure.acl ? [...issues, await tokenIssue(adopted)] : issues,
    secrets: secure.acl && token !== null ? { ...secrets, [MANAGEMENT_TOKEN]: token } : secrets,
  };
}
