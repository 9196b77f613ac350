/** Consent for a document to use this computer's secrets and `ssh`, by host. Requested once for all of its hosts, and stored. */
import { RaftyardError } from '../../../shared/errors.js';
import type { ConsentHost } from '../../../shared/ipc/types.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import type { Host, SshClientName } from '../../../shared/topology/types.js';
import { sha256 } from '../../lib/sha256.js';
import { hostPattern, trustKey } from '../../store/known-hosts.js';
import { addLines, textOf } from '../../store/lines.js';
import type { ConnectorPrompts, Consent, Doubt, HostKeyQuestion, RegistryAccount } from '../types.js';
import { type KeyConsents, type KeyFiles, knownKeys, printOf } from './host-keys.js';
import { KeyQuestions } from './key-questions.js';
import { readsThisComputer, sourceOf } from './references.js';

/** A secret that a document references and that is to be sent to a host. */
export interface SecretRelease {
  readonly reference: string;
  /** Set for the password of a registry user: the host's engine logs in with it. */
  readonly registry?: Pick<RegistryAccount, 'registry' | 'user'>;
  /** Set for an ACL token: the address that the host sends it to, if the document sets `httpApi`. */
  readonly httpApi?: string;
}

export interface ConsentOptions {
  readonly prompts: ConnectorPrompts;
  readonly files: KeyFiles;
  readonly document: { readonly id: string; readonly name: string } | undefined;
  /** The document's hosts, with their effective addresses. */
  readonly hosts: () => readonly Host[];
  /** Account that their engines pull with, if the document names one. */
  readonly registry: RegistryAccount | undefined;
  /** The user's own choice of a client. */
  readonly client: SshClientName;
}

/** Returns whether only the document, not the user, selects `ssh` for a host. */
export const asksForOpenSsh = ({ ssh }: Host, own: SshClientName): boolean =>
  ssh.client === 'openssh' && own !== 'openssh';

interface Wanted extends ConsentHost {
  /** Lines to store if the user agrees. */
  readonly lines: readonly string[];
  readonly trust: () => Promise<void>;
}

/** Returns the target that a consent is bound to: login user, address, port and host key. */
export const targetOf = ({ address, ssh }: Host, fingerprint: string): string =>
  `${ssh.user}@${hostPattern(address, ssh.port)} ${fingerprint}`;

/** Returns the scope of a consent to an ACL token. It includes the API address, which the document's author controls. */
export const tokenRelease = (reference: string, { httpApi }: Pick<Host, 'httpApi'>): SecretRelease => ({
  reference,
  ...(httpApi === undefined ? {} : { httpApi }),
});

/** Appends the host's HTTP API address, if the document sets one, to a consent's target. */
const withApi = (target: string, { httpApi }: Pick<Host, 'httpApi'>): string =>
  httpApi === undefined ? target : `${target} api ${httpApi}`;

function labelOf({ reference, registry, httpApi }: SecretRelease): Message {
  if (registry !== undefined)
    return msg`${sourceOf(reference)}, for ${registry.user} at the registry ${registry.registry}`;
  return httpApi === undefined
    ? sourceOf(reference)
    : msg`${sourceOf(reference)}, for the HTTP API at ${httpApi}`;
}

const accountOf = ({ registry }: SecretRelease): string =>
  registry === undefined ? '' : `${registry.user}@${registry.registry}`;

const same = (one: SecretRelease, other: SecretRelease): boolean =>
  one.reference === other.reference && accountOf(one) === accountOf(other) && one.httpApi === other.httpApi;

/** Stored in place of a secret reference for consent to use this computer's `ssh`. */
const OPENSSH = 'client:openssh';

/** A refusal also answers the other requests of the same operation. */
const REFUSAL_MS = 30_000;

/** Consents of one document: stores those given, and asks for missing ones. */
export class Consents implements KeyConsents {
  readonly newKeys: KeyQuestions;
  readonly #options: ConsentOptions;
  /** Host key fingerprints verified in this session, by host name. */
  readonly #proven = new Map<string, string>();
  readonly #keyQuestions = new Set<Promise<unknown>>();
  /** The outcome of each doubt in this session, by its line. */
  readonly #doubts = new Map<string, Promise<boolean>>();
  #asking: Promise<{ readonly consent: Consent; readonly hosts: readonly Wanted[] }> | null = null;

  constructor(options: ConsentOptions) {
    this.#options = options;
    this.newKeys = new KeyQuestions(options.prompts, () => options.hosts().map(({ name }) => name));
  }

  prove(host: Host, fingerprint: string): void {
    if (fingerprint !== '') this.newKeys.presented(host.name);
    this.#proven.set(host.name, fingerprint);
  }

  /** Returns the verified host key of a host; empty before verification. */
  provenKey(host: Host): string {
    return this.#proven.get(host.name) ?? '';
  }

