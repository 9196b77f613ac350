import { useDocumentVisibility } from '@mantine/hooks';
import { useState } from 'react';
import { detailsOf, type Table } from '../../../../shared/capabilities/registrar/live/table-choice.js';
import type { Replica, TableRow } from '../../../../shared/capabilities/registrar/live/table-rows.js';
import { replicaText } from '../../../../shared/capabilities/registrar/live/table-text.js';
import type { LiveState } from '../../../../shared/live/index.js';
import { msg } from '../../../../shared/text/index.js';
import { endpoint } from '../../../../shared/values/index.js';
import { openService } from '../../../commands/pages.js';
import { useSay } from '../../../i18n/index.js';
import { call } from '../../../lib/ipc.js';
import { useRead } from '../../../lib/queries.js';
import { useDocument, validText } from '../../../stores/document.js';
import { useIsShown } from '../../../stores/tabs.js';
import { Address } from '../../../ui/Address.js';
import { ActionButton } from '../../../ui/buttons.js';
import { ContainerButtons, ServiceButtons } from '../../../ui/container/ContainerButtons.js';
import { ContainerDetails } from '../../../ui/container/ContainerDetails.js';
import { StateMark, toneOfState } from '../../../ui/container/StateMark.js';
import { Paged } from '../../../ui/Paged.js';
import { withCode } from '../../../ui/with-code.js';
import { ImageTag } from './Cells.js';
import { LogTail } from './LogTail.js';
import styles from './panel.module.css';
import { Stale } from './Stale.js';

const REPLICAS_AT_ONCE = 8;
/** Each read inspects every container of the host. */
const RESOLVING_MS = 20_000;

interface RowDetailsProps {
  readonly row: TableRow;
  /** Those of the chosen cell. */
  readonly replicas: readonly Replica[];
  readonly table: Table;
  readonly liveState: LiveState;
}

/** Lets the user choose a replica, the worst at first, and shows all that is known about it. */
export function RowDetails({ row, replicas, table, liveState }: RowDetailsProps) {
  const say = useSay();
  const isVisible = useDocumentVisibility() === 'visible';
  const isInView = useIsShown() && isVisible;
  const [chosenKey, setChosenKey] = useState(replicas[0]?.key);
  const replica = replicas.find(({ key }) => key === chosenKey) ?? replicas[0];
  if (replica === undefined) return null;
  const { place, crash, state } = replica;
  const { host, node, datacenter } = place;
  const { name, container, workloads, service, stale, isInCatalog } = detailsOf(
    replica,
    table.columns,
    liveState,
  );
  return (
    <>
      <ServiceButtons name={row.name} replicas={row.replicas} />
      {replicas.length > 1 && (
        <div data-testid="replicas">
          <Paged items={replicas} step={REPLICAS_AT_ONCE}>
            {(other) => (
              <button
                key={other.key}
                type="button"
                className={`list-button ${styles.replica}`}
                aria-current={other === replica}
                onClick={() => setChosenKey(other.key)}
              >
                <StateMark state={other.state} />
                <span className="visually-hidden">{say(replicaText(other))}</span>
                <span className="truncate">
                  {other.place.host} <span className="muted">{other.container ?? other.instance}</span>
                </span>
                <span className="truncate">{other.version && <ImageTag tag={other.version} />}</span>
              </button>
            )}
          </Paged>
        </div>
      )}
      <div className={styles.part} data-testid={`container-${name}`} data-refused={container?.refused}>
        <div>
          <div className={`${styles.state} ${toneOfState(state)}`}>
            <StateMark state={state} size={15} /> <strong>{say(replicaText(replica))}</strong>
          </div>
          <div className="muted">{say(msg`${name} on ${host}`)}</div>
          <div className="mono muted">{container?.image}</div>
          <div className="mono muted">{service && endpoint(service.address, service.port)}</div>
        </div>
        <div className={styles.buttons}>
          <ContainerButtons host={host} workload={replica} />
          {isInCatalog && (
            <ActionButton
              label={msg`Show in the catalog`}
              size="compact-xs"
              onClick={() => openService(row.name, datacenter)}
            />
          )}
        </div>
        {place.reading === 'failed' && (
          <p className="muted">{say(msg`The containers on this host cannot be read.`)}</p>
        )}
        {!service && !crash && row.address && <Address {...row.address} />}
        {container && <ContainerDetails {...{ container, host, node, datacenter, liveState, workloads }} />}
        {container?.state === 'running' && isInView && <Resolving node={node} id={container.id} />}
        {stale && <Stale node={node} instance={stale} />}
        {container && isInView && (
          <LogTail key={`${container.id} ${container.state}`} host={host} name={name} />
        )}
      </div>
    </>
  );
}

const RESOLVES = { yes: msg`Yes`, no: msg`No`, unknown: msg`Unknown` };

/** Says whether a container can find services by name. The table's poll leaves that out, because it takes longer. */
function Resolving({ node, id }: { readonly node: string; readonly id: string }) {
  const say = useSay();
  const text = useDocument(validText);
  const { data, error } = useRead(
    ['containers', text, node, id],
    (task) => call('containers:list', { task, text, node }),
    { pollMs: RESOLVING_MS },
  );
  const isReading = data === undefined && error === null;
  const read =
    error === null ? data?.hosts[0]?.containers.find((container) => container.id === id) : undefined;
  const { state = 'unknown', hint } = read?.resolves ?? {};
  return (
    <div data-testid="resolves" data-state={isReading ? undefined : state}>
      <span className={state === 'no' ? 'warn' : 'muted'}>
        {say(msg`Resolves services: ${isReading ? '…' : RESOLVES[state]}`)}
      </span>
      {hint && <div className="muted">{withCode(say(hint))}</div>}
    </div>
  );
}
