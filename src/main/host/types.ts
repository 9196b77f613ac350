/** Host interfaces: the only access that use cases have to SSH and Docker. */

import type { IncomingMessage } from 'node:http';
import type { Duplex, Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { AddressConsent } from '../../shared/features/connect/consent.js';
import type { ConsentHost } from '../../shared/ipc/types.js';
import type { IdentifiedServer } from '../../shared/live/identity.js';
import type { RootAccess } from '../../shared/plan/facts.js';
import type { Text } from '../../shared/text/index.js';
import type { Connection, SecretKey } from '../../shared/topology/connection.js';
import type { Host, SshClientName } from '../../shared/topology/types.js';

export interface ExecOptions {
  /**
   * Runs as root: directly if the login user is root, else through sudo (`-n` first, then the password on stdin). `if-possible` falls back
   * to the login user if that is denied; {@link ExecResult.as} reports it.
   */
  readonly root?: boolean | 'if-possible';
  readonly stdin?: string | Buffer | Readable;
  /** Returns more input, called when the first output arrives: a round trip within one command. */
  readonly stdinRest?: () => string;
  readonly signal?: AbortSignal | undefined;
  /** Announces further commands, for which a distant connection then opens sessions. */
  readonly moreFollow?: boolean;
  /** Milliseconds; default 30 000. */
  readonly timeoutMs?: number;
  /** Called when the channel for the command is requested; again if the command has to be resent. */
  readonly onSend?: () => void;
  /** Called with decoded output as it arrives. */
  readonly onOutput?: (text: string, stream: 'stdout' | 'stderr') => void;
  /** Bytes kept of each stream, default 4 MiB; the rest is dropped and `truncated` set. */
  readonly maxBytes?: number;
}

export interface ExecResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly truncated: boolean;
  /** How the command ran: as root and by which method, or as the login user (`none`). */
  readonly as: RootAccess;
}

export interface WriteOptions {
  /** Creates missing parent directories with the login's default mode; otherwise they must exist. */
  readonly parents?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** As in {@link ExecOptions}. */
  readonly timeoutMs?: number;
}

/** The only program that may receive the request, because it carries a secret. */
export interface Listener {
  readonly container: string;
  /** TLS port, where the server must present a certificate of this CA (PEM) for this DNS name. */
  readonly tls?: { readonly port: number; readonly ca: string; readonly name: string };
}

/** Why a token's recipient cannot be verified. */
export interface Doubt {
  /** What an answer is stored for, on this host. */
  readonly subject: string;
  readonly reason: Text;
}

export interface HttpRequest {
  /** No ACL token is added to it. */
  readonly anonymous?: boolean;
  /** By address, it shares no connection with other requests. */
  readonly newConnection?: boolean;
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** IP address as the host reaches it; absent: its loopback. */
  readonly address?: string;
  readonly port: number;
  /** Including the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds until the headers arrive; default 10 000. */
  readonly timeoutMs?: number;
  /** Size limit of the response body, unless it is streamed; default 8 MiB. */
  readonly maxBytes?: number;
  /** Absent: with an ACL token, the host's agent; without one, any program that listens on the port. */
  readonly listener?: Listener;
}

export interface ForwardOptions {
  /** Whether a command may relay the connection if sshd refuses to forward it; default true. */
  readonly relay?: boolean;
}

export interface HttpTarget extends Pick<HttpRequest, 'address' | 'port' | 'listener'> {
  /** The requests will have an ACL token. */
  readonly withToken?: boolean;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: string;
  /** Whether the request had an ACL token; set by a connection that adds or removes one. */
  readonly tokenSent?: boolean;
  /** Consul reported an unknown token to a connection whose login is its token. */
  readonly loginRefused?: boolean;
}