  /** Returns whether the user trusts a host key that no source confirms. */
  async toNewKey(question: HostKeyQuestion): Promise<boolean> {
    const answer = this.newKeys.ask(question);
    this.#keyQuestions.add(answer);
    return await answer.finally(() => this.#keyQuestions.delete(answer));
  }

  /** Returns whether a host key that only the document lists is accepted. */
  async toPinnedKey(host: Host): Promise<boolean> {
    this.newKeys.presented(host.name);
    const consent = await this.#ask(host, () => knownKeys(host, this.#options.files).stored.length > 0);
    // Without a terminal, running the document implies trust in its keys, but no secret is released.
    return consent !== 'refused';
  }

  /**
   * Waits for consent to send a secret to a host with a verified key, or from here to the registry itself (host null).
   * @throws RaftyardError auth-failed if it is not given
   */
  async toRelease(host: Host | null, release: SecretRelease): Promise<void> {
    if (this.releasedTo(host, release)) return;
    const consent =
      host === null
        ? await this.#askForRegistry(release)
        : await this.#ask(
            host,
            () => this.releasedTo(host, release),
            this.#line(host, this.provenKey(host), release),
            release,
          );
    if (consent === 'given') return;
    const where =
      host === null
        ? (release.registry?.registry ?? '')
        : msg`${host.ssh.user}@${host.address} port ${host.ssh.port}`;
    throw new RaftyardError('auth-failed', msg`${sourceOf(release.reference)} was not sent to ${where}`, {
      ...(host === null ? {} : { host: host.name }),
      hint: msg`This needs your confirmation, once, in a terminal or in the app${suggest('allow-secret-references')}.`,
    });
  }

