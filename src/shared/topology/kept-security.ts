/** The document's `keptSecurity`: where an adopted cluster differs from one that Raftyard secured. */
import { z } from 'zod';
import { custom } from './setting-kinds.js';

const off = (description: string) => z.literal(false).optional().describe(description);
const on = (description: string) => z.literal(true).optional().describe(description);
const name = z.string().regex(/^[\w.*:-]{1,253}$/);
const names = (description: string) => z.array(name).max(64).optional().describe(description);
const tokenOf = (kind: string) =>
  z
    .string()
    .regex(/^[\w.-]{1,253}$/)
    .optional()
    .describe(`Use the ${kind} token that this node had when it was adopted.`);

const agent = z.strictObject({
  encryptVerifyIncoming: off('Accept unencrypted gossip.'),
  encryptVerifyOutgoing: off('Send unencrypted gossip.'),
  verifyIncoming: off('Accept RPC without a certificate.'),
  verifyOutgoing: off('Allow outgoing RPC without TLS.'),
  verifyServerHostname: off('Do not check the names of servers.'),
  verifyIncomingHttps: on('HTTPS requires a client certificate.'),
  verifyIncomingGrpc: on('gRPC requires a client certificate.'),
  grpcAutoCert: on('gRPC uses the auto-encrypt certificate.'),
  serverName: name.optional().describe("Consul's `server_name`."),
  autoEncrypt: off('Servers issue no certificates; clients have their own.'),
  certificate: off('A client without auto-encrypt has no certificate.'),
  dnsSan: names('More names in an auto-encrypt certificate.'),
  ipSan: names('More addresses in an auto-encrypt certificate.'),
  defaultPolicy: z.literal('allow').optional().describe('Allow what no ACL rule denies.'),
  downPolicy: z.enum(['allow', 'deny', 'async-cache']).optional().describe("Consul's `acl.down_policy`."),
  keyListPolicy: on('Listing keys needs the `list` permission.'),
  defaultTokenOf: tokenOf('default'),
  dnsTokenOf: tokenOf('DNS'),
  recoveryTokenOf: tokenOf('agent recovery'),
});

const schema = z.strictObject({
  anonymousAccess: on('Do not give the anonymous token the DNS policy.'),
  servers: agent.optional().describe('Settings of all servers, including new ones.'),
  clients: agent.optional().describe('Settings of all clients, including new ones.'),
  nodes: z.record(z.string(), agent).optional().describe('More such settings, by node name.'),
});

/** The kept settings of one agent. */
export type KeptSettings = Readonly<z.infer<typeof agent>>;
export type KeptSecurity = Readonly<z.infer<typeof schema>>;

export const keptSecuritySetting = custom({
  onChange: ['restart', 'none'],
  schema,
  read: (written): KeptSecurity | undefined => written,
  description: "Security settings that `adopt` found and keeps. Remove one to use Raftyard's.",
});

/** Returns the settings whose values a document cannot hold. */
export const invalidSettings = (settings: unknown): readonly string[] =>
  agent.safeParse(settings).error?.issues.map(({ path }) => String(path[0])) ?? [];

/** Returns the kept settings of a node: those of its role, and its own. */
export const keptSettingsOf = (
  { keptSecurity: kept }: { readonly keptSecurity?: KeptSecurity },
  node: { readonly name: string; readonly role: 'server' | 'client' },
): KeptSettings => ({ ...kept?.[`${node.role}s`], ...kept?.nodes?.[node.name] });
