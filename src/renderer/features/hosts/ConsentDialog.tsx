import type { ReactNode } from 'react';
import type { Question } from '../../../shared/ipc/index.js';
import { english, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import styles from './hosts.module.css';
import { PromptDialog } from './PromptDialog.js';

interface ConsentDialogProps {
  readonly question: Extract<Question, { kind: 'consent' }>;
  readonly more: ReactNode;
  onAnswer(accept: boolean): void;
}

const consentTitles = (document: string) => ({
  secrets: msg`May “${document}” send these secrets?`,
  keys: msg`Do you know the hosts of “${document}”?`,
  openssh: msg`May “${document}” use this computer’s ssh?`,
});

const CONSENT_TEXT = {
  secrets: msg`The document refers to secrets on this computer. They are sent to the hosts below only. Agree only if you trust the source of the document.`,
  keys: msg`This computer does not know these hosts yet; the document contains their keys. Trust them only if you trust the source of the document.`,
  openssh: msg`The document has this computer’s ssh connect to these hosts. Your SSH configuration may run programs for them. Agree only if you trust where the document comes from.`,
};

/** Asks once per document for secrets, this computer's `ssh` and new host keys. Enter and Escape refuse. */
export function ConsentDialog({ question, more, onAnswer }: ConsentDialogProps) {
  const say = useSay();
  const { document = say(msg`this document`), hosts } = question;
  const about = hosts.some(({ secrets }) => secrets.length > 0)
    ? 'secrets'
    : hosts.some(({ openssh }) => openssh)
      ? 'openssh'
      : 'keys';
  return (
    <PromptDialog
      size="lg"
      title={consentTitles(document)[about]}
      more={more}
      confirm={{ label: msg`Agree and remember`, testId: 'give-consent' }}
      refuse={{ label: msg`Do not connect`, testId: 'refuse-consent' }}
      onConfirm={() => onAnswer(true)}
      onCancel={() => onAnswer(false)}
    >
      <p className={styles.text}>{say(CONSENT_TEXT[about])}</p>
      <ul className={styles.consents} data-testid="consents">
        {hosts.map(({ host, user, address, port, fingerprints, unknown, secrets, openssh }) => (
          <li key={host}>
            <strong>{host}</strong> {say(msg`${user}@${address} port ${port}`)}
            {fingerprints.map((fingerprint) => (
              <span key={fingerprint}>
                <code>{fingerprint}</code> {unknown ? say(msg`new host key`) : null}
              </span>
            ))}
            {secrets.map((secret) => (
              <span key={english(secret)}>← {say(secret)}</span>
            ))}
            {openssh && <span>{say(msg`through this computer’s ssh`)}</span>}
          </li>
        ))}
      </ul>
    </PromptDialog>
  );
}
