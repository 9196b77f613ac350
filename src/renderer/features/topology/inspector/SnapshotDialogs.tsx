/** Snapshot dialogs: the contents of one snapshot, and the copies in a bucket. */

import { Button, Modal, PasswordInput, SimpleGrid, Table, TextInput } from '@mantine/core';
import { type ChangeEvent, useEffect, useState } from 'react';
import { drillVerdict, type SnapshotContent } from '../../../../shared/snapshots/index.js';
import { msg, sizeText } from '../../../../shared/text/index.js';
import { notify } from '../../../commands/notify.js';
import { useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { type Task, useTask } from '../../../lib/tasks.js';
import { useDocument } from '../../../stores/document.js';
import { ErrorNote, TaskProgress } from '../../../ui/parts.js';
import { TwinDialog, TwinReport } from '../../../ui/Twin.js';
import styles from './inspector.module.css';

function Outcome({ task: { running, note, error }, title }: { readonly task: Task; readonly title: string }) {
  if (error !== null) return <ErrorNote error={error} />;
  return <div role="status">{running && <TaskProgress note={note} title={title} />}</div>;
}

/** Verifies a snapshot, shows what it contains, and deletes it after a second click. */
export function SnapshotDialog({ name, onClose }: { readonly name: string; onClose(): void }) {
  const say = useSay();
  const [{ text }] = useState(useDocument.getState);
  const work = useTask('snapshot');
  const { run, running, cancel } = work;
  const [content, setContent] = useState<SnapshotContent | null>(null);
  const [deleting, setDeleting] = useState(false);
  useEffect(() => {
    void run((task) => call('snapshots:verify', { task, text, name })).then(setContent);
  }, [run, text, name]);
  const close = (): void => {
    cancel();
    onClose();
  };
  return (
    <Modal opened onClose={close} title={<strong>{name}</strong>}>
      <Outcome task={work} title={say(deleting ? msg`Deleting the snapshot` : msg`Verifying the snapshot`)} />
      {content !== null && (
        <>
          <p className={styles.restoreText}>
            {say(msg`The checksums match. Index ${content.index}, ${sizeText(content.stateSize)} of state.`)}
          </p>
          <Table
            fz="xs"
            verticalSpacing={3}
            data={{
              head: [say(msg`Type`), say(msg`Records`)],
              body: Object.entries(content.records ?? {}).sort(([, a], [, b]) => b - a),
            }}
          />
        </>
      )}
      <div className="dialog-buttons">
        <Button
          color="red"
          variant={deleting ? 'filled' : 'default'}
          disabled={running}
          onClick={({ detail }) => {
            // The second click of a double click confirms nothing.
            if (deleting && detail < 2)
              void run((task) => call('snapshots:delete', { task, text, name }).then(onClose));
            setDeleting(true);
          }}
        >
          {say(deleting ? msg`Delete permanently` : msg`Delete…`)}
        </Button>
        <Button variant="default" data-autofocus onClick={close}>
          {say(msg`Close`)}
        </Button>
      </div>
    </Modal>
  );
}

const BUCKET_LABELS = {
  url: msg`Bucket address`,
  region: msg`Region (optional)`,
  accessKeyId: msg`Access key ID`,
  secretAccessKey: msg`Secret access key`,
};

/** Lists the copies in a bucket, downloads them, and uploads the latest snapshot. The access key is discarded when the dialog closes. */
export function BucketDialog({ latest, onClose }: { readonly latest: string | undefined; onClose(): void }) {
  const say = useSay();
  const [{ text }] = useState(useDocument.getState);
  const work = useTask('bucket');
  const [form, setForm] = useState({ url: '', accessKeyId: '', secretAccessKey: '', region: '' });
  const [names, setNames] = useState<readonly string[] | null>(null);
  const { region, ...needed } = form;
  const bucket = region === '' ? needed : form;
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
      say(
        msg`The snapshot was saved to ${await call('snapshots:upload', { task, text, name: latest ?? '', bucket })}`,
      ),
    );
    await list(task);
  };
  const download = (name: string) => async (task: string) =>
    notify(
      say(
        msg`The snapshot was saved to ${(await call('snapshots:download', { task, text, name, bucket })).path}`,
      ),
    );
  const close = work.running ? work.cancel : onClose;
  return (
    <Modal
      opened
      size="lg"
      onClose={close}
      closeOnClickOutside={false}
      title={<strong>{say(msg`Copies in S3-compatible storage`)}</strong>}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void work.run(list);
        }}
      >
        <p className={styles.restoreText}>
          {say(
            msg`Copies are encrypted with the cluster’s recovery kit. Raftyard does not store the access key.`,
          )}
        </p>
        <SimpleGrid cols={2} spacing="sm" mb="sm">
          <TextInput {...field('url')} data-autofocus placeholder="https://s3.example.com/backups" />
          <TextInput {...field('region')} />
          <TextInput {...field('accessKeyId')} />
          <PasswordInput {...field('secretAccessKey')} />
        </SimpleGrid>
        <Outcome task={work} title={say(msg`Waiting for the storage`)} />
        {names?.length === 0 && (
          <p className={styles.restoreText}>{say(msg`The bucket has no snapshot of this cluster.`)}</p>
        )}
        <ul className={styles.snapshotList}>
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
          <Button variant="default" onClick={close}>
            {say(work.running ? msg`Cancel` : msg`Close`)}
          </Button>
          <Button type="submit" variant="default" disabled={!ready}>
            {say(msg`Show copies`)}
          </Button>
          <Button disabled={!ready || latest === undefined} onClick={() => void work.run(upload)}>
            {say(msg`Upload the latest snapshot`)}
          </Button>
        </div>
      </form>
    </Modal>
  );
}

/** Restores a snapshot on practice hosts, and shows what was restored. */
export const DrillDialog = ({ name, onClose }: { readonly name: string; onClose(): void }) => (
  <TwinDialog
    kind="drill"
    onClose={onClose}
    work={async (request) => {
      const report = await call('snapshots:drill', { ...request, name, text: useDocument.getState().text });
      const lines = [
        msg`Restored with Consul ${report.consul} on practice hosts (servers: ${report.servers}).`,
        ...report.returned.map(
          ({ what, restored, archived }) => msg`${what}: ${msg`${restored} of ${archived}`}`,
        ),
      ];
      return (
        <TwinReport
          good={report.good}
          verdict={drillVerdict(report)}
          lines={lines}
          limits={report.notDrilled.map((what) => msg`not covered by the drill: ${what}`)}
        />
      );
    }}
  />
);
