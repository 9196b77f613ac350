/** One host over one SSH connection: commands, files, Docker, HTTP to its loopback. */

import type { IncomingMessage } from 'node:http';
import { dirname } from 'node:path/posix';
import { type Duplex, Readable } from 'node:stream';
import type Docker from 'dockerode';
import { RaftyardError } from '../../../shared/errors.js';
import { flushFile } from '../../../shared/shell/flush.js';
import { keepCase, type Message, msg, type Text } from '../../../shared/text/index.js';
import type { Host } from '../../../shared/topology/types.js';
import { endpoint } from '../../../shared/values/index.js';
import { sha256 } from '../../lib/sha256.js';
import { DOCKER_SOCKET, openDocker } from '../docker/client.js';
import type {
  Doubt,
  ExecOptions,
  ExecResult,
  ForwardOptions,
  HostConnection,
  HttpRequest,
  HttpResponse,
  HttpTarget,
  WriteOptions,
} from '../types.js';
import { channelError, isUnexplained } from './channel-errors.js';
import type { SshClient } from './client.js';
import { curlRequest } from './curl.js';
import {
  type Elevation,
  elevated,
  RootMarkerFilter,
  rootDetectionCommand,
  wantsPassword,
  wantsTerminal,
} from './elevation.js';
import { loginShellSafe, runCommand } from './exec.js';
import { HttpTransport } from './http-transport.js';
import { VerifiedListeners } from './listener.js';
import { newMark, skipPreface } from './marker-stream.js';
import { isForwardingRefused, openRelay } from './relay.js';
import type { Secrets } from './secrets.js';
import type { SessionUse } from './session-budget.js';
import { sessionsOf } from './sessions.js';
import { closeWithoutDelay } from './ssh2-channel.js';
import { TokenRoutes } from './token-routes.js';
import { UnmanagedRoutes } from './unmanaged.js';

/** Arguments: file, mode, size, and the directory to create, or an empty string. The content is read from standard input. */
export const WRITE_FILE = `
set -e
umask 022
[ -z "$4" ] || mkdir -p -- "$4"
umask 077
# Use an unpredictable name, so that the write cannot follow a symbolic link created in advance.
temporary=$(mktemp -- "$1.raftyard.XXXXXX")
trap 'rm -f "$temporary"' EXIT
cat > "$temporary"
[ "$(wc -c < "$temporary")" -eq "$3" ]
chmod "$2" "$temporary"
# Otherwise a power failure after mv can leave an empty file, and Consul would start with it: unencrypted and open to everyone.
${flushFile('"$temporary"')}
# Old versions of busybox have no -T, without which mv goes into a directory.
mv -fT -- "$temporary" "$1" 2>/dev/null || { [ ! -d "$1" ] && mv -f -- "$temporary" "$1"; } || exit 1
trap - EXIT
sha256sum < "$1"`;

const isSudoDenied = (error: unknown): boolean =>
  error instanceof RaftyardError && error.code === 'sudo-denied';

/** @param current returns a live client: the present one, or a new one after the connection was lost */
export class SshConnection implements HostConnection {
  #docker: { readonly client: SshClient; readonly docker: Promise<Docker> } | undefined;
  #elevation: { readonly client: SshClient; readonly elevation: Promise<Elevation> } | undefined;
  #usesSudo = false;
  readonly #transports = new Map<string, HttpTransport>();
  readonly #proven = new VerifiedListeners(this);
  readonly #tokens = new TokenRoutes(this);
  readonly #unmanaged = new UnmanagedRoutes(this);

  constructor(
    readonly host: Host,
    readonly readyMs: number,
    readonly secrets: Secrets,
    readonly current: () => Promise<SshClient>,
    readonly closed: Promise<void>,
  ) {}

  get user(): string {
    return this.host.ssh.user;
  }

  get hostKey(): string {
    return this.secrets.consents.provenKey(this.host);
  }

