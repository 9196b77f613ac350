import { useEffect, useState } from 'react';
import { useTranslation } from 'react-i18next';
import type { AutopilotValues } from '../../../../shared/consul/index.js';
import { call } from '../../../lib/ipc.js';
import { keepReading } from '../../../lib/tasks.js';
import { useLive } from '../../../stores/live.js';
import { useUi } from '../../../stores/ui.js';
import { write } from './edit.js';
import { asText } from './fields.js';
import { ChoiceField, TextField, useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { useSearching, useSetting } from './Section.js';

/** Returns the settings that are in force, by datacenter, while they can be seen; without those that have no leader. */
function useInForce(): readonly (readonly [string, AutopilotValues])[] {
  const open = useUi(({ sections }) => sections.includes('autopilot'));
  const shown = useSearching() || open;
  const led = useLive(({ watching, snapshot }) =>
    (watching ? (snapshot?.datacenters ?? []) : [])
      .flatMap(({ name, leader }) => (leader === null ? [] : [name]))
      .join(' '),
  );
  const [found, setFound] = useState<ReturnType<typeof useInForce>>([]);
  useEffect(() => {
    setFound([]);
    if (!shown || led === '') return undefined;
    const read = async (datacenter: string) =>
      [datacenter, await call('live:autopilot', { datacenter })] as const;
    return keepReading(
      () => Promise.all(led.split(' ').map(read)),
      setFound,
      () => setFound([]),
    );
  }, [shown, led]);
  return found;
}

const CLEANUP = ['autopilot', 'cleanupDeadServers'];

/** Edits autopilot's settings in the document, each beside the value that Consul has now. */
export function Autopilot() {
  const { t } = useTranslation('inspector');
  const inForce = useInForce();
  const helpOf = (key: keyof AutopilotValues): string => {
    const now = inForce.flatMap(([datacenter, { [key]: value }]) =>
      value === undefined
        ? []
        : [
            t('autopilot.now', {
              datacenter,
              value: typeof value === 'boolean' ? t(`autopilot.${value}`) : value,
            }),
          ],
    );
    return [t(`autopilot.help.${key}`), ...now].join(' ');
  };
  return (
    <>
      <ChoiceField
        path={CLEANUP}
        label={t('autopilot.cleanupDeadServers')}
        value={asText(useWritten(CLEANUP)) || 'unchanged'}
        data={(['unchanged', 'true', 'false'] as const).map((value) => ({
          value,
          label: t(`autopilot.${value}`),
        }))}
        help={helpOf('cleanupDeadServers')}
        onChoose={(value) => write(CLEANUP, value === 'unchanged' ? undefined : value === 'true')}
      />
      {(['lastContactThreshold', 'maxTrailingLogs', 'serverStabilizationTime'] as const).map((key) => (
        <TextField
          key={key}
          path={['autopilot', key]}
          label={t(`autopilot.${key}`)}
          help={helpOf(key)}
          placeholder={t('autopilot.unchanged')}
          commit={(text) =>
            write(
              ['autopilot', key],
              key === 'maxTrailingLogs' && /^[1-9]\d*$/.test(text) ? Number(text) : text || undefined,
            )
          }
        />
      ))}
      <div className={styles.description} {...useSetting('autopilot MinQuorum')}>
        {helpOf('minQuorum')}
      </div>
    </>
  );
}
