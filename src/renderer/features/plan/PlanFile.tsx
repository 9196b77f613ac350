/** Controls for saving a plan and opening a saved one. */
import { Button, Menu } from '@mantine/core';
import { ChevronDown } from 'lucide-react';
import { msg } from '../../../shared/text/index.js';
import { openSavedPlan, savePlan, savePlanLabel, whyNotSavable } from '../../commands/plan-file.js';
import { useSay } from '../../i18n/index.js';
import { isDirty, useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';

export function OpenPlanButton() {
  const say = useSay();
  return (
    <Button variant="default" onClick={() => void openSavedPlan()}>
      {say(msg`Open saved plan…`)}
    </Button>
  );
}

export function PlanFileMenu() {
  const say = useSay();
  const text = useDocument((state) => state.text);
  const dirty = useDocument(isDirty);
  const busy = useRun((run) => run.phase !== 'idle');
  const savable = useRun((run) => whyNotSavable(run, text) === undefined);
  return (
    <Menu position="bottom-end">
      <Menu.Target>
        <Button
          variant="default"
          disabled={busy}
          rightSection={<ChevronDown size={14} />}
          data-testid="plan-file"
        >
          {say(msg`Plan file`)}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Item disabled={!savable} onClick={() => void savePlan()}>
          {say(savePlanLabel(dirty))}
        </Menu.Item>
        <Menu.Item onClick={() => void openSavedPlan()}>{say(msg`Open saved plan…`)}</Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}
