import { Select } from '@mantine/core';
import { ArrowRight, Route } from 'lucide-react';
import { Fragment } from 'react';
import { type Hop, hopText, isForwarded, type LiveState } from '../../shared/live/index.js';
import { msg } from '../../shared/text/index.js';
import { useSay } from '../i18n/index.js';
import { can } from '../stores/connection.js';
import { agentOf, agentsIn, useDatacenter } from '../stores/datacenter.js';
import { machineOf } from '../stores/machines.js';
import styles from './page.module.css';

interface DatacenterBarProps {
  readonly liveState: LiveState;
  /** Whether "all datacenters" can be selected. */
  readonly all: boolean;
  /** Whether requests go through one agent even within its own datacenter. */
  readonly asks: boolean;
}

/** Selects the datacenter, and the agent that is queried. */
export function DatacenterBar({ liveState, all, asks }: DatacenterBarProps) {
  const say = useSay();
  const { datacenter, agent } = useDatacenter();
  const names = liveState.datacenters.map(({ name }) => name);
  const several = names.length > 1;
  const asked = agentOf(liveState, agent);
  const groups = names.map((group) => ({
    group,
    items: agentsIn(liveState)
      .filter((entry) => entry.datacenter === group)
      .map(({ node, role }) => ({
        value: node,
        label: role === 'client' ? say(msg`${machineOf(node)} (client)`) : machineOf(node),
      })),
  }));
  return (
    <div className={styles.datacenter}>
      {several && (
        <div className={styles.choice}>
          <span aria-hidden>{say(msg`Datacenter`)}</span>
          <Select
            aria-label={say(msg`Datacenter`)}
            size="xs"
            w={150}
            value={datacenter === '' && !all ? (names[0] ?? '') : datacenter}
            onChange={(value) => useDatacenter.setState({ datacenter: value ?? '' })}
            data={[...(all ? [{ value: '', label: say(msg`All`) }] : []), ...names]}
            data-testid="place-datacenter"
          />
        </div>
      )}
      {can('lookup --node') && (asks || (several && datacenter !== '')) && (
        <div className={styles.choice}>
          <span aria-hidden>{say(msg`Agent queried`)}</span>
          <Select
            aria-label={say(msg`Agent queried`)}
            size="xs"
            w={150}
            value={asked?.node ?? null}
            onChange={(value) => useDatacenter.setState({ agent: value ?? '' })}
            data={several ? groups : (groups[0]?.items ?? [])}
            data-testid="place-agent"
          />
        </div>
      )}
    </div>
  );
}

/** Shows the path of a request: from agent to server, to another datacenter, to its leader. */
export function PathLine({ path }: { readonly path: readonly Hop[] }) {
  const say = useSay();
  if (path.length === 0) return null;
  return (
    <p className={styles.path} data-forwarded={isForwarded(path) || undefined} data-testid="path">
      <Route size={14} aria-hidden />
      <span>{say(msg`Query path`)}</span>
      {path.map((hop, index) => (
        <Fragment key={index}>
          {index > 0 && <ArrowRight size={13} role="img" aria-label={say(msg`then`)} />}
          <span className={styles.hop}>{say(hopText(hop))}</span>
        </Fragment>
      ))}
    </p>
  );
}
