/** Shows questions of connections in the window: host keys, consent, secrets and held logins. */
import { randomUUID } from 'node:crypto';
import type { Answer, Question } from '../../shared/ipc/index.js';
import type { NewClusterQuestion } from '../../shared/live/identity.js';
import type { Message, Text } from '../../shared/text/index.js';
import type { SecretOptions } from '../engine/types.js';
import type { ConnectorPrompts, Consent, ConsentQuestion, SecretQuestion } from '../host/types.js';
import { formsOf, readPassphrase } from '../store/secrets/passphrase-file.js';
import type { Outbox, SomeHandlers } from './gateway.js';

/** Stores secrets that the user agreed to keep. */
export interface SecretKeeper {
  /** Whether secrets can be stored for later runs. */
  readonly durable: boolean;
  get(name: string): string | null | Promise<string | null>;
  set(name: string, secret: string): void | Promise<void>;
  forget(name?: string): void;
}

type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never;

/** Not by host name: different documents may use the same name. */
const nameOf = ({ kind, boundTo = '' }: Pick<SecretQuestion, 'kind' | 'boundTo'>): string =>
  `${kind} ${boundTo}`;

export class Questions implements ConnectorPrompts {
  onAnswer: (() => void) | undefined;
  readonly #open = new Map<string, (answer: Answer) => void>();
  readonly #outbox: Outbox;
  readonly #keeper: SecretKeeper;
  /** Secrets already requested in this run: a stored secret that was rejected is not used again. */
  readonly #tried = new Set<string>();
  /** Answers that are reused in this run until a question says that they were rejected. */
  #accepted = new Map<string, string>();
  readonly #onSecret: (secret: string) => void;
  readonly #passphraseFile: string | null;

  /**
   * @param onSecret receives every secret, so that logs can redact it
   * @param passphraseFile has the vault's passphrase
   */
  constructor(
    outbox: Outbox,
    keeper: SecretKeeper,
    onSecret: (secret: string) => void,
    passphraseFile: string | null = null,
  ) {
    this.#outbox = outbox;
    this.#keeper = keeper;
    this.#onSecret = onSecret;
    this.#passphraseFile = passphraseFile;
  }

