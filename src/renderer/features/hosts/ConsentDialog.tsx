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
  unverified: msg`Send the ACL token to this agent?`,
  address: msg`Allow “${document}” to use this address?`,
  secrets: msg`Allow “${document}” to send these secrets?`,
  keys: msg`Trust the hosts in “${document}”?`,
  openssh: msg`Allow “${document}” to use this computer’s ssh?`,
});

const CONSENT_TEXT = {
  unverified: msg`Whoever runs it can use the token. Allow this only if you know that it is your cluster’s agent.`,
  address: msg`Allow this only if you know the address and trust the source of the document.`,
  secrets: msg`The document references secrets on this computer. They are sent only to the hosts below. Allow this only if you trust the source of the document.`,
  keys: msg`These hosts are not trusted on this computer yet, and the document supplies their keys. Trust them only if you trust the source of the document.`,
  openssh: msg`The document connects to these hosts with this computer’s ssh, and your SSH configuration can run programs. Allow this only if you trust the source of the document.`,
};

function subjectOf({
  hosts,
  address,
  unverified,
}: ConsentDialogProps['question']): keyof typeof CONSENT_TEXT {
  if (unverified !== undefined) return 'unverified';
  if (address !== undefined) return 'address';
  if (hosts.some(({ secrets }) => secrets.length > 0)) return 'secrets';
  return hosts.some(({ openssh }) => openssh) ? 'openssh' : 'keys';
}

/** Asks once for an address, secrets, this computer's `ssh`, new host keys or an unverified agent. Enter and Escape refuse. */
export function ConsentDialog({ question, more, onAnswer }: ConsentDialogProps) {
  const say = useSay();
  const { document = say(msg`this document`), hosts, address: connection, unverified } = question;
  const about = subjectOf(question);
  return (
    <PromptDialog
      size="lg"
      title={consentTitles(document)[about]}
      more={more}
      withoutCluster
      confirm={{ label: msg`Allow and remember`, testId: 'give-consent' }}
      refuse={{
        label: unverified ? msg`Continue without the token` : msg`Do not connect`,
        testId: 'refuse-consent',
      }}
      onConfirm={() => onAnswer(true)}
      onCancel={() => onAnswer(false)}
    >
      <p className={styles.text}>{say(CONSENT_TEXT[about])}</p>
      <ul className={styles.consents} data-testid="consents">
        {unverified && <li>{say(unverified)}</li>}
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
