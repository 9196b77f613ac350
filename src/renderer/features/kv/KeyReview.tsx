/** Shows what a request would change, and writes it. */
import { Button } from '@mantine/core';
import { useMemo, useState } from 'react';
import type { ErrorEnvelope } from '../../../shared/errors.js';
import { OTHER_CLUSTER_HINT } from '../../../shared/live/identity.js';
import { textOfValue } from '../../../shared/live/index.js';
import { brokenValue } from '../../../shared/operations/kv/formats.js';
import { english, msg, nameList } from '../../../shared/text/index.js';
import { notify } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import type { Task } from '../../lib/tasks.js';
import { useOtherCluster } from '../../stores/connection.js';
import { ActionButton } from '../../ui/buttons.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import { ChangeList, Counts, Waiting, Warning } from './Changes.js';
import { DraftFates, followMovedKeys } from './DraftNotices.js';
import { shownName } from './kv-paths.js';
import { refreshKeys, useUnfinished } from './reads.js';
import { type FormProps, type KeyChangeRequest, type KeyPlan, withMerges, wordsFor } from './requests.js';
import styles from './review.module.css';

const LABELS = { new: msg`new`, changed: msg`changed`, deleted: msg`deleted`, unchanged: msg`unchanged` };
const RELOCATED = { ...LABELS, changed: msg`overwritten`, deleted: msg`moved away` };

interface ReviewProps extends Omit<FormProps, 'prefix'> {
  readonly request: KeyChangeRequest;
  /** null while it is computed, or if that failed with `error`. */
  readonly plan: KeyPlan | null;
  readonly error: ErrorEnvelope | null;
  readonly writing: Task;
  /** Returns to the form, if there is one. */
  readonly onBack: (() => void) | null;
  again(): void;
  onDone(): void;
}

/** Allows changes for one write only, so that the page is read-only again afterwards. */
async function writeOnce(id: string, task: string): Promise<void> {
  await call('kv:allow', { allow: true });
  await call('kv:write', { id, task }).finally(() => call('kv:allow', { allow: false }));
}

export function KeyReview({ datacenter, request, plan, error, writing, ...on }: ReviewProps) {
  const say = useSay();
  const sentence = useSentence();
  const language = useLanguage();
  const otherCluster = useOtherCluster();
  const [failedPlan, setFailedPlan] = useState<string>();
  const failed = plan !== null && plan.id === failedPlan;
  const rest = useUnfinished(datacenter).data?.find(
    ({ id }) => failed && request.kind !== 'resume' && id === plan.unfinishedId,
  );
  const broken = useMemo(
    () =>
      request.kind === 'set' &&
      plan?.changes.some(
        ({ key, before, after }) =>
          brokenValue(key, textOfValue(after?.base64 ?? '') ?? '', textOfValue(before?.base64 ?? '')) !==
          null,
      ),
    [request, plan],
  );
  const merge = useMemo(() => plan && withMerges(request, plan), [request, plan]);
  const write = async (planned: KeyPlan): Promise<void> => {
    const result = await writing.run((task) =>
      writeOnce(planned.id, task)
        .finally(() => followMovedKeys(datacenter, planned.id))
        .finally(refreshKeys)
        .then(() => true),
    );
    if (result === null) return setFailedPlan(planned.id);
    notify(wordsFor(request, planned, language)[1]);
    on.onDone();
  };
  const relocates = request.kind === 'copy' || request.kind === 'move';
  const labels = relocates ? RELOCATED : LABELS;
  const loses = plan !== null && (relocates ? plan.counts.changed : plan.counts.deleted) > 0;
  const ready = plan !== null && !failed && plan.total > 0;
  return (
    <div className={styles.body}>
      {error !== null ? (
        <ErrorNote error={error} />
      ) : (
        plan === null && <Waiting text={msg`Comparing the keys…`} />
      )}
      {plan !== null && (
        <>
          {(request.kind !== 'set' || request.values.length > 1) && (
            <Counts
              counts={plan.counts}
              labels={labels}
              always={request.kind === 'import' ? ['new', 'changed', 'unchanged'] : []}
            />
          )}
          {plan.warnings.map((warning) => (
            <Warning key={english(warning)} text={warning} />
          ))}
          {request.kind !== 'set' && ready && <DraftFates datacenter={datacenter} id={plan.id} />}
          {merge !== null && ready && !writing.running && (
            <div className={styles.merge}>
              <p>
                {say(
                  msg`Someone else changed other lines of ${nameList(merge.keys.map(shownName))}. A merge keeps both changes.`,
                )}
              </p>
              <Button size="compact-sm" onClick={() => on.onRequest(merge.request)}>
                {say(msg`Merge`)}
              </Button>
            </div>
          )}
          {plan.total === 0 ? (
            <p className="muted">
              {say(plan.complete ? msg`No changes.` : msg`No changes among the visible keys.`)}
            </p>
          ) : (
            <ChangeList
              key={plan.id}
              plan={plan}
              labels={labels}
              few={request.kind === 'set' ? plan.total : undefined}
            />
          )}
        </>
      )}
      {ready && otherCluster && <Warning text={OTHER_CLUSTER_HINT} />}
      {failed &&
        (writing.error?.code === 'plan-outdated' ? (
          <Warning title={sentence(writing.error.message)} text={writing.error.hint ?? ''} />
        ) : writing.error !== null ? (
          <ErrorNote error={writing.error} />
        ) : (
          <Warning title={msg`Stopped`} text={msg`Any changes that were already written are kept.`} />
        ))}
      <div className={styles.buttons}>
        <div role="status">
          {writing.running && <TaskProgress note={writing.note} title={say(msg`Writing…`)} />}
        </div>
        <ActionButton
          label={
            writing.running ? msg`Stop` : failed ? msg`Close` : on.onBack === null ? msg`Cancel` : msg`Back`
          }
          autoFocus
          data-autofocus
          onClick={writing.running ? writing.cancel : failed ? on.onClose : (on.onBack ?? on.onClose)}
        />
        {ready && (
          <Button
            color={broken || loses || plan.changes[0]?.overtaken ? 'red' : 'raft'}
            disabled={otherCluster}
            loading={writing.running}
            onClick={() => void write(plan)}
            data-testid="kv-write"
          >
            {say(broken ? msg`Write anyway` : wordsFor(request, plan, language)[0])}
          </Button>
        )}
        {(failed || error !== null) && (
          <Button
            onClick={
              rest === undefined ? on.again : () => on.onRequest({ kind: 'resume', operation: rest.id })
            }
          >
            {say(rest !== undefined && writing.error === null ? msg`Resume…` : msg`Compare again`)}
          </Button>
        )}
      </div>
    </div>
  );
}