  /** Returns questions that are shown in another place, and share the accepted answers with these. */
  in(outbox: Outbox): Questions {
    const other = new Questions(outbox, this.#keeper, this.#onSecret, this.#passphraseFile);
    other.#accepted = this.#accepted;
    other.onAnswer = () => this.onAnswer?.();
    return other;
  }

  answer(id: string, answer: Answer): void {
    this.#open.get(id)?.(answer);
    if (answer !== null) this.onAnswer?.();
  }

  /** Ends every open question without an answer, because its window is closed. */
  withdrawAll(): void {
    for (const settle of [...this.#open.values()]) settle(null);
  }

  forget(): void {
    this.#keeper.forget();
    this.#tried.clear();
    this.#accepted.clear();
  }

  async hostKey(question: Parameters<ConnectorPrompts['hostKey']>[0]): Promise<boolean> {
    const { host, address, port, keyType, fingerprint } = question;
    const answer = await this.#ask({ kind: 'host-key', host, address, port, keyType, fingerprint });
    return answer !== null && 'accept' in answer && answer.accept;
  }

  async consent(question: ConsentQuestion): Promise<Consent> {
    const answer = await this.#ask({ kind: 'consent', ...question });
    return answer !== null && 'accept' in answer && answer.accept ? 'given' : 'refused';
  }

  async heldLogin(
    login: { readonly host: string; readonly banner: string },
    ended: AbortSignal,
  ): Promise<void> {
    await this.#ask({ kind: 'held-login', ...login }, ended);
  }

  warn(text: Text): void {
    this.#outbox.send('connection:warning', { text });
  }

  async secret(question: SecretQuestion): Promise<string | null> {
    const once = question.boundTo === undefined;
    const name = nameOf(question);
    const useKept = !once && !(question.rejected ?? this.#tried.has(name));
    if (!once) this.#tried.add(name);
    const stored = useKept ? (this.#accepted.get(name) ?? this.#keeper.get(name)) : null;
    // With nothing stored, ask in the same tick, so that a window that closes now withdraws the question.
    const kept = stored === null ? null : await stored;
    if (kept !== null) {
      this.#onSecret(kept);
      return kept;
    }
    const { host, kind: secret, prompt } = question;
    const answer = await this.#ask({
      kind: 'secret',
      host,
      secret,
      prompt,
      canKeep: !once && this.#keeper.durable,
    });
    if (answer === null || !('secret' in answer)) return null;
    await this.remember(question, answer);
    return answer.secret;
  }

  readonly latestToken = (boundTo: string, kind: SecretQuestion['kind'] = 'token'): string | undefined =>
    this.#accepted.get(nameOf({ kind, boundTo }));

  reuse(question: Pick<SecretQuestion, 'kind' | 'boundTo'>, secret: string): void {
    this.#accepted.set(nameOf(question), secret);
    this.#tried.delete(nameOf(question));
  }

  /** Records the user's answer to a question. */
  async remember(
    question: SecretQuestion,
    { secret, keep }: { readonly secret: string; readonly keep: boolean },
  ): Promise<void> {
    this.#onSecret(secret);
    if (question.boundTo === undefined) return;
    if (question.rejected !== undefined || this.#accepted.has(nameOf(question)))
      this.#accepted.set(nameOf(question), secret);
    if (keep && this.#keeper.durable) await this.#keeper.set(nameOf(question), secret);
    else if (question.rejected !== undefined) this.#keeper.forget(nameOf(question));
  }

  /** Asks for the passphrase of a vault or recovery kit, which is never stored beyond this run. */
  readonly passphrase: SecretOptions['passphrase'] = async (of, path, wrong) => {
    const file = wrong === null && (of === 'vault' || of === 'new-vault') ? this.#passphraseFile : null;
    const answer =
      file === null
        ? await this.#ask({ kind: 'passphrase', of, path, wrong: wrong !== null })
        : { secret: readPassphrase(file) };
    if (answer === null || !('secret' in answer)) return null;
    for (const form of formsOf(answer.secret)) this.#onSecret(form);
    return answer.secret;
  };

  /** Returns non-interactive prompts that grant no consent. Each stored secret is tried once per host. */
  readonly unattended = (onAsked?: () => void): ConnectorPrompts => {
    const tried = new Set<string>();
    return {
      latestToken: this.latestToken,
      hostKey: async () => {
        onAsked?.();
        return false;
      },
      consent: async ({ optional }) => {
        onAsked?.();
        // The window asks when the cluster is opened.
        return optional === true ? 'refused' : 'nobody';
      },
      secret: async (question) => {
        onAsked?.();
        const name = nameOf(question);
        const attempt = `${question.host} ${name}`;
        const useKept = question.boundTo !== undefined && !tried.has(attempt);
        tried.add(attempt);
        const kept = useKept ? (this.#accepted.get(name) ?? (await this.#keeper.get(name))) : null;
        if (kept !== null) this.#onSecret(kept);
        return kept;
      },
    };
  };

  readonly confirmName = async (cluster: string, effects: readonly Message[]): Promise<boolean> => {
    const answer = await this.#ask({ kind: 'production', cluster, effects });
    return answer !== null && 'accept' in answer && answer.accept;
  };

  readonly confirmCluster = async (question: NewClusterQuestion): Promise<boolean> => {
    const answer = await this.#ask({ kind: 'new-cluster', ...question });
    return answer !== null && 'accept' in answer && answer.accept;
  };

  /** @param ended withdraws the question */
  #ask(question: WithoutId<Question>, ended?: AbortSignal): Promise<Answer> {
    const id = randomUUID();
    ended?.addEventListener('abort', () => this.answer(id, null), { once: true });
    return new Promise((done) => {
      this.#open.set(id, (answer) => {
        this.#open.delete(id);
        this.#outbox.send('question:withdrawn', { id });
        done(answer);
      });
      this.#outbox.send('question', { ...question, id });
    });
  }
}

export function questionHandlers(questions: Questions) {
  return {
    'question:answer': ({ id, answer }) => {
      questions.answer(id, answer);
    },
  } satisfies SomeHandlers;
}
