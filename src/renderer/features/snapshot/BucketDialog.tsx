import { Button, PasswordInput, SimpleGrid, TextInput } from '@mantine/core';
import { type ChangeEvent, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';
import { Form, FormDialog } from '../../ui/dialogs.js';
import { Outcome, type SnapshotRef } from './SnapshotDialogs.js';
import styles from './snapshots.module.css';

const BUCKET_LABELS = {
  url: msg`Bucket address`,
  region: msg`Region (optional)`,
  accessKeyId: msg`Access key ID`,
  secretAccessKey: msg`Secret access key`,
  sessionToken: msg`Session token (optional)`,
};

interface BucketDialogProps {
  /** The snapshot to upload. */
  readonly snapshot: SnapshotRef | undefined;
  onClose(): void;
}

/** Lists the copies in a bucket, downloads them, and uploads a snapshot. The access key is discarded when the dialog closes. */
export function BucketDialog({ snapshot, onClose }: BucketDialogProps) {
  const say = useSay();
  const [text] = useState(() => validText());
  const work = useTask('bucket');
  const [form, setForm] = useState({
    url: '',
    accessKeyId: '',
    secretAccessKey: '',
    region: '',
    sessionToken: '',
  });
  const [names, setNames] = useState<readonly string[] | null>(null);
  const { region, sessionToken, ...needed } = form;
  const bucket = { ...needed, ...(region && { region }), ...(sessionToken && { sessionToken }) };
  const ready = !work.running && !Object.values(needed).includes('');
  const field = (key: keyof typeof form) => ({
    label: say(BUCKET_LABELS[key]),
    value: form[key],
    disabled: work.running,
    onChange: ({ currentTarget }: ChangeEvent<HTMLInputElement>) => {
      setForm({ ...form, [key]: currentTarget.value.trim() });
      setNames(null);
    },
  });
  const list = async (task: string): Promise<void> =>
    setNames(await call('snapshots:in-bucket', { task, text, bucket }));
  const upload = async (task: string): Promise<void> => {
    notify(
      msg`The snapshot was saved to ${await call('snapshots:upload', { task, text, name: '', ...snapshot, bucket })}`,
    );
    await list(task);
  };
  const download = (name: string) => async (task: string) => {
    const saved = await call('snapshots:download', { task, text, name, bucket });
    if (saved !== null) notify(msg`The snapshot was saved to ${saved.path}`);
  };
  const close = work.running ? work.cancel : onClose;
  return (
    <FormDialog size="lg" onClose={close} title={msg`Copies in S3-compatible storage`}>
      <Form onSubmit={() => void work.run(list)}>
        <p className={styles.text}>
          {say(
            msg`Copies are encrypted with the cluster’s recovery kit, or with a passphrase if it has no managed secrets. Raftyard does not store the access key.`,
          )}
        </p>
        <SimpleGrid cols={2} spacing="sm" mb="sm">
          <TextInput {...field('url')} data-autofocus placeholder="https://s3.example.com/backups" />
          <TextInput {...field('region')} />
          <TextInput {...field('accessKeyId')} />
          <PasswordInput {...field('secretAccessKey')} />
          <PasswordInput {...field('sessionToken')} />
        </SimpleGrid>
        {snapshot !== undefined && (
          <p className={`${styles.text} muted`}>{say(msg`Snapshot to upload: ${snapshot.name}`)}</p>
        )}
        <Outcome task={work} title={say(msg`Waiting for the storage`)} />
        {names?.length === 0 && (
          <p className={styles.text}>{say(msg`The bucket has no snapshot of this cluster.`)}</p>
        )}
        <ul className={styles.copies}>
          {names?.toReversed().map((name) => (
            <li key={name}>
              {name}{' '}
              <Button
                variant="subtle"
                size="compact-xs"
                disabled={!ready}
                onClick={() => void work.run(download(name))}
              >
                {say(msg`Download`)}
              </Button>
            </li>
          ))}
        </ul>
        <div className="dialog-buttons">
          <ActionButton label={work.running ? msg`Cancel` : msg`Close`} onClick={close} />
          <ActionButton label={msg`Show copies`} type="submit" disabled={!ready} />
          <Button disabled={!ready || snapshot === undefined} onClick={() => void work.run(upload)}>
            {say(msg`Upload`)}
          </Button>
        </div>
      </Form>
    </FormDialog>
  );
}
