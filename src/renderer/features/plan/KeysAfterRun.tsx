import { Button } from '@mantine/core';
import { msg } from '../../../shared/text/index.js';
import { saveKit } from '../../commands/keys.js';
import { useSay } from '../../i18n/index.js';
import { useSecretsState } from '../../lib/secrets-state.js';
import { useRun } from '../../stores/run.js';
import styles from './plan.module.css';

/** Says what to do with the keys that a run has changed: commit the secrets file, and export a new recovery kit. */
export function KeysAfterRun() {
  const say = useSay();
  const { kit, file } = useSecretsState() ?? {};
  const startedAt = useRun((run) => run.startedAt);
  const changedMs = Date.now() - Date.parse(file?.changedAt ?? '');
  const changed = startedAt !== null && changedMs <= performance.now() - startedAt;
  return (
    <>
      {file != null && changed && (
        <p data-testid="commit-secrets">{say(msg`${file.path} has changed. Commit it with the document.`)}</p>
      )}
      {kit?.state === 'outdated' && (
        <div data-testid="kit-outdated">
          <p>{say(msg`The recovery kit is outdated: ${kit.reasons}.`)}</p>
          <div className={styles.buttons}>
            <Button size="compact-sm" variant="default" onClick={saveKit}>
              {say(msg`Export recovery kit…`)}
            </Button>
          </div>
        </div>
      )}
    </>
  );
}
