import { Button, Checkbox, Modal, PasswordInput, TextInput } from '@mantine/core';
import { type ReactNode, useRef, useState } from 'react';
import { useTranslation } from 'react-i18next';
import type { Answer, Question } from '../../../shared/ipc/index.js';
import { useSay } from '../../i18n/index.js';
import { type Position, positionIn, useQuestions } from '../../stores/questions.js';
import { ConsentDialog } from './ConsentDialog.js';
import styles from './hosts.module.css';

/** Shows the next pending question, one at a time, above all other dialogs. */
export function QuestionDialogs() {
  const { t } = useTranslation('hosts');
  const { queue, answer } = useQuestions();
  const [question] = queue;
  const before = useRef<Position | null>(null);
  const position = positionIn(
    before.current,
    queue.map((entry) => entry.id),
  );
  before.current = position;
  if (question === undefined || position === null) return null;
  const more =
    position.all > 1 ? (
      <span className={styles.muted} data-testid="question-position">
        {t('position', { number: position.number, all: position.all })}
      </span>
    ) : null;
  if (question.kind === 'production')
    return (
      <ProductionDialog
        key={question.id}
        question={question}
        onAnswer={(accept) => void answer(question.id, { accept })}
      />
    );
  // The key gives each question its own dialog, so that input for one question never appears in the next.
  return question.kind === 'host-key' ? (
    <HostKeyDialog
      key={question.id}
      question={question}
      more={more}
      onAnswer={(accept) => void answer(question.id, { accept })}
    />
  ) : question.kind === 'consent' ? (
    <ConsentDialog
      key={question.id}
      question={question}
      more={more}
      onAnswer={(accept) => void answer(question.id, { accept })}
    />
  ) : question.kind === 'passphrase' ? (
    <PassphraseDialog
      key={question.id}
      question={question}
      onAnswer={(given) => void answer(question.id, given)}
    />
  ) : (
    <SecretDialog
      key={question.id}
      question={question}
      more={more}
      onAnswer={(given) => void answer(question.id, given)}
    />
  );
}

interface ProductionDialogProps {
  readonly question: Extract<Question, { kind: 'production' }>;
  onAnswer(accept: boolean): void;
}

/** Says what is about to happen to a production cluster, and has its name typed. */
function ProductionDialog({ question: { cluster: name, effects }, onAnswer }: ProductionDialogProps) {
  const say = useSay();
  const { t } = useTranslation(['hosts', 'plan']);
  const [typed, setTyped] = useState('');
  return (
    <Modal
      opened
      onClose={() => onAnswer(false)}
      zIndex={300}
      title={<strong>{t('production', { name })}</strong>}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (typed === name) onAnswer(true);
        }}
      >
        <div data-testid="production-effects">
          {effects.map(say).map((effect, index) => (
            <p key={effect} className={styles.text}>
              {index === 0 ? <strong>{effect}</strong> : effect}
            </p>
          ))}
        </div>
        <TextInput
          data-autofocus
          label={t('plan:typeName', { name })}
          value={typed}
          onChange={(event) => setTyped(event.currentTarget.value)}
          data-testid="production-name"
        />
        <div className="dialog-buttons">
          <Button variant="default" onClick={() => onAnswer(false)}>
            {t('cancel')}
          </Button>
          <Button type="submit" color="red" disabled={typed !== name}>
            {t('go')}
          </Button>
        </div>
      </form>
    </Modal>
  );
}

interface HostKeyDialogProps {
  readonly question: Extract<Question, { kind: 'host-key' }>;
  readonly more: ReactNode;
  onAnswer(accept: boolean): void;
}

/** Asks whether to trust an unknown host key. Enter and Escape refuse it. */
function HostKeyDialog({ question, more, onAnswer }: HostKeyDialogProps) {
  const { t } = useTranslation('hosts');
  const { host, address, port, keyType, fingerprint } = question;
  const file = keyType.replace(/^(ssh-|ecdsa-sha2-).*$/, (_, family: string) =>
    family === 'ecdsa-sha2-' ? 'ecdsa' : keyType === 'ssh-ed25519' ? 'ed25519' : 'rsa',
  );
  return (
    <Modal
      opened
      onClose={() => onAnswer(false)}
      zIndex={300}
      closeOnClickOutside={false}
      withCloseButton={false}
      title={
        <span className={styles.title}>
          <strong>{t('keyTitle', { host })}</strong> {more}
        </span>
      }
    >
      <p className={styles.text}>{t('keyText', { address, port })}</p>
      <div className={styles.fingerprint}>
        <span>{keyType}</span>
        <code data-testid="fingerprint">{fingerprint}</code>
      </div>
      <p className={styles.text}>{t('keyCheck')}</p>
      <pre className={styles.command}>{`ssh-keygen -lf /etc/ssh/ssh_host_${file}_key.pub`}</pre>
      <div className="dialog-buttons">
        <Button variant="default" data-autofocus onClick={() => onAnswer(false)} data-testid="refuse-key">
          {t('refuse')}
        </Button>
        <Button onClick={() => onAnswer(true)} data-testid="trust-key">
          {t('trust')}
        </Button>
      </div>
    </Modal>
  );
}

