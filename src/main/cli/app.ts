/** Runs a single command: its output, prompts and cancellation. */

import { once } from 'node:events';
import PQueue from 'p-queue';
import {
  type Offers,
  type Operation,
  offersOf,
  requireOffered,
  withRunnableHints,
} from '../../shared/availability.js';
import { clean } from '../../shared/clean.js';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import { type AddressConsent, addressConsentText } from '../../shared/features/connect/consent.js';
import { jsonParts, toJson } from '../../shared/json.js';
import type { NewClusterQuestion } from '../../shared/live/identity.js';
import type { IssueCode } from '../../shared/plan/issue-codes.js';
import { repeatedIssue } from '../../shared/plan/issue-text.js';
import { isAboutNodeNames } from '../../shared/plan/node-names.js';
import type { Plan } from '../../shared/plan/types.js';
import { quote } from '../../shared/shell/quote.js';
import { withDocument } from '../../shared/text/actions.js';
import type { Hosts } from '../../shared/text/by-host.js';
import { hostsIn, type Language, type Message, msg, plural, type Text } from '../../shared/text/index.js';
import type { SshClientName, Topology } from '../../shared/topology/types.js';
import type { ConnectorPrompts, Consent, HostKeyQuestion } from '../host/types.js';
import type { ClusterOperations } from '../operations/cluster.js';
import { fileError } from '../store/file-error.js';
import { documentListener } from './document-listener.js';
import { EXIT, exitCodeOf, InvalidTopology } from './exit.js';
import { withHostNames } from './host-names.js';
import type { Io } from './io.js';
import { findingLine } from './print/findings.js';
import { Screen } from './print/screen.js';
import { type Style, styleFor } from './print/style.js';
import type { Services } from './services.js';
import { passphrases, type VaultOptions, vaultPath } from './vault.js';

/** Options common to all commands. */
export interface CommonOptions extends VaultOptions {
  readonly json?: boolean;
  readonly color?: boolean;
  readonly yes?: boolean;
  /** Only for the commands that declare it. */
  readonly dryRun?: boolean;
  readonly verbose?: boolean;
  /** Name of a production cluster: its confirmation, given in advance. */
  readonly production?: string;
  readonly acceptNewHostKeys?: boolean;
  readonly allowSecretReferences?: boolean;
  readonly allowPlainHttp?: boolean;
  readonly allowUnverifiedAgents?: boolean;
  readonly acceptNewCluster?: boolean;
  readonly sshClient?: SshClientName;
}

const WRITTEN_AT_ONCE = 256 * 1024;
const NO_HOSTS: Hosts = new Map();

export class App {
  readonly json: boolean;
  readonly dryRun: boolean;
  /** Standard output, for the result. */
  readonly out: Screen;
  /** Standard error, for everything else: prompts, progress, errors. */
  readonly err: Screen;
  readonly style: Style;
  readonly errStyle: Style;
  /** While set, Ctrl-C does not cancel the running work. */
  completing = false;
  /** The files of the documents that the command has read, by cluster ID. */
  readonly documents = new Map<string, string>();
  /** The notes that plans have shown, for commands that make several plans. */
  readonly noted = new Set<string>();
  /** The codes of the issues that have been printed. An error refers to them instead of repeating them. */
  readonly #told = new Set<IssueCode>();
  /** Notes that are printed when the command ends, each once. */
  readonly #notices = new Map<string, Message>();
  readonly #abort = new AbortController();
  readonly #questions = new PQueue({ concurrency: 1 });
  #cluster: Promise<ClusterOperations> | undefined;
  /** What the cluster of the command's first document offers. */
  #offers: Offers | undefined;
  /** The hosts by which the output names the nodes of the command's only document. */
  #hosts: Hosts = NO_HOSTS;

