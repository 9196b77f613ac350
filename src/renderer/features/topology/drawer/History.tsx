import { Button } from '@mantine/core';
import type { Operation } from '../../../../shared/plan/operation.js';
import type { RecordedRun } from '../../../../shared/run/history.js';
import { endOf, operationOf, unreadNote } from '../../../../shared/run/history.js';
import { changesIn, dateTimeText, durationText, msg } from '../../../../shared/text/index.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { useRead } from '../../../lib/queries.js';
import { useDocument, validText } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';
import { Connect, Dot, EmptyState, ErrorNote } from '../../../ui/parts.js';
import { RehearsalReport } from '../../../ui/Twin.js';
import styles from './drawer.module.css';

/** Lists who changed the cluster, newest first. Queries the hosts only while the cluster is watched. */
export function History() {
  const say = useSay();
  const watching = useLive((state) => state.watching);
  const document = useDocument((state) => state.key);
  if (watching) return <Recorded key={document} />;
  return (
    <EmptyState
      title={say(msg`Connect to view run history`)}
      text={say(msg`The hosts record who changed the cluster, when, and with what result.`)}
    >
      <Connect size="compact-sm" variant="default" />
    </EmptyState>
  );
}

function Recorded() {
  const say = useSay();
  const {
    data: found,
    error,
    loading,
    again,
  } = useRead(['history'], (task) => call('cluster:history', { task, text: validText() }));
  if (error !== null && !loading)
    return (
      <ErrorNote error={error}>
        <Button size="compact-xs" variant="default" onClick={() => void again()}>
          {say(msg`Try again`)}
        </Button>
      </ErrorNote>
    );
  if (found === undefined) return <p className={styles.waiting}>{say(msg`Querying the hosts…`)}</p>;
  const all = [...found.runs, ...(found.rehearsals ?? [])].sort((a, b) => b.at.localeCompare(a.at));
  return (
    <>
      {found.unread.length > 0 && <p className={styles.waiting}>{say(unreadNote(found))}</p>}
      {all.length === 0 ? (
        <EmptyState
          title={say(msg`No history yet`)}
          text={say(msg`The hosts record who changed the cluster, when, and with what result.`)}
        />
      ) : (
        <ol className={styles.list} data-testid="history">
          {all.map((one) =>
            'run' in one ? (
              <Row key={one.run} past={one} />
            ) : (
              <li key={one.at} className={styles.event}>
                <When at={one.at} />
                <RehearsalReport report={one} />
              </li>
            ),
          )}
        </ol>
      )}
    </>
  );
}

const TONES = { done: 'good', partial: 'warn', failed: 'bad', cancelled: 'muted' } as const;

const HISTORY_OPERATION_LABELS = {
  apply: msg`Apply`,
  destroy: msg`Destroy`,
  recovery: msg`Recovery`,
  upgrade: msg`Upgrade`,
  images: msg`Image transfer`,
  'key-rotation': msg`Key rotation`,
  adoption: msg`Adoption`,
  'adoption-undo': msg`Adoption undone`,
  'docker-install': msg`Docker installation`,
  'token-reset': msg`Token reset`,
  restore: msg`Restore`,
  start: msg`Start`,
  stop: msg`Stop`,
  restart: msg`Restart`,
  maintenance: msg`Maintenance`,
  token: msg`Management token`,
  consul: msg`Consul command`,
  deregister: msg`Instance removal`,
  keys: msg`Key/value`,
  leadership: msg`Transfer leadership`,
};

/** Operations whose title already begins with their name. */
const TITLED: ReadonlySet<Operation> = new Set(['restore', 'start', 'stop', 'restart', 'leadership']);

function Row({ past }: { readonly past: RecordedRun }) {
  const say = useSay();
  const { at, who, plan, image, what, titles = what, end } = past;
  const operation = operationOf(past);
  const details = titles.map(say).join(' · ');
  const facts = [
    say(endOf(past)),
    ...(end === undefined
      ? []
      : [
          ...(plan === '' ? [] : [say(changesIn(end.changed))]),
          durationText(Date.parse(end.at) - Date.parse(at)),
        ]),
    who,
    ...(plan === '' ? [] : [say(msg`plan ${plan.slice(0, 8)}`), image]),
  ];
  return (
    <li className={styles.event}>
      <When at={at} />
      <Dot tone={end === undefined ? 'warn' : TONES[end.result]} />
      <span className={styles.problemText}>
        {TITLED.has(operation) && titles.length > 0 ? (
          <strong>{details}</strong>
        ) : (
          <>
            <strong>{say(HISTORY_OPERATION_LABELS[operation])}</strong> {details}
          </>
        )}
        <span className={styles.cause}>{facts.join(' · ')}</span>
      </span>
    </li>
  );
}

function When({ at }: { readonly at: string }) {
  const language = useLanguage();
  return (
    <time dateTime={at} className={styles.time}>
      {dateTimeText(at, language)}
    </time>
  );
}