  async exec(argv: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
    const client = await this.current();
    if (options.moreFollow === true) sessionsOf(client).expectMore();
    return options.root === undefined || options.root === false
      ? await runCommand(client, this.host.name, argv, options, null)
      : await this.#execAsRoot(client, argv, options);
  }

  script(
    text: string,
    args: readonly string[] = [],
    options: Omit<ExecOptions, 'stdin'> = {},
  ): Promise<ExecResult> {
    return this.exec(['sh', '-s', '--', ...args], { ...options, stdin: text });
  }

  async #execAsRoot(client: SshClient, argv: readonly string[], options: ExecOptions): Promise<ExecResult> {
    // A stream can be sent only once.
    if (this.#elevation?.client !== client && !(options.stdin instanceof Readable)) {
      const found = await this.#execFinding(client, argv, options);
      if (found !== null) return found;
    }
    if (options.signal?.aborted === true)
      throw new RaftyardError('cancelled', msg`cancelled`, { host: this.host.name });
    let elevation: Elevation | null = null;
    try {
      elevation = await this.#elevate(client);
    } catch (error) {
      if (!isSudoDenied(error) || options.root !== 'if-possible') throw error;
    }
    return await runCommand(client, this.host.name, argv, options, elevation);
  }

  /** Returns how to become root on this connection: directly, through sudo, or through sudo with a password. */
  async #elevate(client: SshClient): Promise<Elevation> {
    if (this.#elevation?.client !== client) this.#execFinding(client, ['true'], {}).catch(() => undefined);
    try {
      return await (this.#elevation?.elevation ?? this.#elevate(client));
    } catch (error) {
      // Cancelling the command that detects this does not cancel the others that wait for it.
      if (error instanceof RaftyardError && error.code === 'cancelled') return await this.#elevate(client);
      throw error;
    }
  }

  /** Detects once per connection how to become root, with the first command that needs it; null: the command did not run yet. */
  async #execFinding(
    client: SshClient,
    argv: readonly string[],
    options: ExecOptions,
  ): Promise<ExecResult | null> {
    let resolve: (line: string) => void = () => undefined;
    let reject: (reason: unknown) => void = () => undefined;
    const output = new Promise<string>((...both) => {
      [resolve, reject] = both;
    });
    const elevation = output.then((line) => this.#wayOf(client, line));
    this.#elevation = { client, elevation };
    elevation.catch((error: unknown) => {
      // A refusal is kept for this connection: repeated wrong passwords lock accounts (pam_faillock).
      if (!isSudoDenied(error) && this.#elevation?.elevation === elevation) this.#elevation = undefined;
    });
    try {
      const { result, line } = await this.#runFinding(client, argv, options, resolve);
      resolve(line);
      this.#usesSudo = line === 'sudo';
      if (line === 'root' || line === 'sudo') return { ...result, as: line };
      return null;
    } catch (error) {
      reject(error);
      throw error;
    }
  }

  async #runFinding(
    client: SshClient,
    argv: readonly string[],
    options: ExecOptions,
    onLine: (line: string) => void,
  ): Promise<{ readonly result: ExecResult; readonly line: string }> {
    const first = new RootMarkerFilter(onLine);
    const result = await runCommand(
      client,
      this.host.name,
      rootDetectionCommand(argv),
      {
        ...options,
        onOutput: (text, stream) => {
          const rest = stream === 'stdout' ? first.pass(text) : text;
          if (rest !== '') options.onOutput?.(rest, stream);
        },
      },
      null,
    );
    const at = result.stdout.indexOf('\n');
    // Without this line the login has no shell that can run commands, and so no sudo either.
    if (at < 0) return { result, line: `denied ${result.stderr}` };
    return { result: { ...result, stdout: result.stdout.slice(at + 1) }, line: result.stdout.slice(0, at) };
  }

  /** @param line first output line of {@link rootDetectionCommand} */
  async #wayOf(client: SshClient, line: string): Promise<Elevation> {
    if (line === 'root' || line === 'sudo') return { kind: line };
    const run = (argv: readonly string[], elevation: Elevation): Promise<ExecResult> =>
      runCommand(client, this.host.name, argv, {}, elevation);
    let silent = { code: 1, stderr: line };
    const terminal = wantsTerminal(line) ? { terminal: true } : {};
    if (terminal.terminal === true) silent = await run(['true'], { kind: 'sudo', ...terminal });
    if (silent.code === 0) return { kind: 'sudo', ...terminal };
    const deny = (message: Message): RaftyardError =>
      new RaftyardError('sudo-denied', message, {
        host: this.host.name,
        hint: msg`Allow ${this.user} to use sudo, or log in as root.`,
      });
    if (terminal.terminal === true && (silent.code === 127 || wantsTerminal(silent.stderr)))
      throw deny(
        keepCase(
          msg`sudo requires a terminal (requiretty), and the \`script\` program that provides one is not installed on the host`,
        ),
      );
    if (/not found|no such file/i.test(silent.stderr))
      throw deny(keepCase(msg`sudo is not installed on this host`));
    const password = wantsPassword(silent.stderr)
      ? await this.secrets.get(
          this.host,
          'sudo-password',
          keepCase(msg`sudo password for ${this.user}@${this.host.name}`),
        )
      : null;
    if (password === null) throw deny(msg`${this.user} cannot use sudo without a password`);
    const elevation: Elevation = { kind: 'password', password, ...terminal };
    const proof = await run(['id', '-u'], elevation).catch((error: unknown) => {
      if (error instanceof RaftyardError && error.code === 'sudo-denied')
        this.secrets.refuseSudo(this.host, error);
      throw error;
    });
    if (proof.stdout.trim() !== '0') throw deny(msg`${this.user} is not allowed to use sudo`);
    return elevation;
  }

  async writeFile(
    path: string,
    content: string | Buffer,
    mode: number,
    { parents = false, ...options }: WriteOptions = {},
  ): Promise<void> {
    const data = Buffer.from(content);
    const args = [path, mode.toString(8), String(data.length), parents ? dirname(path) : ''];
    const result = await this.exec(['sh', '-c', WRITE_FILE, 'sh', ...args], {
      root: true,
      stdin: data,
      ...options,
    });
    if (result.code === 0) {
      const digest = sha256(data);
      if (result.stdout.startsWith(digest)) return;
      throw new RaftyardError('io', msg`${path} differs from what was written`, { host: this.host.name });
    }
    throw new RaftyardError(
      'io',
      msg`cannot write ${path}: ${result.stderr.trim() || msg`exit code ${result.code}`}`,
      { host: this.host.name },
    );
  }

  async readFile(path: string): Promise<Buffer | null> {
    // base64 preserves every byte in a text channel; exit code 3 means that the file does not exist.
    const result = await this.exec(['sh', '-c', '[ -e "$1" ] || exit 3; exec base64 < "$1"', 'sh', path], {
      root: true,
    });
    if (result.code === 3) return null;
    if (result.code === 0 && !result.truncated) return Buffer.from(result.stdout, 'base64');
    throw new RaftyardError('io', msg`cannot read ${path}: ${result.stderr.trim() || msg`it is too large`}`, {
      host: this.host.name,
    });
  }

  async docker(): Promise<Docker> {
    const client = await this.current();
    if (this.#docker?.client === client) return await this.#docker.docker;
    const docker = openDocker({
      host: this.host.name,
      user: this.user,
      openSocket: () =>
        this.#channel((live, done) => live.openssh_forwardOutStreamLocal(DOCKER_SOCKET, done)),
      openStdio: (...how) => this.#dialStdio(...how),
      expectSessions: () => sessionsOf(client).expectBurst(),
      // Input would take another round trip.
      script: (text) => this.exec(['sh', '-c', text]),
      canRoot: async () => {
        try {
          await this.#elevate(await this.current());
          return true;
        } catch (error) {
          if (isSudoDenied(error)) return false;
          throw error;
        }
      },
    });
    this.#docker = { client, docker };
    docker.catch(() => {
      this.#docker = undefined;
    });
    return await docker;
  }

  async #dialStdio(program: string, root: boolean, use: SessionUse): Promise<Duplex> {
    const client = await this.current();
    const elevation = root ? await this.#elevate(client) : null;
    // `env` as in every other command: if sudo allowed `docker` without a password, the password line would go to the engine.
    const argv = ['env', 'LC_ALL=C', program, 'system', 'dial-stdio'];
    const withPassword = elevation?.kind === 'password';
    const [mark, started] = [newMark(), newMark()];
    const command = elevated(argv, elevation, { prompt: '', started });
    const { channel } = await sessionsOf(client).start(this.host.name, loginShellSafe(command, mark), use);
    channel.stderr.resume();
    if (withPassword) channel.stdin.write(`${elevation.password}\n`);
    await skipPreface(channel, mark);
    if (withPassword) await skipPreface(channel, started);
    return channel;
  }

  /** @param place address and port that the host is asked to connect to */
  async #channel(
    open: (client: SshClient, done: (error: Error | undefined, channel: Duplex) => void) => void,
    place?: string,
  ): Promise<Duplex> {
    const client = await this.current();
    return await new Promise((resolve, reject) => {
      const fail = (error: unknown): void => reject(channelError(this.host.name, error, place));
      try {
        const began = performance.now();
        open(client, (error, channel) => {
          if (error !== undefined && error !== null) return fail(error);
          sessionsOf(client).measured(performance.now() - began);
          closeWithoutDelay(channel);
          resolve(channel);
        });
      } catch (error) {
        fail(error);
      }
    });
  }

  token(why?: Text): Promise<string | null> {
    return this.secrets.token(this.host, why);
  }

  usesSudo(): boolean {
    return this.#usesSudo;
  }

  allowsUnverified(doubt: Doubt): Promise<boolean> {
    return this.secrets.consents.toUnverified(this.host, doubt);
  }

  async forward(address: string, port: number, { relay = true }: ForwardOptions = {}): Promise<Duplex> {
    try {
      return await this.#channel(
        (client, done) => client.forwardOut('127.0.0.1', 0, address, port, done),
        endpoint(address, port),
      );
    } catch (error) {
      if (!relay || !isForwardingRefused(error)) throw error;
      return await openRelay(await this.current(), this.host.name, address, port).catch(
        (failure: unknown) => {
          // The relay's advice is to allow forwarding, which sshd already does.
          const isDenied = error instanceof RaftyardError && isUnexplained(error.cause);
          throw isDenied && isForwardingRefused(failure) ? error : failure;
        },
      );
    }
  }

  async http(request: HttpRequest): Promise<HttpResponse> {
    return await this.#routeOf(request).http(request);
  }

  async httpStream(request: HttpRequest, body?: Readable): Promise<IncomingMessage> {
    return await this.#routeOf(request).stream(request, body);
  }

  prepare(target: HttpTarget, count: number, until?: Promise<void>): void {
    if (this.host.unmanaged !== undefined) return;
    const route = this.#tokens.of({ withToken: this.host.token !== undefined, ...target });
    if (target.listener === undefined) (route?.transport ?? this.#transportTo(target)).prepare(count, until);
    else this.#proven.prepare(target.port, target.listener, count, until);
  }

  #routeOf(request: HttpRequest): Pick<HttpTransport, 'http' | 'stream'> {
    return this.#unmanaged.of(request) ?? this.#tokens.of(request) ?? this.#transportTo(request);
  }

  #transportTo({ address = '127.0.0.1', port, listener }: HttpTarget): HttpTransport {
    if (listener !== undefined) return this.#proven.transportTo(port, listener);
    const place = endpoint(address, port);
    const transport =
      this.#transports.get(place) ??
      new HttpTransport(
        this.host.name,
        (options) => this.forward(address, port, options),
        (request) => curlRequest(this, request),
      );
    this.#transports.set(place, transport);
    return transport;
  }
}