  constructor(
    readonly io: Io,
    readonly services: Services,
    readonly options: CommonOptions,
    readonly language: Language,
    private readonly operation?: Operation,
  ) {
    const wanted = options.color !== false;
    const dumb = io.env['TERM'] === 'dumb';
    this.json = options.json === true;
    this.dryRun = options.dryRun === true;
    this.style = styleFor(io.stdout, io.env, language, wanted, this.#readyToCopy);
    this.errStyle = styleFor(io.stderr, io.env, language, wanted, this.#readyToCopy);
    this.out = new Screen(io.stdout, false, this.style);
    this.err = new Screen(io.stderr, io.stderr.isTTY && !dumb, this.errStyle);
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Notes a document that the command has read. @throws RaftyardError blocked or usage if its cluster cannot run the command */
  readonly onDocument = (topology: Topology, file: string, hosts: Hosts): void => {
    const offers = offersOf(topology);
    this.documents.set(topology.id, file);
    this.#hosts = this.documents.size === 1 ? hosts : NO_HOSTS;
    if (this.operation !== undefined) requireOffered(this.operation, offers);
    // An adoption's hints are for the managed cluster, and a watch fits them to each of its clusters.
    if (this.operation !== 'adopt' && this.operation !== 'watch') this.#offers ??= offers;
  };

  /** The hosts by which the output names nodes; none in JSON. */
  get hosts(): Hosts {
    return this.json ? NO_HOSTS : this.#hosts;
  }

  /** Notes a plan that is about to be printed. */
  onPlan(plan: Plan): void {
    if (isAboutNodeNames(plan)) this.#hosts = NO_HOSTS;
  }

  /** Returns output with only the hints that the command's cluster can follow. */
  readonly #fitted = <T>(value: T): T => withRunnableHints(value, this.#offers);

  /** Like `#fitted`, for text. If the command has read one document, the commands about it name it, and its nodes are named by their hosts. */
  readonly #readyToCopy = <T>(value: T): T => {
    const [file, ...others] = this.documents.values();
    const fitted = withHostNames(this.#fitted(value), this.#hosts, this.operation);
    return file === undefined || others.length > 0 ? fitted : withDocument(fitted, quote(file));
  };

  interrupt(): void {
    this.#abort.abort(new RaftyardError('cancelled', msg`cancelled`));
  }

  /**
   * Writes a JSON result to standard output. `npm run json-schema` takes its schema from the type of the value at each call.
   * @typeParam _Command the command's name, as in `result<'snapshot save'>(…)`
   */
  result<_Command extends string>(value: object): void {
    this.io.stdout.write(`${toJson(this.#fitted(value), 2)}\n`);
  }

  /** Like {@link result}, for a value with long lists: holds only a part of its JSON in memory. */
  async largeResult<_Command extends string>(value: object): Promise<void> {
    let pending = '';
    for (const part of jsonParts(this.#fitted(value), 3)) {
      pending += part;
      if (pending.length < WRITTEN_AT_ONCE) continue;
      this.io.stdout.write(pending);
      pending = '';
      await this.io.stdout.written();
      this.signal.throwIfAborted();
    }
    this.io.stdout.write(`${pending}\n`);
  }

  /** Writes a JSON event as one line; its type is part of the schema in the same way. */
  event<const Event extends { readonly type: string }>(value: Event): void {
    this.io.stdout.write(`${toJson(this.#fitted(value))}\n`);
  }

  /** Writes a message to standard error, except with `--json`. */
  notify(text: Text): void {
    if (!this.json) this.err.line(text);
  }

  /** Ends a preview that is not a plan. */
  notifyUnchanged(): void {
    this.notify(msg`Nothing was changed.`);
  }

  /** Writes an additional note to standard error. */
  note(text: Text): void {
    this.err.line(`${this.errStyle('yellow', msg`note:`)} ${this.errStyle.say(text)}`);
  }

  /** Writes a note when the command ends, after its result or its error. */
  noteLast(text: Message): void {
    this.#notices.set(JSON.stringify(text), text);
  }

  /** Records that an issue of a plan has been printed, with its hint. */
  markTold(code: IssueCode): void {
    this.#told.add(code);
  }

  /** Returns the text of an error, or a reference to the issue that it repeats if that has been printed. */
  untold(text: Text): Text {
    const code = repeatedIssue(text);
    return code !== undefined && this.#told.has(code)
      ? msg`stopped because of the issue ${code} above`
      : text;
  }

  /** Fails early if a command needs confirmation and there is neither `--yes` nor a terminal. @throws RaftyardError usage */
  requireConfirmable(yes: boolean | undefined, what: string): void {
    if (yes === true || this.dryRun || this.io.interactive) return;
    throw new RaftyardError('usage', msg`${what} requires confirmation, but no terminal is attached`, {
      hint: msg`Use --yes to confirm in advance.`,
    });
  }

  /** @param byDefault the meaning of an empty answer */
  confirm(question: Message, byDefault = false): Promise<boolean> {
    return this.#one(() => this.#agreed(question, byDefault));
  }

  async #agreed(question: Message, byDefault = false): Promise<boolean> {
    const answer = await this.io.ask(`${this.errStyle.say(question)} ${byDefault ? '[Y/n]' : '[y/N]'} `);
    if (answer === null) return false;
    return answer.trim() === '' ? byDefault : /^(y|yes|是)$/i.test(answer.trim());
  }

  /** Prompts for a line of text; null if there is none. */
  askText(question: Message): Promise<string | null> {
    return this.#one(() => this.io.ask(`${this.errStyle.say(question)} `));
  }

  /** @throws RaftyardError usage if the session is not interactive, or the name does not match */
  async #confirmName(name: string, effects: readonly Message[]): Promise<boolean> {
    const { production, yes } = this.options;
    if (production === name) return true;
    if (production !== undefined)
      throw new RaftyardError('usage', msg`the cluster is named ${name}, not ${production}`);
    for (const effect of effects) this.err.line(effect);
    if (yes === true || !this.io.interactive)
      throw new RaftyardError(
        'usage',
        msg`${name} is a production cluster, so this action requires confirmation`,
        {
          hint: msg`Review the plan, then confirm with the cluster name: --production NAME. --yes does not cover this.`,
        },
      );
    return (
      (await this.askText(msg`${name} is a production cluster. Type its name to continue:`))?.trim() === name
    );
  }

  /** Prompts for a secret without echo; null if none was entered. */
  askSecret(question: Message): Promise<string | null> {
    return this.#one(() => this.io.askHidden(`${this.errStyle.say(question)} `));
  }

  /** Runs prompts one after the other, since hosts are connected in parallel. */
  #one<T>(ask: () => Promise<T>): Promise<T> {
    return this.#questions.add(async () => {
      this.signal.throwIfAborted();
      try {
        return await this.err.aside(ask);
      } catch (error) {
        // Ctrl-C at a prompt cancels the command, not only the connection that asked.
        this.interrupt();
        throw error;
      }
    });
  }

  async #consentTo(address: AddressConsent): Promise<Consent> {
    const { allowSecretReferences = false, allowPlainHttp = false } = this.options;
    if ((address.secrets.length === 0 || allowSecretReferences) && (!address.plainHttp || allowPlainHttp))
      return 'given';
    if (!this.io.interactive) return 'nobody';
    return await this.#one(async () => {
      for (const line of addressConsentText(address)) this.err.line(line);
      return (await this.#agreed(msg`Allow this connection, now and in the future?`)) ? 'given' : 'refused';
    });
  }

  async #consentToUnverified(doubt: Text): Promise<Consent> {
    if (this.options.allowUnverifiedAgents === true) return 'given';
    if (!this.io.interactive) {
      this.note(msg`${doubt}. It gets no token; if you trust it, use --allow-unverified-agents`);
      return 'nobody';
    }
    return await this.#one(async () => {
      this.err.line(doubt);
      const agreed = await this.#agreed(msg`Send it the ACL token, now and in the future?`);
      return agreed ? 'given' : 'refused';
    });
  }

  async #confirmCluster(question: NewClusterQuestion): Promise<boolean> {
    if (this.options.yes === true || !this.io.interactive) return false;
    const { finding, effect } = (await import('../../shared/live/identity.js')).newClusterText(question);
    this.err.line(finding);
    for (const { name, address, id } of question.servers)
      this.err.line(clean(`  ${name}  ${address}  ${id}`));
    this.err.line(effect);
    return await this.confirm(msg`Accept the new cluster?`);
  }

  #trustKeys(keys: readonly HostKeyQuestion[]): Promise<boolean> {
    return this.#one(async () => {
      const { hostKeyLines } = await import('./print/consent.js');
      for (const line of hostKeyLines(keys, this.errStyle)) this.err.line(line);
      return await this.#agreed(
        plural(keys.length, msg`Trust and save this key?`, msg`Trust and save these keys?`),
      );
    });
  }

  /** Prints a server's banner, and waits until the login continues or the command is cancelled. */
  async #showHeldLogin(host: string, banner: string, ended: AbortSignal): Promise<void> {
    await this.#one(async () => {
      if (ended.aborted) return;
      this.err.foreign(
        `${this.errStyle.say(msg`${host} is holding the login. Its SSH server says:`)}\n${banner}`,
      );
      this.err.line(msg`Waiting for ${host}. Press Ctrl-C to cancel.`);
    });
    const over = AbortSignal.any([ended, this.signal]);
    if (!over.aborted) await once(over, 'abort');
  }

  get prompts(): ConnectorPrompts {
    const isUserPresent = this.io.interactive && !this.json;
    const accepts = this.options.acceptNewHostKeys === true;
    const asks = this.io.interactive && !accepts;
    return {
      hostKey: async (key) => (asks ? await this.#trustKeys([key]) : accepts),
      ...(asks ? { hostKeys: (keys: readonly HostKeyQuestion[]) => this.#trustKeys(keys) } : {}),
      consent: async (question) => {
        if (question.address !== undefined) return await this.#consentTo(question.address);
        if (question.unverified !== undefined) return await this.#consentToUnverified(question.unverified);
        const { acceptNewHostKeys, allowSecretReferences } = this.options;
        const released = question.hosts.some(({ secrets }) => secrets.length > 0);
        // Neither option grants permission to use this computer's ssh.
        const options = released ? allowSecretReferences : acceptNewHostKeys;
        if (options === true && !question.hosts.some(({ openssh }) => openssh)) return 'given';
        if (!this.io.interactive) return 'nobody';
        return await this.#one(async () => {
          const { consentLines } = await import('./print/consent.js');
          for (const line of consentLines(question, this.errStyle)) this.err.line(line);
          const agreed = await this.#agreed(
            released
              ? msg`Allow sending them, now and in the future?`
              : question.hosts.some(({ openssh }) => openssh)
                ? msg`Allow this connection method, now and in the future?`
                : msg`Trust and save these keys?`,
          );
          return agreed ? 'given' : 'refused';
        });
      },
      ...(isUserPresent && {
        heldLogin: ({ host, banner }, ended) => this.#showHeldLogin(host, banner, ended),
      }),
      secret: async (question) => {
        if (!this.io.interactive) return null;
        return await this.askSecret(msg`${question.host}: ${question.prompt}:`);
      },
    };
  }

  /** Returns the cluster operations, loaded when a command first needs them. */
  cluster(): Promise<ClusterOperations> {
    this.#cluster ??= this.services.cluster({
      prompts: this.prompts,
      confirmName: (name, effects) => this.#confirmName(name, effects),
      identity: {
        accepts: this.options.acceptNewCluster === true,
        confirm: (question) => this.#confirmCluster(question),
        note: (text) => this.note(text),
      },
      sshClient: () => this.options.sshClient ?? 'builtin',
      secrets: {
        keyring: null,
        vault: vaultPath(this.options),
        documentOf: (cluster) => this.documents.get(cluster),
        notice: (text) => this.noteLast(text),
        passphrase: passphrases(this.options, {
          signal: this.signal,
          interactive: this.io.interactive,
          askSecret: (question) => this.askSecret(question),
          line: (text) => this.err.line(text),
          notify: (text) => this.notify(text),
        }),
      },
      onPreflight: (hosts) => {
        if (!this.json) this.err.setLive([this.errStyle.say(msg`Checking ${hostsIn(hosts)}…`)]);
        return () => this.err.setLive([]);
      },
    });
    return this.#cluster;
  }

  /** Prints the remaining notes, and closes the connections to hosts. */
  async close(): Promise<void> {
    this.err.setLive([]);
    for (const text of this.#notices.values()) this.note(text);
    await (await this.#cluster?.catch(() => undefined))?.connections.close();
  }

  /**
   * Prints an error, as text and with `--json` also as JSON, and returns its exit code. Prints a stack trace only with RAFTYARD_DEBUG=1.
   */
  fail(error: unknown): number {
    const stopped = this.signal.aborted;
    const envelope = toEnvelope(stopped ? new RaftyardError('cancelled', msg`cancelled`) : error);
    if (error instanceof InvalidTopology && !stopped)
      for (const finding of error.findings) this.err.line(findingLine(error.file, finding, this.errStyle));
    if (this.json) this.event({ type: 'error', error: envelope });
    const rendered = this.errStyle.say(envelope);
    const text = this.untold(envelope.message);
    const [message, isTold] = [this.errStyle.say(text), text !== envelope.message];
    const host = rendered.host === undefined || isTold ? '' : ` (${rendered.host})`;
    const hint = rendered.hint === undefined || isTold ? '' : ` — ${rendered.hint}`;
    this.err.line(`${this.errStyle('red', msg`error:`)} ${message}${host}${hint}`);
    if (this.io.env['RAFTYARD_DEBUG'] === '1' && error instanceof Error) this.err.foreign(error.stack ?? '');
    return exitCodeOf(envelope.code);
  }
}

/**
 * Runs a command and returns its exit code, whatever it throws. The first Ctrl-C cancels, the second exits immediately. A failure to write
 * the output does not stop the command, but is reported as an error at the end.
 */
export async function perform(app: App, work: (app: App) => Promise<number>): Promise<number> {
  let notified = false;
  const stop = app.io.onInterrupt((isRepeated) => {
    if (app.signal.aborted || (app.completing && notified)) {
      if (isRepeated) app.io.abandon(EXIT.cancelled);
      return;
    }
    if (app.completing) {
      notified = true;
      app.err.line(msg`This can no longer be cancelled. Press Ctrl-C again to stop immediately.`);
      return;
    }
    app.err.line(msg`Cancelling. Press Ctrl-C again to stop immediately.`);
    app.interrupt();
  });
  try {
    const code = await documentListener.run(app.onDocument, () => work(app));
    const failure = await app.io.stdout.written();
    if (failure !== null) throw fileError(msg`cannot write to standard output`, failure);
    return code;
  } catch (error) {
    return app.fail(error);
  } finally {
    await app.close();
    stop();
  }
}
