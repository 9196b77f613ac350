/** Opens one SSH connection: verifies the host key, then tries the login methods in order. */
import { connect } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import ssh2, {
  type AnyAuthMethod,
  type Client,
  type ConnectConfig,
  type KeyboardInteractiveAuthMethod,
} from 'ssh2';
import { RaftyardError, toEnvelope } from '../../../shared/errors.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { trustKey } from '../../store/known-hosts.js';
import { forSsh2, offerTo } from './algorithms.js';
import { authMethods } from './auth-methods.js';
import { destinationText, explain } from './dial-errors.js';
import { type KeyFiles, knownKeys, preferredAlgorithms, presentedKey, verifyHostKey } from './host-keys.js';
import { LoginClock } from './login-clock.js';
import type { Route } from './route.js';
import type { Secrets } from './secrets.js';
import { ServerHello } from './server-hello.js';
import { shortenLogin } from './short-login.js';

export interface DialOptions {
  readonly files: KeyFiles;
  readonly secrets: Secrets;
  readonly timeoutMs: number;
  /** A channel through a jump host, instead of a new socket. */
  readonly through?: { readonly channel: Duplex; readonly via: string };
  readonly signal?: AbortSignal | undefined;
}

const KEEPALIVE_MS = 10_000;
const KEEPALIVE_MAX = 3;

/**
 * Connects and logs in.
 * @throws RaftyardError host-unreachable, timeout, host-key-unknown, host-key-changed, host-key-revoked, auth-failed, cancelled
 */
export async function dial(route: Route, options: DialOptions): Promise<Client> {
  const { host } = route;
  const methods = authMethods(route, options.secrets);
  const { consents } = options.secrets;
  const offer = offerTo(preferredAlgorithms(knownKeys(host, options.files)));
  const client = new ssh2.Client();
  const socket =
    options.through?.channel ?? connect({ host: host.address, port: host.ssh.port, noDelay: true });
  const hello = new ServerHello();
  const tried: Text[] = [];
  let refusal: RaftyardError | null = null;
  let hasKey = false;
  let settled = false;
  let verifiedKey: Buffer | undefined;
  let giveUp = (_error: RaftyardError): void => undefined;
  const clock = new LoginClock({
    host: host.name,
    place: destinationText(host, options.through?.via),
    timeoutMs: options.timeoutMs,
    prompts: options.secrets.prompts,
    hint: route.hint,
    fail: (error) => giveUp(error),
  });
  /** Returns the next applicable login method; the timeout is paused while the user is asked for a secret. */
  const nextMethod = async (partial: boolean): Promise<AnyAuthMethod | null> => {
    for (let auth = methods.shift(); auth !== undefined; auth = methods.shift()) {
      clock.stop();
      const method = await auth.make({ partial }).finally(() => clock.start());
      if (method === null) continue;
      if (method instanceof RaftyardError) {
        tried.push(msg`(${method.text})`);
        continue;
      }
      tried.push(auth.name);
      hasKey = method.type === 'publickey';
      return method.type === 'keyboard-interactive' ? waitingForAnswers(method) : method;
    }
    return null;
  };
  /** Also pauses the timeout while the user answers the server's own questions. */
  const waitingForAnswers = (method: KeyboardInteractiveAuthMethod): KeyboardInteractiveAuthMethod => ({
    ...method,
    prompt: (name, instructions, lang, prompts, finish) => {
      clock.stop();
      method.prompt(name, instructions, lang, prompts, (answers) => {
        clock.start();
        finish(answers);
      });
    },
  });
  const config: ConnectConfig = {
    sock: socket as Readable,
    username: host.ssh.user,
    // Replaced by our own timeout, which is paused while the user is asked about the host key.
    readyTimeout: 0,
    keepaliveInterval: KEEPALIVE_MS,
    keepaliveCountMax: KEEPALIVE_MAX,
    algorithms: forSsh2(offer),
    hostVerifier: (key: Buffer, verdict: (accepted: boolean) => void) => {
      // Each renewal of the session's keys asks again. ssh2 corrupts a busy connection unless it gets the answer at once.
      if (verifiedKey !== undefined) return verdict(key.equals(verifiedKey));
      clock.stop();
      // ssh2 throws if the answer comes after the connection has ended.
      const answer = (accepted: boolean): void => {
        if (!settled) verdict(accepted);
      };
      const presented = presentedKey(key);
      const remember = (): Promise<void> =>
        trustKey(
          options.files.trustStore,
          host.address,
          host.ssh.port,
          presented.type,
          key.toString('base64'),
        );
      verifyHostKey(host, presented, options.files, consents, remember).then(
        (problem) => {
          clock.start();
          if (problem === null) {
            consents.prove(host, presented.fingerprint);
            verifiedKey = Buffer.from(key);
          }
          refusal = problem;
          answer(problem === null);
        },
        (error: unknown) => {
          refusal = new RaftyardError(
            'io',
            msg`the host key could not be checked: ${toEnvelope(error).message}`,
            { host: host.name },
          );
          answer(false);
        },
      );
    },
    authHandler: (left, partial, done) => {
      // `none` comes first, as in ssh: some servers need nothing else (Tailscale SSH), and sshd does not count it as a failure.
      if (left === null) {
        done({ type: 'none', username: host.ssh.user });
        return;
      }
      clock.refused();
      nextMethod(partial === true).then(
        (method) => done(method === null ? (false as never) : method),
        (error: unknown) => {
          refusal =
            error instanceof RaftyardError
              ? error
              : new RaftyardError(
                  'auth-failed',
                  msg`${host.ssh.user} could not log in: ${toEnvelope(error).message}`,
                  { host: host.name },
                );
          done(false as never);
        },
      );
    },
  };
  return await new Promise<Client>((resolve, reject) => {
    const fail = (error: Error & { level?: string }): void => {
      // The agent is gone or cannot sign: ssh2 continues with the next method automatically.
      if (settled) return;
      if (error.level === 'agent') {
        tried.push(msg`(${error.message})`);
        return;
      }
      settled = true;
      clock.end();
      options.signal?.removeEventListener('abort', abort);
      client.end();
      client.destroy();
      const reason = refusal ?? explain(error, { route, via: options.through?.via, tried, offer, hello });
      // A rejected secret is requested again next time.
      if (reason.code === 'auth-failed') options.secrets.forget(host);
      reject(reason);
    };
    const abort = (): void => fail(new RaftyardError('cancelled', msg`cancelled`, { host: host.name }));
    options.signal?.addEventListener('abort', abort, { once: true });
    giveUp = fail;
    client.on('banner', (text) => clock.heard(text));
    clock.start();
    // Every running command listens for `close`.
    client.setMaxListeners(0);
    client.once('ready', () => {
      settled = true;
      clock.end();
      options.signal?.removeEventListener('abort', abort);
      client.removeListener('error', fail);
      // Later errors also emit `close`; without a listener they would end the process.
      client.on('error', () => undefined);
      resolve(client);
    });
    client.on('error', fail);
    client.once('close', () =>
      fail(Object.assign(new Error('connection closed before login'), { code: 'ECONNRESET' })),
    );
    client.on('error', () => undefined);
    client.connect(config);
    shortenLogin(client, () => hasKey);
    // The client has paused the socket by now: neither misses the first bytes.
    hello.listenTo(socket);
    if (options.signal?.aborted === true) abort();
  });
}
