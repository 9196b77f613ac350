/** The connector of a document that has an address instead of hosts. Nothing is sent before the consent that the document needs. */
import { join } from 'node:path';
import { digestOf } from '../../../shared/digest.js';
import { RaftyardError } from '../../../shared/errors.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import {
  type Connection,
  ENVIRONMENT,
  isPlainHttp,
  SECRET_KEYS,
} from '../../../shared/topology/connection.js';
import { isNeverProxied } from '../../../shared/values/proxy.js';
import { addLines, textOf } from '../../store/lines.js';
import { raftyardHome } from '../../store/paths.js';
import { environmentProxy, namedProxy, type WebProxy } from '../../store/proxy.js';
import { expandHome, readsThisComputer, sourceOf } from '../ssh/references.js';
import type { ConnectorOptions, HostConnector, HostLease } from '../types.js';
import { AddressConnection, type AddressRoute } from './connection.js';
import { Credential } from './credential.js';
import { readCas, readPem, tlsOptions } from './tls.js';

/** Returns the proxy that a connection uses; undefined if it is direct. @throws RaftyardError usage */
function proxyOf({ address, proxy }: Connection): WebProxy | undefined {
  if (proxy === undefined || isNeverProxied(address)) return undefined;
  return proxy === ENVIRONMENT ? environmentProxy(address) : namedProxy('proxy', proxy);
}

const hostnameOf = (url: string): string => new URL(url).hostname.replace(/^\[|\]$/g, '');

export class AddressConnector implements HostConnector {
  /** By the content of the TLS files, which may be renewed. */
  readonly #connections = new Map<string, AddressConnection>();
  /** By recipient. They keep what the user typed. */
  readonly #secrets = new Map<string, AddressRoute['secrets']>();
  #opening: Promise<AddressConnection> | null = null;

  constructor(
    readonly connection: Connection,
    readonly options: ConnectorOptions,
  ) {}

  /** Opens no socket yet. @throws RaftyardError auth-failed without consent or token; io */
  async connect(): Promise<HostLease> {
    this.#opening ??= this.#open().finally(() => {
      this.#opening = null;
    });
    return { connection: await this.#opening, release: () => undefined };
  }

  async close(): Promise<void> {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  async #open(): Promise<AddressConnection> {
    const { address: url, caFile, certFile, keyFile, serverName } = this.connection;
    const ca = await readCas(caFile);
    const proxy = proxyOf(this.connection);
    // Whoever chooses the CA, the server name or the proxy also chooses who can answer at the address.
    const recipient = [
      this.options.document?.id,
      url,
      serverName,
      digestOf(ca ?? ''),
      ...(proxy ? [proxy.origin] : []),
    ].join(' ');
    const secrets = this.#secrets.get(recipient) ?? this.#secretsFor(recipient, proxy?.origin);
    this.#secrets.set(recipient, secrets);
    await this.#consent(recipient, Object.values(secrets), proxy);
    for (const secret of Object.values(secrets)) await secret.obtain();
    const files = { ca, cert: await readPem(certFile), key: await readPem(keyFile) };
    const key = digestOf([recipient, ...Object.values(files)].join());
    const known = this.#connections.get(key);
    if (known !== undefined) return known;
    // With a plain HTTP address, only the proxy can use TLS.
    const peer = url.startsWith('https:') ? url : (proxy?.origin ?? url);
    const tls = peer.startsWith('https:') ? tlsOptions(files, serverName ?? hostnameOf(peer)) : {};
    const { agentFor } = await import('../../store/web-agent.js');
    const connection = new AddressConnection({ url, secrets, tls, proxy }, agentFor);
    this.#connections.set(key, connection);
    return connection;
  }

  #secretsFor(recipient: string, proxy: string | undefined): AddressRoute['secrets'] {
    const secrets: AddressRoute['secrets'] = {};
    for (const key of SECRET_KEYS) {
      const reference = this.connection[key];
      const url = key === 'proxyAuth' ? proxy : this.connection.address;
      if (reference !== undefined && url !== undefined)
        secrets[key] = new Credential(key, reference, { url, recipient }, this.options.prompts);
    }
    return secrets;
  }

  async #consent(
    recipient: string,
    credentials: readonly Credential[],
    proxy: WebProxy | undefined,
  ): Promise<void> {
    const {
      address: url,
      token,
      basicAuth,
      proxyAuth,
      caFile,
      certFile,
      keyFile,
      serverName,
    } = this.connection;
    const { prompts, document, trustStore = join(raftyardHome(), 'known_hosts') } = this.options;
    const trust = [
      ...(caFile === undefined ? [] : [msg`It trusts the CA in ${expandHome(caFile)} for this address.`]),
      ...(serverName === undefined ? [] : [msg`It accepts a certificate for the name ${serverName}.`]),
      ...(proxy === undefined ? [] : [msg`It connects through the proxy ${proxy.origin}.`]),
    ];
    const sends = (secret: Message, to = url): Message => msg`This document sends ${secret} to ${to}.`;
    const secrets = [
      ...credentials.flatMap(({ key, reference, to }) => {
        if (readsThisComputer(reference)) return sends(sourceOf(reference), to.url);
        // The prompt names the address, but not how it is reached and verified.
        if (trust.length === 0) return [];
        return sends(key === 'token' ? msg`the token that you enter` : msg`the login that you enter`, to.url);
      }),
      ...(proxy?.login === undefined ? [] : [sends(msg`the login in ${proxy.source}`, proxy.origin)]),
      ...(certFile === undefined ? [] : [sends(msg`the client certificate ${expandHome(certFile)}`)]),
    ];
    const plainHttp = isPlainHttp(url);
    const file = `${trustStore}-consents`;
    const logins = [basicAuth, proxyAuth, proxy?.login && ENVIRONMENT];
    // Without logins, the line stays as earlier versions stored it.
    const line = JSON.stringify([
      recipient,
      token,
      certFile,
      keyFile,
      ...(logins.some(Boolean) ? logins : []),
    ]);
    if ((secrets.length === 0 && !plainHttp) || textOf(file).split('\n').includes(line)) return;
    const consent = await prompts.consent?.({
      ...(document === undefined ? {} : { document: document.name }),
      hosts: [],
      address: { url, secrets, plainHttp, trust },
    });
    if (consent === 'given') return await addLines(file, [line]);
    throw notAllowed(url, secrets.length > 0, plainHttp);
  }
}

/** Returns the error for a consent that was not given. */
export function notAllowed(url: string, secrets: boolean, plainHttp: boolean): RaftyardError {
  const hints = [
    msg`Sending this computer’s secrets needs your confirmation, once, in a terminal or in the app${suggest('allow-secret-references')}.`,
    msg`Plain HTTP needs your confirmation, once, in a terminal or in the app${suggest('allow-plain-http')}.`,
  ] as const;
  return new RaftyardError('auth-failed', msg`nothing was sent to ${url}`, {
    hint: secrets && plainHttp ? msg`${hints[0]} ${hints[1]}` : hints[secrets ? 0 : 1],
  });
}
