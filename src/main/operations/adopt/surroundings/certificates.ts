/** Leaves a certificate that another program renews where it is, instead of copying it. */
import { posix } from 'node:path';
import { parent } from '../../../../shared/desired/paths.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { type HostRuntime, isValidRuntime } from '../../../../shared/topology/runtime.js';
import { show } from '../../../../shared/topology/text.js';
import { runInContainer } from '../../../consul/exec-http.js';
import type { HostConnection } from '../../../host/types.js';
import type { RunningAgent } from '../../../probes/agent/discovery.js';
import { certificatesIn } from '../../../probes/certificates/pem.js';
import { hostPathIn } from '../../../probes/container/mounts.js';
import { Configuration } from '../security/source.js';
import { filesOf } from '../security/tls.js';
import { type Carried, type HostPath, isMountable, resolvePaths } from './paths.js';

/** A certificate with a shorter lifetime is unlikely to be renewed by hand. */
const BY_HAND_MS = 200 * 86_400_000;

/** Directories, so that the container sees a file or link that is replaced. A link to a directory may next point to its sibling. */
const mountsFor = ({ real, links, linked }: HostPath): string[] => [
  ...[real, ...links].map(parent),
  ...linked.map(parent).filter((path) => parent(path) !== '/' && isMountable(path)),
];

/**
 * @param asUser the settings with which the container has the old agent's permissions; undefined if it cannot
 * @returns also the host's certificate files of which the new agent has only a copy
 */
export async function carryCertificates(
  connection: HostConnection,
  { config: whole, cwd, container }: Pick<RunningAgent, 'config' | 'cwd' | 'container'>,
  asUser: HostRuntime | undefined,
): Promise<Carried & { readonly copied: readonly string[] }> {
  const config = new Configuration(whole);
  const files = filesOf({ config }, 'internal_rpc');
  const inner = [files.ca, files.certificate, files.key].map((path) => path && posix.resolve('/', cwd, path));
  if (inner.every((path) => path === undefined)) return { copied: [] };
  const paths = inner.map(
    (path) => (path && container ? hostPathIn(container.info.Mounts, path) : path) ?? '',
  );
  const [caPath = '', certificatePath = '', keyPath = ''] = paths;
  const [ca, certificate, key] = await resolvePaths(connection, paths);
  const copied = [...(ca ? [caPath] : []), ...(certificate ? [certificatePath] : [])];
  const [, name] = inner;
  if (name === undefined) return { copied };
  const pem =
    certificate?.pem ?? (container && (await runInContainer(connection, container.id, ['cat', name])).stdout);
  const [leaf] = certificatesIn(pem ?? '');
  // The security settings report an unreadable certificate.
  if (leaf === undefined) return { copied };
  const isRenewed =
    Date.parse(leaf.validTo) - Date.parse(leaf.validFrom) <= BY_HAND_MS ||
    (certificate !== undefined && certificate.links.length > certificate.linked.length) ||
    config.flag('auto_reload_config') === true;
  if (!isRenewed) return { copied };
  const lost = (hint: Message) => ({
    copied,
    losses: [
      {
        name: 'certificate-renewal',
        text: msg`renewals of ${show(name)} no longer reach the agent, whose copy expires at ${new Date(leaf.validTo).toISOString()}`,
        hint,
      },
    ],
  });
  if (asUser === undefined)
    return lost(
      msg`The container cannot both run as the old agent’s user and listen on ports below 1024. Use higher ports.`,
    );
  const needs = (path: HostPath | undefined): string[] =>
    path && container?.info.Mounts.some(({ Source }) => Source === path.real)
      ? [path.real]
      : path
        ? mountsFor(path)
        : [];
  const hasCa = ca?.isDirectory === false && needs(ca).every(isMountable);
  const runtime = {
    ...asUser,
    mounts: [...new Set([certificate, key, ...(hasCa ? [ca] : [])].flatMap(needs))],
    tls: { ...(hasCa && { ca: caPath }), certificate: certificatePath, key: keyPath },
  };
  return certificate && key && isValidRuntime(runtime)
    ? { runtime, copied: ca && !hasCa ? [caPath] : [] }
    : lost(
        msg`Keep the certificate and its key in a directory of their own on the host, outside /run and /tmp, and restart the agent with them.`,
      );
}
