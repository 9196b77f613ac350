import type { AutopilotValues } from '../../../../shared/consul/index.js';
import { msg } from '../../../../shared/text/index.js';
import { SETTINGS, writtenAt } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { POLL_MS, useRead } from '../../../lib/queries.js';
import { useLive } from '../../../stores/live.js';
import { useUi } from '../../../stores/ui.js';
import { asText } from './fields.js';
import styles from './inspector.module.css';
import { useSearching, useSetting } from './Section.js';
import { SettingField, yesOrNo } from './SettingField.js';

/** Returns the effective settings by datacenter, while they are readable. Omits datacenters without a leader. */
function useInForce(): readonly (readonly [string, AutopilotValues])[] {
  const open = useUi(({ sections }) => sections.includes('autopilot'));
  const shown = useSearching() || open;
  const led = useLive(({ watching, liveState }) =>
    (watching ? (liveState?.datacenters ?? []) : [])
      .flatMap(({ name, leader }) => (leader === null ? [] : [name]))
      .join(' '),
  );
  const read = async (datacenter: string) =>
    [datacenter, await call('live:autopilot', { datacenter })] as const;
  const { data = [], error } = useRead(
    ['autopilot', shown, led],
    () => Promise.all(led.split(' ').map(read)),
    {
      enabled: shown && led !== '',
      pollMs: POLL_MS,
    },
  );
  return error === null ? data : [];
}

/** Edits autopilot's settings in the document, each beside the value that Consul has now. */
export function Autopilot() {
  const say = useSay();
  const inForce = useInForce();
  const current = (key: string): string[] =>
    inForce.flatMap(([datacenter, values]) => {
      const value = writtenAt(values, [key]);
      if (value === undefined) return [];
      return say(
        msg`Current value in ${datacenter}: ${typeof value === 'boolean' ? yesOrNo(value) : asText(value)}.`,
      );
    });
  return (
    <>
      {Object.keys(SETTINGS.autopilot.settings).map((key) => (
        <SettingField key={key} path={['autopilot', key]} notes={current(key)} />
      ))}
      <div className={styles.description} {...useSetting('autopilot MinQuorum')}>
        {[
          say(msg`MinQuorum is the minimum number of servers that autopilot keeps in Raft.`),
          ...current('minQuorum'),
        ].join(' ')}
      </div>
    </>
  );
}