  /**
   * Waits for consent to use this computer's `ssh` for a host, as the document requests. Its configuration may run programs with the host's
   * address and user.
   * @throws RaftyardError auth-failed if it is not given
   */
  async toOpenSsh(host: Host): Promise<void> {
    const settled = (): boolean => this.#given(this.#clientLine(host));
    if (settled() || (await this.#ask(host, settled, this.#clientLine(host))) === 'given') return;
    throw new RaftyardError(
      'auth-failed',
      msg`the document uses this computer’s ssh to connect, which needs confirmation`,
      {
        host: host.name,
        hint: msg`Confirm once, in a terminal or in the app, or select OpenSSH yourself${suggest('openssh')}.`,
      },
    );
  }

  /** Returns whether tokens may go to a program that cannot be verified. Consent is given before a document exists, so it is bound to none. */
  toUnverified(host: Host, { subject, reason }: Doubt): Promise<boolean> {
    const line = JSON.stringify(['', `unverified:${subject}`, '', targetOf(host, this.provenKey(host))]);
    const decide = async (): Promise<boolean> => {
      if (this.#given(line)) return true;
      const question = { hosts: [], unverified: msg`${host.name}: ${reason}` };
      if ((await this.#options.prompts.consent?.(question)) !== 'given') return false;
      await addLines(this.#file, [line]);
      return true;
    };
    const outcome = this.#doubts.get(line) ?? decide();
    this.#doubts.set(line, outcome);
    // The window keeps its connections, and must ask again for the next search.
    const forget = (): void => void this.#doubts.delete(line);
    outcome.then((allowed) => allowed || setTimeout(forget, REFUSAL_MS).unref(), forget);
    return outcome;
  }

  /** Returns whether the user has already agreed. */
  releasedTo(host: Host | null, release: SecretRelease): boolean {
    if (host === null) return this.#given(this.#lineFor(release, ''));
    const keys = [this.provenKey(host), ...knownKeys(host, this.#options.files).stored.map(printOf)];
    return keys.some((key) => key !== '' && this.#given(this.#line(host, key, release)));
  }

  #given(line: string): boolean {
    const lines = textOf(this.#file).split('\n');
    return this.#options.document === undefined
      ? // A host that is tried without a document: consents given for it in any document count.
        lines.some((one) => one.endsWith(line.slice(line.indexOf(','))))
      : lines.includes(line);
  }

  /**
   * Returns a hash of all hosts of the document with their keys and HTTP API addresses, so that stored consent is not reused for other
   * hosts.
   */
  get everyHost(): string {
    const targets = this.#options.hosts().map((host) => {
      const { stored, pinned } = knownKeys(host, this.#options.files);
      return withApi(
        targetOf(host, (stored.length > 0 ? stored : pinned).map(printOf).sort().join(' ')),
        host,
      );
    });
    return sha256(targets.sort().join('\n'));
  }

  get #file(): string {
    return `${this.#options.files.trustStore}-consents`;
  }

  #line(host: Host, key: string, release: SecretRelease): string {
    return this.#lineFor(release, withApi(targetOf(host, key), release));
  }

  #lineFor(release: SecretRelease, target: string): string {
    return JSON.stringify([this.#options.document?.id ?? '', release.reference, accountOf(release), target]);
  }

  /** Binds the consent to the host as the built-in client would reach it: its key is not known before `ssh` runs. */
  #clientLine({ address, ssh }: Host): string {
    return this.#lineFor({ reference: OPENSSH }, `${ssh.user}@${hostPattern(address, ssh.port)}`);
  }

  /**
   * Asks about everything that is pending for the document, one question at a time.
   * @param line what is stored if the user agrees; absent: a host key
   */
  async #ask(host: Host, settled: () => boolean, line?: string, release?: SecretRelease): Promise<Consent> {
    for (;;) {
      this.#asking ??= this.#question(host, release).finally(() => {
        this.#asking = null;
      });
      const asked = await this.#asking;
      if (settled()) return 'given';
      // Another host's question may have omitted this one, because its key was not known then.
      const mine = asked.hosts.find((one) => one.host === host.name);
      if (mine !== undefined && (line === undefined || mine.lines.includes(line))) return asked.consent;
    }
  }

  async #question(host: Host, release: SecretRelease | undefined) {
    // Hosts whose key question is open are then included in this question.
    while (this.#keyQuestions.size > 0) await Promise.allSettled(this.#keyQuestions);
    const all = this.#options.hosts();
    const hosts = [host, ...all.filter(({ name }) => name !== host.name)]
      .map((one) => this.#wanted(one, one === host ? release : undefined))
      .filter(({ unknown, secrets, openssh }) => unknown || secrets.length > 0 || openssh);
    const order = all.map(({ name }) => name);
    hosts.sort((a, b) => order.indexOf(a.host) - order.indexOf(b.host));
    const consent = await this.#put(hosts.map(({ lines: _lines, trust: _trust, ...shown }) => shown));
    if (consent === 'given') {
      for (const { trust } of hosts) await trust();
      await addLines(
        this.#file,
        hosts.flatMap(({ lines }) => lines),
      );
    }
    return { consent, hosts };
  }

  async #askForRegistry(release: SecretRelease): Promise<Consent> {
    const { registry = '', user = '' } = release.registry ?? {};
    const [address = '', port = '443'] = registry.split(/:(?=\d+$)/);
    const consent = await this.#put([
      {
        host: registry,
        user,
        address,
        port: Number(port),
        fingerprints: [],
        unknown: false,
        secrets: [labelOf(release)],
        openssh: false,
      },
    ]);
    if (consent === 'given') await addLines(this.#file, [this.#lineFor(release, '')]);
    return consent;
  }

  async #put(hosts: readonly ConsentHost[]): Promise<Consent> {
    const { prompts, document } = this.#options;
    const named = document === undefined ? {} : { document: document.name };
    return (await prompts.consent?.({ ...named, hosts })) ?? 'nobody';
  }

  /** Returns the items that need consent for a host; none while its key is unknown. */
  #wanted(host: Host, own: SecretRelease | undefined): Wanted {
    const { files } = this.#options;
    const { stored, pinned } = knownKeys(host, files);
    const { address, ssh, token } = host;
    const proven = this.provenKey(host);
    const unknown = stored.length === 0 && pinned.length > 0;
    const known = proven === '' ? stored.slice(0, 1).map(printOf) : [proven];
    const fingerprints = unknown ? pinned.map(printOf) : known;
    const referred = [ssh.password, ssh.sudoPassword].filter(readsThisComputer);
    const releases: SecretRelease[] = [...new Set(referred)].map((reference) => ({ reference }));
    const sent = readsThisComputer(token) ? tokenRelease(token, host) : undefined;
    if (sent !== undefined && !releases.some((one) => same(one, sent))) releases.push(sent);
    const { registry } = this.#options;
    if (readsThisComputer(registry?.reference)) releases.push({ reference: registry.reference, registry });
    if (own !== undefined && !releases.some((one) => same(one, own))) releases.push(own);
    const client = this.#clientLine(host);
    const openssh = asksForOpenSsh(host, this.#options.client) && !this.#given(client);
    const open = fingerprints.length === 0 ? [] : releases.filter((one) => !this.releasedTo(host, one));
    return {
      host: host.name,
      user: ssh.user,
      address,
      port: ssh.port,
      fingerprints,
      unknown,
      secrets: open.map(labelOf),
      openssh,
      lines: [
        ...(openssh ? [client] : []),
        ...open.flatMap((one) => [
          ...fingerprints.map((key) => this.#line(host, key, one)),
          // Consent to pull through a host includes the registry itself.
          ...(one.registry === undefined ? [] : [this.#lineFor(one, '')]),
        ]),
      ],
      trust: async () => {
        if (unknown)
          for (const { type, key } of pinned) await trustKey(files.trustStore, address, ssh.port, type, key);
      },
    };
  }
}
