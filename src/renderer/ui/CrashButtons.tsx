import { Button, Group } from '@mantine/core';
import { Play, ScrollText } from 'lucide-react';
import type { MouseEvent } from 'react';
import { isStartable } from '../../shared/live/failure.js';
import type { CrashedContainer } from '../../shared/live/types.js';
import { msg } from '../../shared/text/index.js';
import { showContainerLog } from '../commands/pages.js';
import { startContainer } from '../commands/start-container.js';
import { useSay } from '../i18n/index.js';
import { ActionButton } from './buttons.js';

interface CrashButtonsProps {
  readonly host: string;
  /** One that runs, or that Docker is restarting by itself, has no Start. */
  readonly container: Pick<CrashedContainer, 'id' | 'name' | 'state'>;
}

/** A click on a button in a card must not select the card. */
const alone = (run: () => void) => (event: MouseEvent) => {
  event.stopPropagation();
  run();
};

/** Shows Logs and Start for a crashed container. */
export function CrashButtons({ host, container }: CrashButtonsProps) {
  const { id, name } = container;
  const say = useSay();
  return (
    <Group gap={6} wrap="nowrap" className="nodrag nopan nokey">
      <ActionButton
        label={msg`Logs`}
        size="compact-xs"
        leftSection={<ScrollText size={12} aria-hidden />}
        aria-label={say(msg`Logs of ${name}`)}
        onClick={alone(() => showContainerLog(host, name))}
        data-testid="crash-logs"
      />
      {isStartable(container) && (
        <Button
          size="compact-xs"
          leftSection={<Play size={12} aria-hidden />}
          aria-label={say(msg`Start ${name}`)}
          onClick={alone(() => void startContainer({ host, id, name }))}
          data-testid="crash-start"
        >
          {say(msg`Start`)}
        </Button>
      )}
    </Group>
  );
}