interface PassphraseDialogProps {
  readonly question: Extract<Question, { kind: 'passphrase' }>;
  onAnswer(answer: Answer): void;
}

/** Minimum passphrase length, as enforced by the main process: short passphrases can be guessed. */
const LEAST = 10;

/**
 * Asks for the passphrase of a vault or a recovery kit; a new one is entered twice. It is sent to the main process and stored nowhere else.
 */
function PassphraseDialog({ question, onAnswer }: PassphraseDialogProps) {
  const { t } = useTranslation('hosts');
  const [secret, setSecret] = useState('');
  const [again, setAgain] = useState('');
  const isNew = question.of === 'new-vault' || question.of === 'new-kit';
  const short = [...secret].length < LEAST;
  const other = again !== '' && again !== secret;
  const ready = isNew ? !short && again === secret : secret !== '';
  const toggle = { 'aria-label': t('showSecret') };
  return (
    <Modal
      opened
      onClose={() => onAnswer(null)}
      zIndex={300}
      closeOnClickOutside={false}
      withCloseButton={false}
      title={<strong>{t(`passphrase.title.${question.of}`)}</strong>}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (ready) onAnswer({ secret, keep: false });
        }}
      >
        <p className={styles.hint}>{t(`passphrase.text.${question.of}`)}</p>
        <p className={styles.path}>{question.path}</p>
        <PasswordInput
          data-autofocus
          label={t('passphrase.label')}
          description={isNew ? t('passphrase.least', { count: LEAST }) : undefined}
          error={question.wrong && secret === '' ? t('passphrase.wrong') : undefined}
          value={secret}
          autoComplete="off"
          visibilityToggleButtonProps={toggle}
          onChange={(event) => setSecret(event.currentTarget.value)}
          data-testid="passphrase-input"
        />
        {isNew && (
          <PasswordInput
            mt="sm"
            label={t('passphrase.again')}
            error={other ? t('passphrase.other') : undefined}
            value={again}
            autoComplete="off"
            visibilityToggleButtonProps={toggle}
            onChange={(event) => setAgain(event.currentTarget.value)}
            data-testid="passphrase-again"
          />
        )}
        <div className="dialog-buttons">
          <Button variant="default" onClick={() => onAnswer(null)}>
            {t('cancel')}
          </Button>
          <Button type="submit" disabled={!ready} data-testid="passphrase-submit">
            {t('go')}
          </Button>
        </div>
      </form>
    </Modal>
  );
}

interface SecretDialogProps {
  readonly question: Extract<Question, { kind: 'secret' }>;
  readonly more: ReactNode;
  onAnswer(answer: Answer): void;
}

/** Asks for a password or passphrase. It is sent to the main process and kept nowhere else: not in the document, not in a store. */
function SecretDialog({ question, more, onAnswer }: SecretDialogProps) {
  const { t } = useTranslation('hosts');
  const say = useSay();
  const [secret, setSecret] = useState('');
  const [keep, setKeep] = useState(false);
  return (
    <Modal
      opened
      onClose={() => onAnswer(null)}
      zIndex={300}
      closeOnClickOutside={false}
      withCloseButton={false}
      title={
        <span className={styles.title}>
          <strong>{t(`secret.${question.secret}`, { host: question.host })}</strong> {more}
        </span>
      }
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          onAnswer({ secret, keep });
        }}
      >
        <PasswordInput
          data-autofocus
          label={say(question.prompt)}
          value={secret}
          autoComplete="off"
          visibilityToggleButtonProps={{ 'aria-label': t('showSecret') }}
          onChange={(event) => setSecret(event.currentTarget.value)}
          data-testid="secret-input"
        />
        {question.canKeep ? (
          <Checkbox
            mt="md"
            label={t('keep')}
            checked={keep}
            onChange={(event) => setKeep(event.currentTarget.checked)}
          />
        ) : question.secret === 'answer' ? null : (
          <p className={styles.hint}>{t('sessionOnly')}</p>
        )}
        <div className="dialog-buttons">
          <Button variant="default" onClick={() => onAnswer(null)}>
            {t('cancel')}
          </Button>
          <Button type="submit" data-testid="secret-submit">
            {t('go')}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
