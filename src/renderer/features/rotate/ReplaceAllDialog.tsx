/** What comes before the plan to replace all secrets: the SSH keys, the tokens that Raftyard did not create, and a new passphrase. */
import { Badge, Button, Checkbox, Loader, Stack } from '@mantine/core';
import { useCallback, useEffect, useState } from 'react';
import type { ReplacementReview } from '../../../shared/operations/rotate/review.js';
import { type OtherToken, SSH_KEYS_FIRST } from '../../../shared/plan/security/exposed-access.js';
import { msg } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { issueKey } from '../../stores/run-state.js';
import { closeDialog } from '../../stores/ui.js';
import { DialogButtons, FormDialog } from '../../ui/dialogs.js';
import { Paged } from '../../ui/Paged.js';
import { ErrorNote } from '../../ui/parts.js';
import styles from '../../ui/pull-review.module.css';

export function ReplaceAllDialog() {
  const say = useSay();
  const { error, run, cancel } = useTask('replace-all');
  const [review, setReview] = useState<ReplacementReview>();
  const [revoke, setRevoke] = useState<string[]>([]);
  const [removed, setRemoved] = useState(false);
  const [keepsPrivileged, setKeepsPrivileged] = useState(false);
  const read = useCallback(() => {
    setReview(undefined);
    void run(async (task) =>
      setReview(await call('secrets:review-replacement', { task, text: validText() })),
    );
  }, [run]);
  useEffect(() => {
    read();
    return cancel;
  }, [read, cancel]);
  const cannotBegin = review === undefined ? error !== null : review.blockers.length > 0;
  const privileged = review?.tokens.filter((token) => token.privileged && token.revived !== true) ?? [];
  const revokesNoPrivileged =
    privileged.length > 0 && !privileged.some(({ accessor }) => revoke.includes(accessor));
  const isReady = removed && review !== undefined && (keepsPrivileged || !revokesNoPrivileged);
  const prepare = (): void =>
    void run(async () => {
      for (const note of await call('secrets:prepare-replacement', { text: validText() })) notify(note);
      closeDialog();
      void showPlan({ replaceAll: { revoke } });
    });
  return (
    <FormDialog size={640} onClose={closeDialog} title={msg`Replace all secrets`}>
      <p className={styles.text}>
        {say(
          msg`Replaces the passphrase now, then plans to replace the tokens, the gossip key and the CA. Applications keep their old token until you end its overlap.`,
        )}
      </p>
      <p className={styles.text}>{say(SSH_KEYS_FIRST)}</p>
      <Checkbox
        label={say(msg`I have removed them`)}
        checked={removed}
        onChange={(event) => setRemoved(event.currentTarget.checked)}
      />
      {review === undefined && error === null && (
        <p className={styles.text} role="status">
          <Loader size={14} /> {say(msg`Reading the tokens…`)}
        </p>
      )}
      <Stack gap="xs" mt="sm">
        <Paged items={review?.blockers ?? []} step={3}>
          {(issue) => (
            // The hint is passed as plain text, because its button could lead back to this dialog.
            <ErrorNote
              key={issueKey(issue)}
              error={{ ...issue, code: 'blocked', retryable: true, hint: say(issue.hint ?? '') }}
            />
          )}
        </Paged>
      </Stack>
      {!cannotBegin && review !== undefined && review.tokens.length > 0 && (
        <TokenChoice tokens={review.tokens} value={revoke} onChange={setRevoke} />
      )}
      {!cannotBegin && privileged.length > 0 && (
        <Checkbox
          mt="md"
          label={say(msg`Revoke none of the privileged tokens`)}
          description={say(msg`To continue, choose this or the privileged tokens to revoke.`)}
          disabled={!revokesNoPrivileged}
          checked={keepsPrivileged && revokesNoPrivileged}
          onChange={(event) => setKeepsPrivileged(event.currentTarget.checked)}
        />
      )}
      {error !== null && <ErrorNote error={error} />}
      <DialogButtons onCancel={closeDialog} focusCancel>
        {cannotBegin ? (
          <Button onClick={read}>{say(msg`Try again`)}</Button>
        ) : (
          <Button color="red" disabled={!isReady} onClick={prepare}>
            {say(msg`Continue`)}
          </Button>
        )}
      </DialogButtons>
    </FormDialog>
  );
}

interface TokenChoiceProps {
  readonly tokens: readonly OtherToken[];
  readonly value: string[];
  onChange(accessors: string[]): void;
}

function TokenChoice({ tokens, value, onChange }: TokenChoiceProps) {
  const say = useSay();
  return (
    <Checkbox.Group
      value={value}
      onChange={onChange}
      label={say(msg`Also revoke tokens that Raftyard did not create`)}
      description={say(
        msg`Whatever uses them loses its access. A privileged token may be able to read the new secrets.`,
      )}
    >
      <Stack gap="xs" mt="xs" mah={220} style={{ overflowY: 'auto' }}>
        {tokens.map(({ accessor, description, links, privileged, datacenter }) => (
          <Checkbox
            key={accessor}
            value={accessor}
            label={
              <>
                {description || say(msg`No description`)}{' '}
                {privileged && (
                  <Badge component="span" color="red" size="xs" variant="light">
                    {say(msg`privileged`)}
                  </Badge>
                )}
              </>
            }
            description={[accessor, ...links, ...(datacenter === undefined ? [] : [datacenter])].join(' · ')}
          />
        ))}
      </Stack>
    </Checkbox.Group>
  );
}
