import { Group, Radio } from '@mantine/core';
import { useState } from 'react';
import type { PortInUse } from '../../../shared/plan/types.js';
import { firstOf, msg } from '../../../shared/text/index.js';
import { withPublicPorts } from '../../../shared/topology/public-port-edits.js';
import { attempt } from '../../commands/notify.js';
import { propose } from '../../commands/proposal.js';
import { useSay } from '../../i18n/index.js';
import { useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import styles from './plan.module.css';

/** Asks which of the ports that a plan would close stay open, writes those to `publicPorts`, and plans again. */
export function PortChoices({ ports }: { readonly ports: readonly PortInUse[] }) {
  const say = useSay();
  const isBusy = useRun(({ phase }) => phase !== 'idle');
  // Neither answer is harmless, so none is preselected.
  const [answers, setAnswers] = useState<Readonly<Record<string, string>>>({});
  const accept = (): void => {
    const open = ports.flatMap(({ entry }) => (answers[entry] === 'open' ? entry : []));
    propose((text) => withPublicPorts(text, open));
    void useRun.getState().planAgain();
  };
  return (
    <div className={styles.portChoices} data-testid="port-choices">
      <p className="muted">
        {say(
          msg`Keep open the ports that visitors use. The cluster and private addresses still reach a closed port.`,
        )}
      </p>
      {ports.map(({ entry, containers }) => (
        <Radio.Group
          key={entry}
          label={say(msg`Port ${entry}: ${firstOf(containers)}`)}
          value={answers[entry] ?? null}
          onChange={(answer) => setAnswers({ ...answers, [entry]: answer })}
          data-testid={`port-${entry}`}
        >
          <Group mt={4}>
            <Radio value="open" label={say(msg`Keep it open`)} />
            <Radio value="closed" label={say(msg`Close to the internet`)} />
          </Group>
        </Radio.Group>
      ))}
      <ActionButton
        label={msg`Plan with this choice`}
        size="compact-sm"
        disabled={isBusy || ports.some(({ entry }) => answers[entry] === undefined)}
        onClick={() => attempt(accept)}
        data-testid="choose-ports"
      />
    </div>
  );
}
