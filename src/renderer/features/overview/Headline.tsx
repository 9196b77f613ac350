import { CircleAlert, CircleCheck, CircleDashed, History, ListChecks, TriangleAlert } from 'lucide-react';
import type { Health } from '../../../shared/doctor/headline.js';
import type { Outline } from '../../../shared/live/outline.js';
import { dateTimeText, msg, plural } from '../../../shared/text/index.js';
import { siteName } from '../../../shared/values/expected.js';
import { diagnose } from '../../commands/doctor.js';
import { EXPECT, showExpect } from '../../commands/expect.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useOtherCluster } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { ActionButton } from '../../ui/buttons.js';
import { DiagnoseButton } from '../../ui/DiagnoseButton.js';
import { useHealth } from '../../ui/health.js';
import { useLastKnown } from '../../ui/last-known.js';
import { Connect } from '../../ui/parts.js';
import styles from './overview.module.css';
import { WatchButton } from './WatchButton.js';

const ICONS = {
  good: CircleCheck,
  warn: TriangleAlert,
  bad: CircleAlert,
  muted: CircleDashed,
  accent: CircleDashed,
};

/** Shows one verdict, with the others and the cluster's figures below it. */
export function Headline({ state, unfinished }: { readonly state: Outline; readonly unfinished: boolean }) {
  const say = useSay();
  const language = useLanguage();
  const observed = useHealth();
  const health: Health =
    unfinished && observed.tone !== 'bad'
      ? { ...observed, tone: 'warn', text: say(msg`A change is not finished`) }
      : observed;
  const lastKnown = useLastKnown();
  const watching = useLive((live) => live.watching);
  const { servers, clients, datacenters, at } = state;
  const hosts = servers + clients;
  const Icon = lastKnown === null ? ICONS[health.tone] : History;
  const topology = useDocument(({ valid }) => valid?.topology);
  const address = topology?.connection?.address;
  const otherCluster = useOtherCluster();
  const isValid = useDocument(({ valid }) => valid !== null);
  const title = lastKnown?.health ?? health.text;
  const sites = state.applications?.expected?.flatMap((one) =>
    'address' in one ? siteName(one.address) : [],
  );
  // The name of a site or a host keeps its case.
  const names = [...(sites ?? []), ...(topology?.hosts.map(({ name }) => name) ?? [])];
  const beginsWithName = names.some((name) => title.startsWith(name));
  const facts = [
    ...(lastKnown === null ? (health.details ?? []) : []),
    address,
    state.health === 'unknown' && !otherCluster && say(msg`Part of the cluster cannot be seen`),
    hosts > 0 && say(plural(hosts, msg`1 host`, msg`${hosts} hosts`)),
    datacenters > 1 && say(msg`${datacenters} datacenters`),
    lastKnown === null ? health.asOf : `${lastKnown.age} (${dateTimeText(at, language)})`,
    lastKnown !== null && watching && health.text,
  ];
  return (
    <header className={styles.headline} data-tone={lastKnown === null ? health.tone : 'muted'}>
      <span className={styles.badge}>
        <Icon size={24} aria-hidden />
      </span>
      <div className={styles.verdict}>
        <h1 data-testid="overview-health" data-begins-with-name={beginsWithName || undefined}>
          {title}
        </h1>
        <p data-testid="overview-details">{facts.filter(Boolean).join(' · ')}</p>
      </div>
      <div className={styles.buttons}>
        {!watching && <Connect />}
        <ActionButton
          label={EXPECT}
          leftSection={<ListChecks size={16} aria-hidden />}
          title={say(msg`Choose what must be up`)}
          disabled={!isValid}
          onClick={showExpect}
          data-testid="expect"
        />
        <WatchButton />
        <Diagnose
          urgent={watching && lastKnown === null && (health.tone === 'bad' || health.tone === 'warn')}
        />
      </div>
    </header>
  );
}

export function Diagnose({ urgent = false }: { readonly urgent?: boolean }) {
  const valid = useDocument((state) => state.valid !== null);
  return <DiagnoseButton urgent={urgent} disabled={!valid} onClick={diagnose} />;
}