/** One host over one SSH connection. All methods throw {@link RaftyardError} with the host's name. */
export interface HostConnection {
  readonly host: Host;
  /** Login user from the host's settings. */
  readonly user: string;
  /**
   * Fingerprint of the verified host key, `SHA256:…`; empty if OpenSSH logged in without one (GSSAPI). No stored secret applies to such a
   * host.
   */
  readonly hostKey: string;
  /** Milliseconds from dialing to ready. */
  readonly readyMs: number;
  /** Runs a program with arguments, without shell interpretation. A non-zero exit code is a result, not an error. */
  exec(argv: readonly string[], options?: ExecOptions): Promise<ExecResult>;
  /** Runs a POSIX sh script passed on stdin (`sh -s -- args`): batches read-only queries in one round trip. */
  script(text: string, args?: readonly string[], options?: Omit<ExecOptions, 'stdin'>): Promise<ExecResult>;
  /**
   * Writes a file atomically as root (temporary file next to it, then rename) and verifies the digest of the result.
   * @throws RaftyardError io
   */
  writeFile(path: string, content: string | Buffer, mode: number, options?: WriteOptions): Promise<void>;
  /** Reads a file as root; null if it does not exist. */
  readFile(path: string): Promise<Buffer | null>;
  /** Returns a Docker Engine API client over this connection. Throws docker-not-installed, docker-not-running or docker-denied. */
  docker(): Promise<Docker>;
  /** Sends an HTTP request from the host, by default to its own loopback; returns the whole response (at most 8 MiB). */
  http(request: HttpRequest): Promise<HttpResponse>;
  /**
   * Like `http`, but returns the streaming response, which the caller ends.
   * @param body sent as it is read, instead of the request's own body
   */
  httpStream(request: HttpRequest, body?: Readable): Promise<IncomingMessage>;
  /**
   * Opens connections for so many concurrent requests that will follow within seconds. Sends no request, and never fails.
   * @param until closes the unused ones, for which an agent that stops would wait a second
   */
  prepare?(target: HttpTarget, count: number, until?: Promise<void>): void;
  /** Opens a TCP channel from the host to an address. */
  forward(address: string, port: number, options?: ForwardOptions): Promise<Duplex>;
  /**
   * Returns the ACL token that the document references for this host's agent; null if there is none. Absent: there never is.
   * @param why the text of the prompt, if there is one
   */
  token?(why?: Text): Promise<string | null>;
  /** By address: returns the ACL token that the connection adds itself. Wrappers do not pass it on. */
  loginToken?(): Promise<string | null>;
  /** Returns whether tokens may be sent despite a doubt. The user is asked once. Absent: no. */
  allowsUnverified?(doubt: Doubt): Promise<boolean>;
  /** Returns whether sudo has already run a command here without a password, as it does for Docker if the user is outside its group. */
  usesSudo?(): boolean;
  /** Resolves when the connection is lost or closed. */
  readonly closed: Promise<void>;
}

/** Pooled and reference-counted: call `release` when done; the connection stays open while others hold a lease. */
export interface HostLease {
  readonly connection: HostConnection;
  release(): void;
}

export interface HostConnector {
  /** By address: verifies the cluster by servers that its answer named. @throws RaftyardError blocked if it is another one */
  verifyServers?(connection: HostConnection, servers: readonly IdentifiedServer[]): Promise<void>;
  /** @throws RaftyardError host-unreachable, host-key-unknown, host-key-changed, auth-failed, timeout … */
  connect(host: Host, signal?: AbortSignal): Promise<HostLease>;
  /** Returns whether `connect` would use a connection that is already open, and so needs no login. */
  isOpen?(host: Host): boolean;
  /** Absent: no registry password is requested. */
  readonly registries?: RegistryPasswords;
  /** Returns a connector with the same passwords that logs in again. The caller must close it. Absent: no connection is kept open. */
  fresh?(): HostConnector;
  /** Passes a typed ACL token to {@link ConnectorPrompts.reuse}, for these hosts. */
  reuseToken?(token: string): void;
  /** Closes every connection. */
  close(): Promise<void>;
}

/** Passwords of registry users, kept in memory for the session only, like those of hosts. */
export interface RegistryPasswords {
  /**
   * Returns the password that the document references, or prompts for it once; null if there is none.
   * @param through host that receives the password; null: this computer queries the registry itself
   * @param ask false: never prompts
   * @throws RaftyardError auth-failed if the reference cannot be resolved, or the document may not use it
   */
  get(account: RegistryAccount, through: Host | null, ask?: boolean): Promise<string | null>;
  /** Drops a wrong password: the next `get` prompts again. */
  forget(registry: string): void;
}

/** Account that pulls images from a registry. */
export interface RegistryAccount {
  /** `docker.io`, `registry.example:5000`. */
  readonly registry: string;
  readonly user: string;
  /** `env:…`, `file:…`, `prompt`. */
  readonly reference?: string;
}

