import { Crown } from 'lucide-react';
import { soleHosts } from '../../../shared/capabilities/registrar/live/sole-hosts.js';
import { HOST_WORDS, hostStateOf } from '../../../shared/live/hosts.js';
import type { LiveState } from '../../../shared/live/index.js';
import type { NodeOutline, Outline } from '../../../shared/live/outline.js';
import type { HostFigures } from '../../../shared/live/types.js';
import { isDiskFull, isDiskLow } from '../../../shared/probes/disk.js';
import { firstOf, msg, numberText, plural, roughDuration, roughSize } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { showPlace } from '../../commands/remedies.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import { useCan, useOffers } from '../../stores/connection.js';
import { useLive } from '../../stores/live.js';
import { useHosts } from '../../stores/machines.js';
import { useUi } from '../../stores/ui.js';
import { AgentMenu } from '../../ui/NodeActions.js';
import { STATE_WORDS } from '../../ui/node-states.js';
import { Dot } from '../../ui/parts.js';
import { Action, Card } from './Card.js';
import styles from './overview.module.css';
import { useTable } from './table/use-table.js';

const FIGURES = [msg`Free disk`, msg`Free memory`, msg`Load{#host}`, msg`Uptime`, msg`Reboot{#column}`];
const MAX_SOLE_HOSTS = 8;

interface HostsProps {
  readonly state: Outline;
  /** false: the state is the last known one, and is shown without color. */
  readonly current: boolean;
  /** The containers of the hosts are being read anyway. */
  readonly hasTable: boolean;
}

/** Lists the hosts with their figures. Without a login on them, or a connection, only Consul's part is known. */
export function Hosts({ state, current, hasTable }: HostsProps) {
  const say = useSay();
  const total = state.servers + state.clients;
  const hasHosts = useOffers('hosts');
  const liveState = useLive((live) => (current && hasHosts ? live.liveState : null));
  const canRestart = useCan('restart') && current;
  if (total === 0) return null;
  const isComplete = total === state.nodes.length;
  // Without the table, finding what runs where must not cost an idle window much.
  const isSmall = liveState?.datacenters.flatMap(({ nodes }) => nodes).length === state.nodes.length;
  const titles = liveState === null ? [msg`Address`] : [msg`Status`, ...FIGURES];
  return (
    <Card
      title={say(msg`Hosts`)}
      count={total}
      testId="overview-nodes"
      actions={
        canRestart && (
          <Action
            variant="subtle"
            label={msg`Restart Consul on all hosts…`}
            run={() => showPlan({ restart: {} })}
          />
        )
      }
    >
      <table className={styles.nodes}>
        <thead>
          <tr>
            {[msg`Name`, ...titles, msg`Consul`].map((title) => (
              <th key={title.template}>{say(title)}</th>
            ))}
            <th>
              <span className="visually-hidden">{say(msg`Actions`)}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {state.nodes.map((node) => (
            <Row key={`${node.datacenter}/${node.name}`} {...{ node, state, current, liveState }} />
          ))}
        </tbody>
      </table>
      {liveState !== null && (hasTable || isSmall) && <SoleHosts liveState={liveState} hasTable={hasTable} />}
      {!isComplete && (
        <div className={styles.more}>
          <Action
            variant="subtle"
            label={msg`Show all ${total} hosts`}
            run={() => useUi.getState().show('topology')}
          />
        </div>
      )}
    </Card>
  );
}

interface RowProps extends Omit<HostsProps, 'hasTable'> {
  readonly node: NodeOutline;
  readonly liveState: LiveState | null;
}

function Row({ node, state, current, liveState }: RowProps) {
  const say = useSay();
  const place = { datacenter: node.datacenter, node: node.name };
  const host = useHosts().get(node.name) ?? node.name;
  const hostState = liveState && hostStateOf(liveState, { host, node: node.name });
  // The state of a lost host says it all.
  const isLost = hostState === 'unreachable' || hostState === 'out-of-sight';
  const agent = STATE_WORDS[node.state];
  const needsAttention = current && !isLost && (agent.tone === 'bad' || agent.tone === 'warn');
  const consul = [
    say(node.role === 'server' ? msg`Server` : msg`Client`),
    !isLost && say(agent.text),
    state.datacenters > 1 && node.datacenter,
    state.versions.length > 1 && node.version,
  ];
  const figures = isLost ? undefined : liveState?.hostFigures?.find((one) => one.host === host);
  return (
    <tr data-testid={`overview-${node.name}`} data-state={hostState}>
      <td>
        <button type="button" className={styles.link} title={node.address} onClick={() => showPlace(place)}>
          {host}
        </button>
      </td>
      {hostState === null ? (
        <td className="mono">{node.address}</td>
      ) : (
        <>
          <td>
            <span className={`${styles.status} ${HOST_WORDS[hostState].tone === 'bad' ? 'bad' : ''}`}>
              <Dot tone={HOST_WORDS[hostState].tone} /> {say(HOST_WORDS[hostState].text)}
            </span>
          </td>
          {figures === undefined ? (
            <td colSpan={FIGURES.length} className="muted">
              {!isLost && say(msg`Not read{#host}`)}
            </td>
          ) : (
            <Figures {...figures} />
          )}
        </>
      )}
      <td>
        <span className={`${styles.status} ${needsAttention ? agent.tone : 'muted'}`}>
          {consul.filter(Boolean).join(' · ')}
          {node.state === 'leader' && <Crown size={14} aria-hidden />}
        </span>
      </td>
      <td>{current && <AgentMenu {...place} />}</td>
    </tr>
  );
}

function Figures({ freeDiskKib: free, freeMemoryKib, load, processors, uptimeS, needsReboot }: HostFigures) {
  const say = useSay();
  const language = useLanguage();
  const cell = <T,>(value: T | undefined, text: (known: T) => string, tone?: string) => (
    <td className={value === undefined ? 'muted' : tone}>
      {value === undefined ? say(msg`Unknown`) : text(value)}
    </td>
  );
  const size = (kib: number): string => roughSize(kib * 1024);
  const loadText = (known: number): string => {
    const figure = numberText(known, language);
    if (processors === undefined) return figure;
    return say(plural(processors, msg`${figure} on 1 CPU`, msg`${figure} on ${processors} CPUs`));
  };
  return (
    <>
      {cell(free, size, isDiskFull({ free }) ? 'bad' : isDiskLow({ free }) ? 'warn' : undefined)}
      {cell(freeMemoryKib, size)}
      {cell(load, loadText)}
      {cell(uptimeS, (seconds) => roughDuration(seconds * 1000, language))}
      {cell(
        needsReboot,
        (is) => say(is ? msg`Pending{#reboot}` : msg`Not needed`),
        needsReboot ? 'warn' : 'muted',
      )}
    </>
  );
}

/** Says what the loss of each host would take down. */
function SoleHosts({ liveState, hasTable }: { readonly liveState: LiveState; readonly hasTable: boolean }) {
  const say = useSay();
  const sole = soleHosts(useTable(liveState, hasTable).columns);
  if (sole.length === 0) return null;
  const lines = sole.map(({ host, names }) => msg`Only on ${host}: ${firstOf(names, 5)}`);
  return (
    <ul className={styles.sole} data-testid="sole-hosts">
      {firstOf(lines, MAX_SOLE_HOSTS).map((line) => (
        <li key={say(line)}>{say(line)}</li>
      ))}
    </ul>
  );
}
