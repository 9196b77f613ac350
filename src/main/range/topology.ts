import { Document } from 'yaml';
import { RaftyardError } from '../../shared/errors.js';
import { msg, suggest } from '../../shared/text/index.js';
import { DOCUMENT_VERSION } from '../../shared/topology/format.js';
import { SETTINGS } from '../../shared/topology/settings.js';
import type { ApiExposure, BootstrapStyle, DataMode, FirewallMode } from '../../shared/topology/types.js';
import { identityPath, passwordPath, readState } from './state.js';

export interface RangeTopologyOptions {
  /** Default: the first of the range's images. */
  readonly image?: string;
  readonly bootstrap?: BootstrapStyle;
  readonly api?: ApiExposure;
  readonly firewall?: FirewallMode;
  /** Login user, default root. `pw` logs in and uses sudo with the range's password. */
  readonly user?: 'root' | 'op' | 'nodocker' | 'pw';
  readonly data?: DataMode;
  /** Default three, or fewer where the range has fewer hosts. */
  readonly servers?: number;
  /** Number of clients, on the hosts after the servers; default none. */
  readonly clients?: number;
  /** Default: the range's own ID, constant for the lifetime of its hosts. */
  readonly id?: string;
}

/**
 * Returns a complete topology document for the hosts of a range: node1 on docker01 as consul01, and so on.
 * @throws RaftyardError usage if the range does not exist or has too few hosts
 */
export function rangeTopology(name = 'default', options: RangeTopologyOptions = {}): string {
  const state = readState(name);
  if (state === null || state.hosts.length === 0) {
    throw new RaftyardError('usage', msg`there is no practice range named ${name}`, {
      hint: msg`Start the practice hosts${suggest('range-up')}.`,
    });
  }
  const servers = options.servers ?? Math.min(3, state.hosts.length);
  const count = servers + (options.clients ?? 0);
  if (servers < 1 || count > state.hosts.length) {
    const has = state.hosts.length;
    throw new RaftyardError(
      'usage',
      has === 1 ? msg`the range has 1 host, not ${count}` : msg`the range has ${has} hosts, not ${count}`,
      { hint: msg`Run: raftyard range up --name ${name} --hosts ${count}` },
    );
  }
  const unready = state.hosts.find((host, index) => index < count && host.hostKey === '');
  if (unready !== undefined) {
    throw new RaftyardError('usage', msg`the practice host ${unready.name} has never been started`, {
      hint: msg`Start the practice hosts${suggest('range-up')}.`,
      retryable: true,
    });
  }
  const image = options.image ?? state.images[0];
  if (image === undefined) {
    throw new RaftyardError('usage', msg`the hosts of the range ${name} have no Consul yet`, {
      hint: msg`Start the practice hosts${suggest('range-up')}.`,
    });
  }
  const hosts = state.hosts.slice(0, count);
  const number = (index: number) => String(index + 1).padStart(2, '0');
  const user = options.user ?? 'root';
  const password = `file:${passwordPath(name)}`;
  const login =
    user === 'pw'
      ? { agent: false, password, sudoPassword: password }
      : { identity: identityPath(name), agent: false };
  const { bootstrap } = options;
  const unlessDefault = (key: 'bootstrap' | 'api' | 'firewall' | 'data') =>
    options[key] === SETTINGS[key].default ? undefined : options[key];
  const document = new Document({
    raftyard: DOCUMENT_VERSION,
    id: options.id ?? state.clusterId,
    name: name === 'default' ? 'practice' : `practice-${name}`,
    image,
    bootstrap: unlessDefault('bootstrap'),
    api: unlessDefault('api'),
    firewall: unlessDefault('firewall'),
    data: unlessDefault('data'),
    // Only this computer reaches the hosts, and without secrets an experiment needs no vault.
    ...(bootstrap === 'classic' ? {} : { secure: false }),
    // As in every new document: practice hosts cannot reach the update check's server.
    ...(bootstrap === 'classic' ? {} : { disableUpdateCheck: true }),
    datacenters: [
      {
        name: 'dc1',
        nodes: hosts.map((host, index) => ({
          name: `node${index + 1}`,
          host: host.name,
          role: index < servers ? 'server' : 'client',
          ...(index === 0 && { bootstrap: true }),
          container: `consul${number(index)}`,
        })),
      },
    ],
    hosts: hosts.map((host) => ({
      name: host.name,
      address: '127.0.0.1',
      advertise: host.address,
      ssh: { user, port: host.sshPort, ...login, hostKeys: [host.hostKey] },
    })),
  });
  document.commentBefore = ` The practice range '${name}' on this computer: disposable hosts created by 'raftyard range up'.`;
  return document.toString({ lineWidth: 0 });
}
