/** The connector of a document that has an address instead of hosts. Nothing is sent before the consent that the document needs. */
import { join } from 'node:path';
import { digestOf } from '../../../shared/digest.js';
import { RaftyardError } from '../../../shared/errors.js';
import { msg, suggest } from '../../../shared/text/index.js';
import { type Connection, isPlainHttp } from '../../../shared/topology/connection.js';
import { addLines, textOf } from '../../store/lines.js';
import { raftyardHome } from '../../store/paths.js';
import { expandHome, readsThisComputer, resolveReference, sourceOf } from '../ssh/references.js';
import type { ConnectorOptions, HostConnector, HostLease } from '../types.js';
import { AddressConnection, addressHost } from './connection.js';
import { readPem, tlsOptions } from './tls.js';

export class AddressConnector implements HostConnector {
  /** By the content of the TLS files, which may be renewed. */
  readonly #connections = new Map<string, AddressConnection>();
  /** Tokens that the user typed, by recipient. */
  readonly #typed = new Map<string, string>();
  /** The typed token that the agent does not know. */
  #rejected: string | undefined;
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
    const { address, caFile, certFile, keyFile, serverName, token } = this.connection;
    const ca = await readPem(caFile);
    // Whoever chooses the CA or the server name also chooses who can answer at the address.
    const recipient = [this.options.document?.id, address, serverName, digestOf(ca ?? '')].join(' ');
    await this.#consent(recipient);
    if (token === 'prompt') await this.#askToken(recipient);
    await this.#token(recipient);
    const files = { ca, cert: await readPem(certFile), key: await readPem(keyFile) };
    const key = digestOf(Object.values(files).join());
    const connection =
      this.#connections.get(key) ??
      new AddressConnection(address, address.startsWith('https:') ? tlsOptions(files, serverName) : {}, {
        get: () => this.#token(recipient),
        onVerdict: (known) => {
          this.#rejected = known ? undefined : this.#typedFor(recipient);
        },
      });
    this.#connections.set(key, connection);
    return connection;
  }

  async #consent(recipient: string): Promise<void> {
    const { address: url, token, caFile, certFile, keyFile, serverName } = this.connection;
    const { prompts, document, trustStore = join(raftyardHome(), 'known_hosts') } = this.options;
    const trust = [
      ...(caFile === undefined ? [] : [msg`It trusts the CA in ${expandHome(caFile)} for this address.`]),
      ...(serverName === undefined ? [] : [msg`It accepts a certificate for the name ${serverName}.`]),
    ];
    const secrets = [
      ...(readsThisComputer(token) ? [sourceOf(token)] : []),
      // The prompt names the address, but not how it is verified.
      ...(token === 'prompt' && trust.length > 0 ? [msg`the token that you enter`] : []),
      ...(certFile === undefined ? [] : [msg`the client certificate ${expandHome(certFile)}`]),
    ];
    const plainHttp = isPlainHttp(url);
    const file = `${trustStore}-consents`;
    const line = JSON.stringify([recipient, token, certFile, keyFile]);
    if ((secrets.length === 0 && !plainHttp) || textOf(file).split('\n').includes(line)) return;
    const consent = await prompts.consent?.({
      ...(document === undefined ? {} : { document: document.name }),
      hosts: [],
      address: { url, secrets, plainHttp, trust },
    });
    if (consent === 'given') return await addLines(file, [line]);
    throw notAllowed(url, secrets.length > 0, plainHttp);
  }

  #typedFor(recipient: string): string | undefined {
    return this.options.prompts.latestToken?.(recipient) ?? this.#typed.get(recipient);
  }

  async #askToken(recipient: string): Promise<void> {
    const current = this.#typedFor(recipient);
    if (current !== undefined && current !== this.#rejected) return;
    const { address } = this.connection;
    const typed = await this.options.prompts.secret({
      host: addressHost(this.connection).name,
      kind: 'token',
      prompt: msg`ACL token for ${address}`,
      boundTo: recipient,
      rejected: current !== undefined,
    });
    this.#rejected = undefined;
    if (typed !== null && typed.trim() !== '') this.#typed.set(recipient, typed);
  }

  /** Reads a reference for each request, because another program may replace the token in its file. */
  async #token(recipient: string): Promise<string | null> {
    const { address, token: reference } = this.connection;
    if (reference === undefined) return null;
    const value = readsThisComputer(reference)
      ? await resolveReference(reference, addressHost(this.connection).name)
      : this.#typedFor(recipient);
    const token = value?.trim() ?? '';
    if (/^[!-~]+$/.test(token)) return token;
    throw new RaftyardError(
      'auth-failed',
      token === ''
        ? msg`there is no ACL token for ${address}`
        : msg`the ACL token for ${address} contains spaces or characters that are not ASCII`,
      { hint: msg`Enter it when prompted, or reference it as env:NAME or file:PATH.` },
    );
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
