/** Lists the clusters known on this computer, with the state of those that are open or watched. */
import { Button, CloseButton, Switch } from '@mantine/core';
import { Fragment, useState } from 'react';
import { type KnownCluster, stateOf } from '../../../shared/live/index.js';
import { ago, dateText, msg, serversIn } from '../../../shared/text/index.js';
import { labelKind } from '../../../shared/values/index.js';
import { setWatched } from '../../commands/background-watch.js';
import { openFile } from '../../commands/files.js';
import { notifyError } from '../../commands/notify.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useKnownClusters } from '../../lib/known-clusters.js';
import { useTabs } from '../../stores/tabs.js';
import { ClusterPicture } from '../../ui/ClusterPictures.js';
import { Dot, Label } from '../../ui/parts.js';
import styles from './welcome.module.css';

/** Limits the unwatched clusters, so that the first screen fits a small window. */
const LATEST = 4;

export function ClusterList() {
  const say = useSay();
  const all = useKnownClusters();
  const [whole, setWhole] = useState(false);
  if (all.length === 0) return null;
  const shown = all.filter(({ watch }, index) => whole || index < LATEST || watch !== 'off');
  return (
    <section aria-labelledby="cluster-list">
      <h2 id="cluster-list" className={styles.section}>
        {say(msg`Your clusters`)}
      </h2>
      <ul className={styles.clusterList}>
        {shown.map((cluster) => (
          <Card key={cluster.path} cluster={cluster} />
        ))}
      </ul>
      {shown.length < all.length && (
        <Button mt={8} size="compact-sm" variant="subtle" onClick={() => setWhole(true)}>
          {say(msg`${all.length - shown.length} more`)}
        </Button>
      )}
    </section>
  );
}

/** None is green: a past run does not show that the cluster is running now. */
const lastRunLabels = (when: string) =>
  ({
    applied: { tone: 'accent', text: msg`applied ${when}` },
    destroyed: { tone: 'muted', text: msg`destroyed ${when}` },
    incomplete: { tone: 'warn', text: msg`incomplete run ${when}` },
  }) as const;

function Card({ cluster }: { readonly cluster: KnownCluster }) {
  const say = useSay();
  const language = useLanguage();
  const { path, name, label, watch, summary, error, lastRun } = cluster;
  const inTab = useTabs(({ listed }) => listed.find((tab) => tab.path === path)?.health);
  const { tone, text } =
    inTab !== undefined && inTab.tone !== 'muted'
      ? inTab
      : lastRun === undefined || error !== null
        ? stateOf(cluster)
        : lastRunLabels(ago(lastRun.at, Date.now(), language))[lastRun.outcome];
  const [finding, ...more] = error === null ? (summary?.findings ?? []) : [error];
  const setWatch = (on: boolean) => setWatched(cluster, on);
  return (
    <li
      className={styles.cluster}
      data-label={label && labelKind(label)}
      data-destroyed={lastRun?.outcome === 'destroyed'}
      data-testid="known-cluster"
    >
      <div className={styles.line}>
        <button
          type="button"
          className={styles.clusterName}
          onClick={() => openFile({ path, connect: watch !== 'off' })}
        >
          {name}
        </button>
        <Label label={label} />
        <span className={styles.state} role="status">
          <Dot tone={tone} /> {say(text)}
        </span>
      </div>
      {cluster.datacenters.length > 0 && (
        <div className={styles.line}>
          <ClusterPicture cluster={cluster} />
          <Facts cluster={cluster} />
        </div>
      )}
      {cluster.address !== undefined && <Facts cluster={cluster} />}
      {finding !== undefined && (
        <p className={styles.finding} data-tone={tone}>
          {say(finding)}
          {more.length > 0 && ` · ${say(msg`${more.length} more`)}`}
        </p>
      )}
      <div className={styles.line}>
        <span className={styles.path}>
          <bdi>{path}</bdi>
        </span>
        <Switch
          size="xs"
          label={say(msg`Watch`)}
          checked={watch !== 'off'}
          onChange={(event) => void setWatch(event.currentTarget.checked).catch(notifyError)}
        />
        <CloseButton
          size="sm"
          aria-label={say(msg`Remove ${name} from this list`)}
          title={say(msg`Remove ${name} from this list`)}
          onClick={() =>
            void call('document:forget-recent', { path })
              .then(() => setWatch(false))
              .catch(notifyError)
          }
        />
      </div>
    </li>
  );
}

/** Shows data from the agents if available, otherwise from the document. */
function Facts({ cluster: { summary, datacenters, address } }: { readonly cluster: KnownCluster }) {
  const say = useSay();
  const language = useLanguage();
  const facts =
    summary === null
      ? ([
          [msg`Datacenters`, datacenters.length],
          [msg`Servers`, datacenters.flatMap(({ servers }) => servers).length],
          [msg`Clients`, datacenters.reduce((sum, { clients }) => sum + clients, 0)],
        ] as const)
      : ([
          [msg`Leader`, summary.leaders.join(', ') || null],
          [msg`Consul`, summary.versions.join(', ') || null],
          [msg`Consul can lose`, summary.tolerates === null ? null : say(serversIn(summary.tolerates))],
          [
            msg`Consul’s certificates`,
            summary.certificateEnds && say(msg`until ${dateText(summary.certificateEnds, language)}`),
          ],
          [msg`Last Consul snapshot`, summary.savedAt && ago(summary.savedAt, Date.now(), language)],
        ] as const);
  return (
    <dl className={styles.facts}>
      {[
        ...(address === undefined ? [] : [[msg`Address`, address] as const]),
        ...(address !== undefined && summary === null ? [] : facts),
      ].map(([what, value]) => (
        <Fragment key={what.template}>
          <dt className="muted">{say(what)}</dt>
          <dd>{value ?? '–'}</dd>
        </Fragment>
      ))}
    </dl>
  );
}
