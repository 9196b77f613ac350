import { Button, Checkbox, NumberInput, Radio, Select, Stack } from '@mantine/core';
import { useState } from 'react';
import { hasSecrets } from '../../../shared/desired/index.js';
import { msg, plural } from '../../../shared/text/index.js';
import type { Topology } from '../../../shared/topology/index.js';
import { notify } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { validText } from '../../stores/document.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import { useDatacenterNames } from './datacenters.js';
import { Outcome } from './SnapshotDialogs.js';
import { SNAPSHOT_SCOPE } from './scope.js';

interface SaveDialogProps {
  readonly topology: Topology;
  /** Datacenters that have no leader now. */
  readonly leaderless: readonly string[];
  /** Name of a snapshot on a host to download; absent: take a new one. */
  readonly download?: string;
  onClose(): void;
}

/** Saves a snapshot on this computer: a new one, or a copy of one on a host. */
export function SaveDialog({ topology, leaderless, download, onClose }: SaveDialogProps) {
  const say = useSay();
  const work = useTask('snapshot');
  const names = useDatacenterNames(topology);
  const [datacenter, setDatacenter] = useState(leaderless[0] ?? names[0] ?? '');
  const [toFile, setToFile] = useState(false);
  const [encrypt, setEncrypt] = useState(false);
  const [staleChoice, setStale] = useState<boolean>();
  const [keep, setKeep] = useState<number | string>('');
  const stale = staleChoice ?? leaderless.includes(datacenter);
  const save = async (task: string): Promise<void> => {
    const request = { task, text: validText(), toFile, encrypt };
    const pruning = toFile || keep === '' ? {} : { keep: Number(keep) };
    const saved =
      download === undefined
        ? await call('snapshots:save', {
            ...request,
            ...(datacenter === '' ? {} : { datacenter }),
            stale,
            ...pruning,
          })
        : await call('snapshots:download', { ...request, name: download }).then(
            (copy) => copy && { ...copy, deleted: [], notes: [] },
          );
    if (saved === null) return;
    notify(msg`The snapshot was saved to ${saved.path}`);
    for (const note of saved.notes) notify(note);
    const count = saved.deleted.length;
    if (count > 0)
      notify(plural(count, msg`1 older snapshot was deleted.`, msg`${count} older snapshots were deleted.`));
    onClose();
  };
  const close = work.running ? work.cancel : onClose;
  return (
    <FormDialog
      title={download === undefined ? msg`Back up Consul’s data` : msg`Download ${download}`}
      onClose={close}
    >
      <Form onSubmit={() => void work.run(save)}>
        <Stack gap="md">
          <span>{say(SNAPSHOT_SCOPE)}</span>
          <span>{say(msg`It contains every key and token of a datacenter, so keep it private.`)}</span>
          {download === undefined && names.length > 1 && (
            <Select
              label={say(msg`Datacenter`)}
              data={names}
              value={datacenter}
              onChange={(name) => setDatacenter(name ?? datacenter)}
            />
          )}
          <Radio.Group
            label={say(msg`Save to`)}
            value={toFile ? 'file' : 'list'}
            onChange={(value) => setToFile(value === 'file')}
          >
            <Stack gap={8} mt={6}>
              <Radio value="list" label={say(msg`The list of snapshots on this computer`)} />
              <Radio value="file" label={say(msg`A file that you choose`)} />
            </Stack>
          </Radio.Group>
          <Checkbox
            label={say(
              hasSecrets(topology) ? msg`Encrypt with the recovery kit` : msg`Encrypt with a passphrase`,
            )}
            description={say(
              hasSecrets(topology)
                ? msg`Another computer needs the kit’s passphrase to restore it.`
                : msg`Raftyard does not store the passphrase. Without it, the snapshot cannot be restored.`,
            )}
            checked={encrypt}
            onChange={(event) => setEncrypt(event.currentTarget.checked)}
          />
          {download === undefined && (
            <>
              <Checkbox
                label={say(msg`Allow a stale snapshot`)}
                description={say(
                  msg`Works without a leader: reads the most up-to-date server, and can miss the latest writes.`,
                )}
                checked={stale}
                onChange={(event) => setStale(event.currentTarget.checked)}
              />
              <NumberInput
                label={say(msg`Snapshots to keep`)}
                description={say(msg`Deletes this datacenter’s older snapshots from this computer.`)}
                placeholder={say(msg`All`)}
                min={1}
                hideControls
                disabled={toFile}
                value={keep}
                onChange={(value) => setKeep(Number(value) >= 1 ? value : '')}
              />
            </>
          )}
          <Outcome task={work} title={say(msg`Saving the snapshot`)} />
        </Stack>
        <DialogButtons onCancel={close}>
          <Button type="submit" data-autofocus loading={work.running} data-testid="save-snapshot">
            {say(download === undefined ? msg`Back up` : msg`Download`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
