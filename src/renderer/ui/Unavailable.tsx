/** What pages show where the token or the connection does not reach. None of it is an error. */
import { Button } from '@mantine/core';
import { LockKeyhole } from 'lucide-react';
import type { ReactNode } from 'react';
import type { AddressFeature, Unavailable } from '../../shared/live/types.js';
import { type Message, msg } from '../../shared/text/index.js';
import { askAdoption, importOverSsh } from '../commands/connection.js';
import { useSay } from '../i18n/index.js';
import { useByAddress, useUnavailable } from '../stores/connection.js';
import { EditConnection, EmptyState } from './parts.js';
import styles from './parts.module.css';
import { useSentence } from './problem-text.js';

/** Says above a page what it lacks, and which permission or step provides it; with `plain`, inside a dialog. */
export function UnavailableNote({
  feature,
  plain = false,
}: {
  readonly feature: AddressFeature;
  readonly plain?: boolean;
}) {
  const sentence = useSentence();
  const reason = useUnavailable(feature);
  if (reason === undefined) return null;
  return (
    <div className={styles.unavailable} data-testid={`unavailable-${feature}`}>
      <LockKeyhole size={15} aria-hidden />
      <p>
        <strong>{sentence(reason.message)}</strong> <span className="muted">{sentence(reason.hint)}</span>
      </p>
      {!plain && <EditConnection size="compact-sm" variant="subtle" />}
    </div>
  );
}

/** Takes the place of content of which nothing is available. */
export function UnavailablePage({ reason }: { readonly reason: Unavailable }) {
  const sentence = useSentence();
  return (
    <EmptyState
      icon={<LockKeyhole size={26} />}
      title={sentence(reason.message)}
      text={sentence(reason.hint)}
    >
      <EditConnection variant="default" />
    </EmptyState>
  );
}

/** Takes the place of a page that only a managed cluster has, and offers the next step towards it. */
export function NeedsAdoption({ icon, title }: { readonly icon: ReactNode; readonly title: Message }) {
  const say = useSay();
  const byAddress = useByAddress();
  return (
    <EmptyState
      icon={icon}
      title={say(title)}
      text={say(
        byAddress
          ? msg`This cluster is connected by address, so Raftyard cannot reach its hosts. Import it over SSH, then adopt it.`
          : msg`Raftyard watches and backs up the imported agents, but does not change them until you adopt them.`,
      )}
    >
      <Button onClick={byAddress ? importOverSsh : askAdoption} data-testid="needs-adoption">
        {say(byAddress ? msg`Import over SSH…` : msg`Adopt…`)}
      </Button>
    </EmptyState>
  );
}
