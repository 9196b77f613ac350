/** Files with secrets, as templates: a placeholder stands for each secret until the file is written on its host. */
import { RaftyardError } from '../errors.js';
import { msg } from '../text/message.js';
import { isSecured, type SecurePart } from '../topology/secure-parts.js';
import type { Topology } from '../topology/types.js';
import { type AclAgent, aclSettings, primaryDatacenter } from './acl.js';
import { secretDirectory, secretPlaceholder, secretRoot } from './paths.js';
import { CA_CERTIFICATE, certificateOf, type TlsAgent, tlsPaths, tlsSettings } from './tls.js';
import type { SecretFile, SecretPart, Settings, Stage } from './types.js';

export * from './paths.js';

/** Names of a cluster's secrets in the secret store. */
export const GOSSIP_KEY = 'gossip-key';
/** The new key during a rotation. */
export const GOSSIP_KEY_NEXT = 'gossip-key-next';

/** Secrets by name. They are never part of a plan, a document or a journal. */
export type SecretValues = Readonly<Record<string, string>>;

const PLACE = /@@raftyard:([\w./-]+)@@/g;

/**
 * Last stage of a rollout. An unencrypted cluster is secured in three rounds, in each of which every agent is restarted, one after the
 * other: 1 accepts both and sends unencrypted, 2 sends encrypted, 3 accepts encrypted only. A new cluster starts with the last. Gossip and
 * TLS use the same rounds, together if both are enabled at once. Sources:
 * https://developer.hashicorp.com/consul/docs/secure/encryption/gossip/existing and
 * https://developer.hashicorp.com/consul/docs/secure/encryption/tls/mtls
 */
export const LAST_STAGE = 3;

function gossipPart({ kept }: TlsAgent): SecretPart {
  const settings = (stage: Stage): Settings => ({
    encrypt: secretPlaceholder(GOSSIP_KEY),
    encrypt_verify_outgoing: kept?.encryptVerifyOutgoing ?? stage >= 2,
    encrypt_verify_incoming: kept?.encryptVerifyIncoming ?? stage >= 3,
  });
  return { part: 'gossip', stages: [settings(1), settings(2), settings(3)] };
}

function tlsPart(agent: TlsAgent, directory: string): SecretPart {
  const settings = (stage: Stage): Settings => tlsSettings(agent, stage, directory);
  return { part: 'tls', stages: [settings(1), settings(2), settings(3)] };
}

function aclPart(agent: AclAgent): SecretPart {
  const settings = (stage: Stage | 'fresh'): Settings => aclSettings(agent, stage, secretPlaceholder);
  return { part: 'acl', stages: [settings(1), settings(2), settings(3)], fresh: settings('fresh') };
}

/** Returns the secret file of a node, and the files that it names; undefined if the document secures nothing. */
export function secretFileOf(topology: Topology, agent: TlsAgent): SecretFile | undefined {
  const { secure, workdir } = topology;
  if (!isSecured(secure)) return undefined;
  const directory = secretDirectory(workdir);
  const paths = tlsPaths(directory);
  const certificate = certificateOf(agent);
  return {
    path: `${directory}/secret.json`,
    /*
     * A process that drops root inside the container must be able to read it, whatever its user ID: so the file itself is readable, and the
     * directory above it keeps the host's other users out.
     */
    mode: 0o444,
    root: secretRoot(workdir),
    parts: [
      ...(secure.gossip ? [gossipPart(agent)] : []),
      ...(secure.tls ? [tlsPart(agent, directory)] : []),
      ...(secure.acl
        ? [
            aclPart({
              node: agent.node,
              server: agent.role === 'server',
              datacenter: agent.datacenter,
              primary: primaryDatacenter(topology),
              version: agent.family.version,
              kept: agent.kept,
            }),
          ]
        : []),
    ],
    ...(agent.kept && { kept: agent.kept }),
    files: secure.tls
      ? [
          { path: paths.ca, template: secretPlaceholder(CA_CERTIFICATE) },
          ...(certificate === undefined
            ? []
            : [
                { path: paths.certificate, template: secretPlaceholder(certificate.certificate) },
                { path: paths.key, template: secretPlaceholder(certificate.key) },
              ]),
        ]
      : [],
  };
}

/** Returns whether a topology has secrets and therefore needs a secret store. */
export const hasSecrets = (topology: Topology): boolean => isSecured(topology.secure);

/** Stage of each part; a part that is missing is at the last one. */
export type Stages = Readonly<Partial<Record<SecurePart, Stage>>>;

/** Returns the template of the secret file with each part at its stage. */
export function templateOf(file: SecretFile, stages: Stages = {}): string {
  const settings = file.parts.map(({ part, stages: of }) => of[(stages[part] ?? LAST_STAGE) - 1] ?? {});
  return `${JSON.stringify(Object.assign({}, ...settings), null, 2)}\n`;
}

/** Returns the template for an agent that starts for the first time; the same as for the last stage if nothing has to wait. */
export function freshTemplateOf(file: SecretFile): string {
  const settings = file.parts.map(({ stages, fresh }) => fresh ?? stages[LAST_STAGE - 1] ?? {});
  return `${JSON.stringify(Object.assign({}, ...settings), null, 2)}\n`;
}

/** Returns the text of a template at the even positions, and the names of its secrets at the odd ones. */
export const splitTemplate = (template: string): string[] => template.split(PLACE);

/** Returns a template with the secrets filled in. @throws RaftyardError secrets-needed for a name that has no value */
export function renderSecrets(template: string, values: SecretValues): string {
  return template.replace(PLACE, (_place, name: string) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined)
      throw new RaftyardError('secrets-needed', msg`the cluster's secret ${name} is not available`, {
        hint: msg`Unlock the store that holds it, or restore it from its recovery kit.`,
      });
    return value;
  });
}

/** Returns the template of a file during a key rotation: with the next key in place of the current one. */
export function withNextKey(template: string): string {
  return template.replaceAll(secretPlaceholder(GOSSIP_KEY), secretPlaceholder(GOSSIP_KEY_NEXT));
}
