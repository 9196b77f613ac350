/** What pages show where the token or the connection does not reach. None of it is an error. */
import { Button } from '@mantine/core';
import { LockKeyhole } from 'lucide-react';
import type { ReactNode } from 'react';
import type { AddressFeature, Unavailable } from '../../shared/live/types.js';
import { type Message, msg } from '../../shared/text/index.js';
import { importOverSsh } from '../commands/connection.js';
import { useSay } from '../i18n/index.js';
import { useCan, useUnavailable } from '../stores/connection.js';
import { EditConnection, EmptyState } from './parts.js';
import styles from './parts.module.css';
import { useSentence } from './problem-text.js';

/** Shows the step that provides a feature. Its ACL rule, if it has one, is set as code. */
export function Needed({ hint }: Pick<Unavailable, 'hint'>) {
  const text = useSay()(hint);
  const [rule] = hint.values;
  if (typeof rule !== 'string') return <span className="muted">{text}</span>;
  const [before, after] = text.split(rule);
  return (
    <span className="muted">
      {before}
      <code className={styles.rule}>{rule}</code>
      {after}
    </span>
  );
}

/** Says above a page what it lacks, and which permission or step provides it. */
export function UnavailableNote({ feature }: { readonly feature: AddressFeature }) {
  const sentence = useSentence();
  const reason = useUnavailable(feature);
  if (reason === undefined) return null;
  return (
    <div className={styles.unavailable} data-testid={`unavailable-${feature}`}>
      <LockKeyhole size={15} aria-hidden />
      <p>
        <strong>{sentence(reason.message)}</strong> <Needed hint={reason.hint} />
      </p>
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
      text={<Needed hint={reason.hint} />}
    >
      <EditConnection variant="default" />
    </EmptyState>
  );
}

interface NeedsAdoptionProps {
  readonly icon: ReactNode;
  readonly title: Message;
  /** What the page can do for any cluster. */
  readonly children?: ReactNode;
}

/** Takes the place of content that only a managed cluster has, and names the next step. The Adopt button is the top bar's. */
export function NeedsAdoption({ icon, title, children }: NeedsAdoptionProps) {
  const say = useSay();
  const adoptable = useCan('adopt');
  return (
    <EmptyState
      icon={icon}
      title={say(title)}
      text={say(
        adoptable
          ? msg`Raftyard watches and backs up the imported agents, but does not change them until you choose Adopt in the top bar.`
          : msg`This cluster is connected by address, so Raftyard cannot reach its hosts. Import it over SSH, then adopt it.`,
      )}
    >
      {!adoptable && (
        <Button onClick={importOverSsh} data-testid="import-over-ssh">
          {say(msg`Import over SSH…`)}
        </Button>
      )}
      {children}
    </EmptyState>
  );
}
