import { Button, Group, Select, Stack, Text } from '@mantine/core';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { showUpgrade, useUpgradeDialog } from '../../commands/upgrade.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import { Dialog } from '../../ui/dialogs.js';
import { releaseNotes, releaseSentences, upgradeTargets } from '../../ui/releases.js';

const close = (): void => useUpgradeDialog.setState({ opened: false });

/** Asks for the target version of an upgrade; the plan page then shows the upgrade path. */
export function UpgradeDialog() {
  const opened = useUpgradeDialog((state) => state.opened);
  return (
    <Dialog opened={opened} onClose={close} title={msg`Upgrade Consul`}>
      <TargetVersion />
    </Dialog>
  );
}

function TargetVersion() {
  const say = useSay();
  const image = useDocument((state) => state.model.topology?.image);
  const busy = useRun((state) => state.phase !== 'idle');
  const liveState = useLive((state) => state.liveState);
  const nodes = liveState?.datacenters.flatMap((datacenter) => datacenter.nodes) ?? [];
  const running = [
    ...new Set(nodes.filter((node) => node.inTopology && node.version !== '').map((node) => node.version)),
  ];
  const { versions, preselected } = upgradeTargets(running);
  const [chosen, setChosen] = useState<string | null>(null);
  const target = chosen ?? preselected;
  const notesOf = (version: string) => releaseNotes(image ?? '', version);
  return (
    <Stack gap="sm" data-testid="upgrade">
      {running.length > 0 && <Text>{say(msg`This cluster runs Consul ${running}.`)}</Text>}
      {target === undefined ? (
        <Text>
          {say(msg`Raftyard lists no newer version. To use one, change the image in the cluster settings.`)}
        </Text>
      ) : (
        <>
          <Select
            label={say(msg`Target version`)}
            description={releaseSentences(image ?? '', target)
              .map((sentence) => say(sentence))
              .join(' ')}
            inputWrapperOrder={['label', 'input', 'description']}
            data={versions.map((value) => ({
              value,
              label: [value, ...notesOf(value).map(({ label }) => say(label))].join(' · '),
            }))}
            value={target}
            onChange={setChosen}
            data-testid="upgrade-to"
            data-autofocus
          />
          <Text c="dimmed" size="sm">
            {say(
              image === undefined
                ? msg`Fix the errors in the document first.`
                : msg`Nothing changes until you review the upgrade path and start it.`,
            )}
          </Text>
        </>
      )}
      <Group justify="flex-end">
        <ActionButton label={msg`Cancel`} onClick={close} />
        {target !== undefined && (
          <Button
            disabled={busy || image === undefined}
            onClick={() => {
              close();
              void showUpgrade(target);
            }}
            data-testid="upgrade-show"
          >
            {say(msg`Show upgrade path`)}
          </Button>
        )}
      </Group>
    </Stack>
  );
}
