import type { Health } from '../../shared/doctor/headline.js';
import { clusterPresence, hasMembers } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { useSay, useTime } from '../i18n/index.js';
import { useWork } from '../lib/work.js';
import { documentLabel, documentName, useDocument } from '../stores/document.js';
import { useLive } from '../stores/live.js';
import { useRun } from '../stores/run.js';
import { useUi } from '../stores/ui.js';
import { healthOf, useHealth } from '../ui/health.js';
import { DescribeTab } from './DescribeTab.js';

const MAX_TEXT = 200;

/** Describes the tab of the open cluster. */
export function DescribeCluster() {
  const key = useDocument((state) => state.key);
  const path = useDocument((state) => state.path);
  const name = useDocument(documentName);
  const label = useDocument(documentLabel);
  const address = useDocument(({ valid }) => valid?.topology.connection?.address);
  const say = useSay();
  const health = useTabHealth();
  const isOnPlan = useUi(({ view }) => view === 'plan');
  const failed = useRun(
    ({ summary, error }) => error !== null || (summary !== null && summary.result !== 'done'),
  );
  // A run can fail while another tab is shown, and leave the cluster healthy.
  const { tone, text }: Health =
    failed && isOnPlan && health.tone !== 'bad'
      ? { tone: 'warn', text: say(msg`Plan not completed`) }
      : health;
  return (
    <DescribeTab
      kind="cluster"
      document={key ?? undefined}
      path={path ?? undefined}
      name={name.slice(0, MAX_TEXT)}
      label={label?.slice(0, MAX_TEXT)}
      address={address?.slice(0, MAX_TEXT)}
      health={{ tone, text: text.slice(0, MAX_TEXT) }}
    />
  );
}

/** Returns the health in the top bar's words, from the latest of the live and the low-rate watch. */
function useTabHealth(): Health {
  const say = useSay();
  const time = useTime();
  const live = useLive();
  const shown = useHealth();
  const applying = useRun(({ phase }) => phase === 'applying');
  const working = useWork(({ work }) => work[0]?.title);
  const { background } = live;
  if (applying) return shown.tone === 'accent' ? shown : { tone: 'accent', text: say(msg`Applying…`) };
  if (working !== undefined) return { tone: 'accent', text: say(working) };
  if (background === 'failed') return { tone: 'muted', text: say(msg`Health unknown`) };
  if (background === null) return shown;
  const { liveState } = background;
  // The low-rate watch keeps no earlier state, which the top bar would show as stale.
  if (!hasMembers(liveState) && clusterPresence({ ...live, liveState }) !== 'absent')
    return liveState.problems.some(({ code }) => code === 'token-needed' || code === 'access-limited')
      ? { tone: 'warn', text: say(msg`Health unknown`) }
      : { tone: 'bad', text: say(msg`no server responds`) };
  return healthOf({ ...live, liveState }, say, time);
}
