/** Shows a line-by-line diff of the requested key changes, and writes them. */
import { Button, Loader, Pagination } from '@mantine/core';
import { structuredPatch } from 'diff';
import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { cleaned } from '../../../shared/clean.js';
import type { Request, Response } from '../../../shared/ipc/index.js';
import { type KeyChange, type KeyContent, textOfValue } from '../../../shared/live/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useTask } from '../../lib/tasks.js';
import layout from '../../ui/page.module.css';
import { ErrorNote } from '../../ui/parts.js';
import styles from './kv.module.css';

export type KeyChangeRequest = Request<'kv:plan'>['request'];

const PAGE = 20;
const MAX_LINES = 500;

interface ReviewProps {
  /** The button that allows changes; null while they are allowed. */
  readonly lock: ReactNode;
  onBack(): void;
  onDone(): void;
}

export function KeyReview({
  datacenter,
  request,
  ...props
}: ReviewProps & { readonly datacenter: string; readonly request: KeyChangeRequest }) {
  const {
    data: answer,
    error,
    loading,
    again,
  } = useRead(['kv-plan', datacenter, request], () => call('kv:plan', { datacenter, request }));
  const { onBack } = props;
  useEffect(() => {
    if (answer === null) onBack();
  }, [answer, onBack]);
  if (loading) return <Loader size="sm" />;
  if (error !== null)
    return (
      <>
        <ErrorNote error={error} />
        <Buttons onBack={onBack} again={again} />
      </>
    );
  return answer == null ? null : <Planned {...props} {...answer} again={again} />;
}

/** Without another button, offers to compare again. */
function Buttons({
  children,
  onBack,
  again,
}: {
  readonly children?: ReactNode;
  onBack(): void;
  again(): void;
}) {
  const say = useSay();
  return (
    <div className="dialog-buttons">
      <Button variant="default" autoFocus onClick={onBack}>
        {say(msg`Back`)}
      </Button>
      {children || <Button onClick={again}>{say(msg`Compare again`)}</Button>}
    </div>
  );
}

function Planned({
  id,
  changes,
  lock,
  onBack,
  onDone,
  again,
}: ReviewProps & NonNullable<Response<'kv:plan'>> & { again(): void }) {
  const say = useSay();
  const { run, running, error } = useTask('keys');
  const [page, setPage] = useState(1);
  const count = changes.length;
  const write = async (): Promise<void> => {
    await call('kv:write', { id });
    notify(say(plural(count, msg`The change was written.`, msg`${count} changes were written.`)));
    onDone();
  };
  return (
    <>
      {count === 0 && <p className="muted">{say(msg`No changes.`)}</p>}
      {changes
        .toSorted((a, b) => Number(b.overtaken) - Number(a.overtaken))
        .slice((page - 1) * PAGE, page * PAGE)
        .map((change) => (
          <Difference key={change.key} change={change} />
        ))}
      {count > PAGE && (
        <Pagination
          size="sm"
          mb="sm"
          withControls={false}
          total={Math.ceil(count / PAGE)}
          value={page}
          onChange={setPage}
        />
      )}
      {error !== null && <ErrorNote error={error} />}
      <Buttons onBack={onBack} again={again}>
        {error === null &&
          count > 0 &&
          (lock ?? (
            <Button
              color={changes.some(({ after, overtaken }) => after === null || overtaken) ? 'red' : 'raft'}
              loading={running}
              onClick={() => void run(write)}
            >
              {say(plural(count, msg`Write 1 change`, msg`Write ${count} changes`))}
            </Button>
          ))}
      </Buttons>
    </>
  );
}

/** Returns the lines of a unified diff; null for values that are not text, or differ too much. */
function linesOf({ before, after }: KeyChange): readonly string[] | null {
  const textOf = (content: KeyContent | null): string | null =>
    content === null ? '' : (textOfValue(content.base64)?.concat('\n') ?? null);
  const [old, next] = [textOf(before), textOf(after)];
  if (old === null || next === null) return null;
  const patch = structuredPatch('', '', old, next, '', '', { context: 3, maxEditLength: MAX_LINES });
  return patch?.hunks.flatMap(({ lines }, index) => (index === 0 ? lines : ['…', ...lines])) ?? null;
}

function Difference({ change }: { readonly change: KeyChange }) {
  const say = useSay();
  const { key, before, after, overtaken } = change;
  const lines = useMemo(() => linesOf(change)?.map((text, number) => ({ text, number })), [change]);
  const [from = 0, to = 0] = [before, after].map((content) =>
    Math.floor((content?.base64.replace(/=+$/, '').length ?? 0) * 0.75),
  );
  return (
    <section className={layout.card}>
      <header>
        <strong className="mono">{cleaned(key)}</strong>
        <span className={layout.state}>
          {say(before === null ? msg`new` : after === null ? msg`deleted` : msg`changed`)} ·{' '}
          {say(msg`${from} → ${to} bytes`)}
          {after !== null &&
            after.flags !== (before?.flags ?? '0') &&
            ` · flags ${before?.flags ?? 0} → ${after.flags}`}
        </span>
      </header>
      {overtaken && (
        <p className={styles.caution}>
          {say(msg`This key has changed since you last viewed it. The comparison is with its current value.`)}
        </p>
      )}
      {before === null && key.includes('\ufffd') && (
        <p className={styles.caution}>
          {say(msg`Some characters of this name could not be decoded. Save the file as UTF-8.`)}
        </p>
      )}
      {before?.session !== undefined && (
        <p className={styles.caution}>{say(msg`locked by session ${before.session}`)}</p>
      )}
      <pre className={styles.difference}>
        {lines?.map(({ text, number }) => (
          <div key={number} data-sign={text[0]}>
            {text}
          </div>
        )) ?? (
          <div className="muted">{say(msg`Binary data, or too many differences to show line by line.`)}</div>
        )}
      </pre>
    </section>
  );
}
