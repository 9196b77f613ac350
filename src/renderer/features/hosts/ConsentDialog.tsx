import type { ReactNode } from 'react';
import { addressConsentText } from '../../../shared/features/connect/consent.js';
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
  address: msg`Allow “${document}” to use this address?`,
  secrets: msg`Allow “${document}” to send these secrets?`,
  keys: msg`Trust the hosts in “${document}”?`,
  openssh: msg`Allow “${document}” to use this computer’s ssh?`,
});

const CONSENT_TEXT = {
  address: msg`Allow this only if you know the address and trust the source of the document.`,
  secrets: msg`The document references secrets on this computer. They are sent only to the hosts below. Allow this only if you trust the source of the document.`,
  keys: msg`These hosts are not trusted on this computer yet, and the document supplies their keys. Trust them only if you trust the source of the document.`,
  openssh: msg`The document connects to these hosts with this computer’s ssh, and your SSH configuration can run programs. Allow this only if you trust the source of the document.`,
};

/** Asks once per document for an address, secrets, this computer's `ssh` and new host keys. Enter and Escape refuse. */
export function ConsentDialog({ question, more, onAnswer }: ConsentDialogProps) {
  const say = useSay();
  const { document = say(msg`this document`), hosts, address: connection } = question;
  const about = connection
    ? 'address'
    : hosts.some(({ secrets }) => secrets.length > 0)
      ? 'secrets'
      : hosts.some(({ openssh }) => openssh)
        ? 'openssh'
        : 'keys';
  return (
    <PromptDialog
      size="lg"
      title={consentTitles(document)[about]}
      more={more}
      confirm={{ label: msg`Allow and remember`, testId: 'give-consent' }}
      refuse={{ label: msg`Do not connect`, testId: 'refuse-consent' }}
      onConfirm={() => onAnswer(true)}
      onCancel={() => onAnswer(false)}
    >
      <p className={styles.text}>{say(CONSENT_TEXT[about])}</p>
      <ul className={styles.consents} data-testid="consents">
        {connection && (
          <li>
            <strong>{connection.url}</strong>
            {addressConsentText(connection).map((line) => (
              <span key={english(line)}>{say(line)}</span>
            ))}
          </li>
        )}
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