export interface HostKeyQuestion {
  readonly host: string;
  readonly address: string;
  readonly port: number;
  readonly keyType: string;
  /** `SHA256:…` as ssh-keygen shows it. */
  readonly fingerprint: string;
}

export interface SecretQuestion {
  /** Name of the host or registry; for a token, of the first host that needs it. */
  readonly host: string;
  /** `answer`: one-time answer to a question of the server; `registry`: password of a registry user. */
  readonly kind: 'password' | 'passphrase' | 'sudo-password' | 'registry' | 'token' | 'answer';
  /** By address: the key of `connection` that is asked for. */
  readonly key?: SecretKey;
  /** Text shown to the user. */
  readonly prompt: Text;
  /**
   * Where the answer may be reused: user, address, port and host key; for a passphrase its key file; for a registry password the registry
   * user and the hosts that pull. Absent: valid once.
   */
  readonly boundTo?: string;
  /** Whether the last answer was rejected. Absent: a repeated question means that. */
  readonly rejected?: boolean;
}

/** One question for all hosts of a document. */
export interface ConsentQuestion {
  /** The document's name; absent if the hosts belong to none. */
  readonly document?: string;
  readonly hosts: readonly ConsentHost[];
  /** For a cluster that is connected by address; `hosts` is then empty. */
  readonly address?: AddressConsent;
  /** Names a host, and why the program that would get its token cannot be verified; `hosts` is then empty. */
  readonly unverified?: Text;
}

/** `nobody`: the session is not interactive. Keys from the document are then trusted for this run, and no secret is released. */
export type Consent = 'given' | 'refused' | 'nobody';

/** Prompts of the connector: on the terminal for the command line, as dialogs in the app. */
export interface ConnectorPrompts {
  /** true accepts and records the key. */
  hostKey(question: HostKeyQuestion): Promise<boolean>;
  /** If present, replaces `hostKey` for the hosts that are dialed together: one answer accepts or refuses all of their keys. */
  readonly hostKeys?: (keys: readonly HostKeyQuestion[]) => Promise<boolean>;
  /** Consent is remembered. Absent: no user can be asked. */
  consent?(question: ConsentQuestion): Promise<Consent>;
  /**
   * Shows the banner of a server that holds a login, until `ended` aborts. Resolves then, or earlier if the user cancels the login. Absent:
   * no user is present, so the login times out.
   */
  heldLogin?(login: { readonly host: string; readonly banner: string }, ended: AbortSignal): Promise<void>;
  /** null: no secret given. Values are kept in memory for the session only. */
  secret(question: SecretQuestion): Promise<string | null>;
  /** Returns the token that the user last gave for an address, without asking: it may have been replaced. */
  latestToken?(boundTo: string, kind?: SecretQuestion['kind']): string | undefined;
  /** Answers this question once with a secret that the user typed for another one. It stays in memory. */
  reuse?(question: Pick<SecretQuestion, 'kind' | 'boundTo'>, secret: string): void;
}

export interface ConnectorOptions {
  readonly prompts: ConnectorPrompts;
  /** Hosts of the topology, for jump references and for questions asked once for all hosts. */
  readonly hosts: readonly Host[];
  /** Set if the document has an address instead of hosts. */
  readonly connection?: Connection;
  /** The document that the hosts belong to. */
  readonly document?: { readonly id: string; readonly name: string };
  /** Account that pulls the document's image; included in the consent question for its hosts. */
  readonly registry?: RegistryAccount;
  /** Raftyard's own trust store; default `<RAFTYARD_HOME>/known_hosts`. Consents for documents are stored next to it. */
  readonly trustStore?: string;
  /** known_hosts files read, never written; default ~/.ssh/known_hosts and /etc/ssh/ssh_known_hosts. */
  readonly knownHosts?: readonly string[];
  /** OpenSSH client configurations, for settings that the document omits; default ~/.ssh/config and /etc/ssh/ssh_config. */
  readonly sshConfig?: readonly string[];
  /** The user's own choice for hosts whose document names no client; default `builtin`. */
  readonly sshClient?: SshClientName;
  /** Milliseconds; default 15 000. */
  readonly connectTimeoutMs?: number;
}
