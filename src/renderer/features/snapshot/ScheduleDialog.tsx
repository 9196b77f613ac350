import { Button, Checkbox, NumberInput, Stack, Switch } from '@mantine/core';
import { useState } from 'react';
import { savesDaily } from '../../../shared/desired/index.js';
import { msg } from '../../../shared/text/index.js';
import { defaultAt } from '../../../shared/topology/defaults.js';
import { DOCUMENT_VERSION } from '../../../shared/topology/format.js';
import { SETTINGS, setField, type Topology } from '../../../shared/topology/index.js';
import { showPlan } from '../../commands/commands.js';
import { attempt } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';

const USUALLY_KEPT = Number(defaultAt({ raftyard: DOCUMENT_VERSION }, ['dailySnapshots']));

function range(key: 'dailySnapshots' | 'snapshotDays') {
  const { field } = SETTINGS[key];
  const bounds = field?.control === 'number' ? { min: 1, max: field.max } : {};
  return { ...bounds, clampBehavior: 'strict', hideControls: true } as const;
}

/** Writes the schedule of the hosts' daily snapshots to the document, and opens the plan. */
export function ScheduleDialog({ topology, onClose }: { readonly topology: Topology; onClose(): void }) {
  const say = useSay();
  const { acl } = topology.secure;
  const [on, setOn] = useState(true);
  const [keep, setKeep] = useState<number | string>(topology.dailySnapshots ?? USUALLY_KEPT);
  const [days, setDays] = useState<number | string>(topology.snapshotDays ?? '');
  const [token, setToken] = useState(topology.snapshotToken === true);
  const ready = on ? Number(keep) >= 1 && (token || !acl) : savesDaily(topology);
  const submit = (): void => {
    const values = {
      dailySnapshots: on ? Number(keep) : 0,
      snapshotDays: (on && Number(days)) || undefined,
      snapshotToken: on ? token : undefined,
    };
    useDocument
      .getState()
      .edit((text) =>
        Object.entries(values).reduce(
          (next, [key, value]) =>
            setField(next, [key], value === defaultAt(topology, [key]) ? undefined : value),
          text,
        ),
      );
    onClose();
    showPlan();
  };
  return (
    <FormDialog title={msg`Scheduled snapshots`} onClose={onClose}>
      <Form ready={ready} onSubmit={() => attempt(submit)}>
        <Stack gap="md">
          <Switch
            label={say(msg`Save a snapshot every day`)}
            description={say(
              msg`A systemd timer on each server’s host saves it, also while Raftyard is closed.`,
            )}
            checked={on}
            onChange={(event) => setOn(event.currentTarget.checked)}
          />
          <NumberInput
            {...range('dailySnapshots')}
            data-autofocus
            label={say(msg`Daily snapshots to keep on each server`)}
            disabled={!on}
            value={keep}
            onChange={setKeep}
          />
          <NumberInput
            {...range('snapshotDays')}
            label={say(msg`Days to keep a daily snapshot`)}
            placeholder={say(msg`No limit`)}
            disabled={!on}
            value={days}
            onChange={setDays}
          />
          {acl && (
            <Checkbox
              label={say(msg`Allow a token for snapshots (required with ACLs)`)}
              description={say(
                msg`Stored on each server’s host, readable only by root. Anyone who has it can create a token with full permissions.`,
              )}
              disabled={!on}
              checked={token}
              onChange={(event) => setToken(event.currentTarget.checked)}
            />
          )}
        </Stack>
        <DialogButtons onCancel={onClose}>
          <Button type="submit" disabled={!ready} data-testid="save-schedule">
            {say(msg`Show the plan`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
