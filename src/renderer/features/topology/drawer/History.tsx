import { Button } from '@mantine/core';
import { useCallback, useEffect, useState } from 'react';
import { useTranslation } from 'react-i18next';
import type { RecordedRun } from '../../../../shared/run/history.js';
import { endOf, operationOf, type History as Runs, unreadNote } from '../../../../shared/run/history.js';
import { changesIn, dateTimeText, durationText } from '../../../../shared/text/index.js';
import { useLanguage, useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { useTask } from '../../../lib/tasks.js';
import { useDocument } from '../../../stores/document.js';
import { useLive } from '../../../stores/live.js';
import { Connect, Dot, EmptyState, ErrorNote } from '../../../ui/parts.js';
import { RehearsalReport } from '../../../ui/Twin.js';
import styles from './drawer.module.css';

/** Lists who changed the cluster, latest first. Asks hosts only while the user has the cluster watched. */
export function History() {
  const { t } = useTranslation('findings');
  const watching = useLive((state) => state.watching);
  const document = useDocument((state) => state.key);
  if (watching) return <Recorded key={document} />;
  return (
    <EmptyState title={t('history.unread')} text={t('history.about')}>
      <Connect size="compact-sm" variant="default" />
    </EmptyState>
  );
}

function Recorded() {
  const { t } = useTranslation('findings');
  const say = useSay();
  const { error, run, cancel } = useTask('history');
  const [found, setFound] = useState<Runs | null>(null);
  const read = useCallback(
    () =>
      void run((task) => call('cluster:history', { task, text: useDocument.getState().text })).then(setFound),
    [run],
  );
  useEffect(() => {
    read();
    return cancel;
  }, [read, cancel]);
  if (error !== null)
    return (
      <ErrorNote error={error}>
        <Button size="compact-xs" variant="default" onClick={read}>
          {t('history.again')}
        </Button>
      </ErrorNote>
    );
  if (found === null) return <p className={styles.waiting}>{t('history.reading')}</p>;
  const all = [...found.runs, ...(found.rehearsals ?? [])].sort((a, b) => b.at.localeCompare(a.at));
  return (
    <>
      {found.unread.length > 0 && <p className={styles.waiting}>{say(unreadNote(found))}</p>}
      {all.length === 0 ? (
        <EmptyState title={t('history.none')} text={t('history.about')} />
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

function Row({ past }: { readonly past: RecordedRun }) {
  const { t } = useTranslation('findings');
  const say = useSay();
  const { at, who, plan, image, what, titles = what, end } = past;
  const facts = [
    say(endOf(past)),
    ...(end === undefined
      ? []
      : [
          ...(plan === '' ? [] : [say(changesIn(end.changed))]),
          durationText(Date.parse(end.at) - Date.parse(at)),
        ]),
    who,
    ...(plan === '' ? [] : [t('history.plan', { id: plan.slice(0, 8) }), image]),
  ];
  return (
    <li className={styles.event}>
      <When at={at} />
      <Dot tone={end === undefined ? 'warn' : TONES[end.result]} />
      <span className={styles.problemText}>
        <strong>{t(`history.operation.${operationOf(past)}`)}</strong> {titles.map(say).join(' · ')}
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
