import { SegmentedControl } from '@mantine/core';
import { useState } from 'react';
import { exactTimeText, msg, plural } from '../../../shared/text/index.js';
import { useLanguage, useSay, useTime } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { ActionButton } from '../../ui/buttons.js';
import { ErrorNote } from '../../ui/parts.js';
import { Waiting, Warning } from './Changes.js';
import { NoSnapshots } from './CompareSources.js';
import { Difference } from './Difference.js';
import { shownName } from './kv-paths.js';
import type { FormProps } from './requests.js';
import styles from './review.module.css';

/** Lists the user's edits, and for one key also its values in the snapshots. */
export function KeyHistory({ name, ...props }: FormProps & { readonly name: string | null }) {
  const say = useSay();
  const [key, setKey] = useState(name);
  return (
    <div className={styles.body}>
      {name !== null && (
        <SegmentedControl
          size="xs"
          className={styles.scope}
          value={key === null ? 'all' : 'one'}
          onChange={(scope) => setKey(scope === 'all' ? null : name)}
          data={[
            { value: 'one', label: shownName(name) },
            { value: 'all', label: say(msg`All keys`) },
          ]}
        />
      )}
      <div className={styles.history}>
        {key !== null && (
          <p className="muted">{say(msg`Each earlier value (+) is compared with the current one (−).`)}</p>
        )}
        <h3>{say(msg`Your edits`)}</h3>
        <Edits {...props} name={key} />
        <h3>{say(msg`In snapshots`)}</h3>
        {key === null ? (
          <p className="muted">{say(msg`Open a key to see its earlier values.`)}</p>
        ) : (
          <InSnapshots {...props} name={key} />
        )}
      </div>
    </div>
  );
}

function Edits({ datacenter, name: key, onRequest }: FormProps & { readonly name: string | null }) {
  const say = useSay();
  const time = useTime();
  const only = key === null ? {} : { key };
  const { data: edits, error } = useRead(['kv-edits', datacenter, key], () =>
    call('kv:edits', { datacenter, ...only }),
  );
  const now = useRead(['kv-now', datacenter, key], () => call('kv:value', { datacenter, key: key ?? '' }), {
    enabled: key !== null,
  });
  const failure = error ?? now.error;
  return (
    <>
      <p className="muted">
        {say(
          msg`Changes made here can be undone until you quit Raftyard. Values are not stored on this computer.`,
        )}
      </p>
      {failure !== null && <ErrorNote error={failure} />}
      <div className={styles.changes}>
        {edits?.map(({ id, at, key: first, count, change }) => (
          <div key={id} className={styles.change} data-testid="kv-edit">
            <div className={styles.version}>
              <strong>{time(at)}</strong>
              <small>
                {change === undefined
                  ? count === 1
                    ? shownName(first)
                    : say(msg`${count} keys: ${shownName(first)}…`)
                  : say(change.before === null ? msg`did not exist` : msg`before your edit`)}
              </small>
              <ActionButton
                label={change?.before ? msg`Restore this value…` : msg`Undo…`}
                size="compact-sm"
                onClick={() => onRequest({ kind: 'undo', edit: id, ...(count > 1 ? only : {}) })}
              />
            </div>
            {change?.before && now.data !== undefined && (
              <Difference before={now.data} after={change.before} />
            )}
          </div>
        ))}
      </div>
    </>
  );
}

/** Lists the values that a key has in the snapshots, each as the change that restoring it would make. */
function InSnapshots({ datacenter, name: key, onRequest }: FormProps & { readonly name: string }) {
  const say = useSay();
  const language = useLanguage();
  const { data, error } = useRead(['kv-history', datacenter, key], (task) =>
    Promise.all([call('kv:history', { task, datacenter, key }), call('kv:value', { datacenter, key })]),
  );
  if (error !== null) return <ErrorNote error={error} />;
  if (data === undefined) return <Waiting text={msg`Reading the snapshots…`} />;
  const [{ versions, unread }, now] = data;
  if (versions.length + unread.length === 0) return <NoSnapshots />;
  return (
    <>
      <p className="muted">{say(msg`Changes between two snapshots are not recorded.`)}</p>
      {unread.map(({ name, reason }) => (
        <Warning key={name} text={msg`${name} could not be read: ${reason}`} />
      ))}
      <div className={styles.changes}>
        {versions.map(({ content, current, snapshots }) => {
          const [newest, oldest] = [snapshots[0], snapshots.at(-1)];
          if (newest === undefined || oldest === undefined) return null;
          const source = { kind: 'snapshot', name: newest.name } as const;
          const since = exactTimeText(oldest.takenAt, language);
          return (
            <div key={newest.name} className={styles.change} data-testid="kv-version">
              <div className={styles.version}>
                <strong>{exactTimeText(newest.takenAt, language)}</strong>
                <small>
                  {say(
                    plural(
                      snapshots.length,
                      msg`in 1 snapshot`,
                      msg`in ${snapshots.length} snapshots since ${since}`,
                    ),
                  )}
                </small>
                {content === null || current ? (
                  <span className={styles.tag}>
                    {say(content === null ? msg`did not exist` : msg`same as now`)}
                  </span>
                ) : (
                  <ActionButton
                    label={msg`Restore this value…`}
                    size="compact-sm"
                    onClick={() => onRequest({ kind: 'sync', source, path: key, prune: false })}
                  />
                )}
              </div>
              {content !== null && !current && <Difference before={now} after={content} />}
            </div>
          );
        })}
      </div>
    </>
  );
}
