/** Keeps the CAs that an agent's HTTPS checks trust. Source: https://pkg.go.dev/crypto/x509#SystemCertPool */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { parent } from '../../../../shared/desired/paths.js';
import { msg } from '../../../../shared/text/index.js';
import { type HostRuntime, isValidRuntime, isWithin } from '../../../../shared/topology/runtime.js';
import { show } from '../../../../shared/topology/text.js';
import { defined } from '../../../../shared/values/defined.js';
import type { RunningAgent } from '../../../probes/agent/discovery.js';
import { hostPathIn } from '../../../probes/container/mounts.js';
import { type Carried, isMountable, resolvePaths, type Scripts } from './paths.js';

/** Go reads the first of these that exists, and every file in the directories. */
const BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const DIRECTORIES = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

const STORE = /^\/(etc\/(ssl|pki)|(etc|var\/lib|usr\/(local\/)?share)\/ca-certificates)(\/|$)/;

type Agent = Pick<RunningAgent, 'env' | 'cwd'>;

function namedIn({ env, cwd }: Agent, variable: string): string[] | undefined {
  const paths = (env[variable] ?? '').split(':').filter((path) => path !== '');
  return paths.length === 0 ? undefined : paths.map((path) => posix.resolve('/', cwd, path));
}

const lossOf = (paths: readonly string[]): NonNullable<Carried['losses']> =>
  paths.length === 0
    ? []
    : [
        {
          name: 'trust-store',
          text: msg`its checks no longer trust the CAs in ${paths.map((path) => show(path))}`,
          hint: msg`Put them in a directory of their own on the host that every user can read, and restart the agent with it.`,
        },
      ];

/** @param asUser the settings with which the container has the old agent's permissions; undefined if it cannot */
export async function trustOfProcess(
  connection: Scripts,
  agent: Agent,
  asUser: HostRuntime | undefined,
): Promise<Carried> {
  const ownFile = namedIn(agent, 'SSL_CERT_FILE');
  const files = ownFile ?? BUNDLES;
  const found = await resolvePaths(connection, [
    ...files,
    ...(namedIn(agent, 'SSL_CERT_DIR') ?? DIRECTORIES),
  ]);
  const all = [
    found.slice(0, files.length).find((path) => path?.isDirectory === false),
    ...found.slice(files.length).filter((path) => path?.isDirectory),
  ].filter((path) => path !== undefined);
  const usable = all.filter(
    ({ real, isPrivate }) => isMountable(real) && (!isPrivate || asUser !== undefined),
  );
  const file = usable.find(({ isDirectory }) => !isDirectory)?.real;
  const directories = [...new Set(usable.flatMap(({ real, isDirectory }) => (isDirectory ? real : [])))];
  // The distribution's own CAs are in its bundle.
  const linked = usable
    .flatMap(({ entries }) => entries)
    .filter((path) => ownFile !== undefined || !isWithin(path, '/usr/share/ca-certificates'));
  const env = defined({
    SSL_CERT_FILE: file === BUNDLES[0] ? undefined : file,
    SSL_CERT_DIR: ['', DIRECTORIES[0]].includes(directories.join(':')) ? undefined : directories.join(':'),
  });
  // A mounted file would keep its content when an update replaces it.
  const bundle = file === undefined ? [] : [isMountable(parent(file)) ? parent(file) : file];
  return {
    runtime: {
      mounts: [...bundle, ...directories, ...linked.filter(isMountable)],
      env,
      ...(usable.some(({ isPrivate }) => isPrivate) && asUser),
    },
    losses: lossOf([
      ...all.flatMap((path) => (usable.includes(path) ? [] : path.real)),
      ...linked.filter((path) => !isMountable(path)),
    ]),
  };
}

/** The new container has the old one's image, and therefore the CAs in it. @param changed paths in the container's own layer */
export function trustOfContainer(
  agent: Agent,
  info: Pick<Docker.ContainerInspectInfo, 'Mounts'>,
  changed: readonly string[],
): Carried {
  const own = (info.Mounts ?? []).filter(({ Destination }) => STORE.test(Destination));
  const [file, directories] = [namedIn(agent, 'SSL_CERT_FILE'), namedIn(agent, 'SSL_CERT_DIR')];
  const named = [...(file ?? []), ...(directories ?? [])];
  const onHost = (path: string): string | undefined =>
    STORE.test(path) ? undefined : hostPathIn(info.Mounts, path);
  const moved = (paths?: readonly string[]) => paths?.map((path) => onHost(path) ?? path).join(':');
  const env = defined({ SSL_CERT_FILE: moved(file), SSL_CERT_DIR: moved(directories) });
  const mounts = [
    ...own.map(({ Source, Destination }) => (Source === Destination ? Source : `${Source}:${Destination}`)),
    ...named.flatMap((path) => onHost(path) ?? []),
  ];
  const added = changed.filter(
    (path) =>
      [...BUNDLES, ...DIRECTORIES, ...named].some((read) => isWithin(path, read)) &&
      hostPathIn(info.Mounts, path) === undefined &&
      !changed.some((other) => other.startsWith(`${path}/`)),
  );
  const isValid = isValidRuntime({ env });
  return {
    runtime: { mounts: mounts.filter(isMountable), ...(isValid && { env }) },
    kept: own.map(
      ({ Name, Source, Destination, RW }) => `-v ${Name ?? Source}:${Destination}${RW ? '' : ':ro'}`,
    ),
    losses: lossOf([
      ...mounts.filter((mount) => !isMountable(mount)),
      ...added.sort().slice(0, 5),
      ...(isValid ? [] : named),
    ]),
  };
}
