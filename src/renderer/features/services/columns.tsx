/** The cells of the services table. */

import { ChevronDown, ChevronRight } from 'lucide-react';
import {
  healthyIn,
  isMaintenanceCheck,
  type LiveState,
  NO_CHECK,
  serviceState,
} from '../../../shared/live/index.js';
import { instanceLabel } from '../../../shared/live/instance-label.js';
import { verdictText } from '../../../shared/live/names/text.js';
import { serviceAddress } from '../../../shared/live/service-address.js';
import { msg } from '../../../shared/text/index.js';
import { type Say, useSay } from '../../i18n/index.js';
import { Address } from '../../ui/Address.js';
import { Dot } from '../../ui/parts.js';
import { hasNoCheck, serviceTone, tallyTexts, uncheckedText } from '../../ui/service-states.js';
import type { Column } from '../../ui/VirtualTable.js';
import { Flaps } from './Checks.js';
import { Endpoint } from './Endpoint.js';
import { HEALTH_LABELS, HEALTH_TONES } from './health.js';
import { type Row, tagsOf } from './rows.js';
import styles from './services.module.css';

/** More than a cell has room for. */
const MAX_NAMES = 12;

interface Layout {
  readonly byNode: boolean;
  readonly showsDatacenter: boolean;
  /** With all of its datacenters, whichever is selected. */
  readonly cluster: LiveState;
  readonly expanded: ReadonlySet<string>;
  /** The datacenters whose checks are unknown. */
  readonly unread: ReadonlySet<string>;
}

function Name({ row, showsDatacenter, expanded }: Layout & { readonly row: Row }) {
  const say = useSay();
  if (row.kind === 'instance')
    return (
      <span className={styles.instanceName} title={row.name.id}>
        {instanceLabel(row.name)}
      </span>
    );
  const isOpen = expanded.has(row.key);
  const Chevron = isOpen ? ChevronDown : ChevronRight;
  return (
    <span className={styles.cell}>
      <Chevron size={14} role="img" aria-label={say(isOpen ? msg`expanded` : msg`collapsed`)} />
      <strong className="truncate" title={row.name}>
        {row.name}
      </strong>
      {showsDatacenter && <span className="muted">{row.datacenter}</span>}
    </span>
  );
}

function Healthy({ row, unread }: Layout & { readonly row: Row }) {
  const say = useSay();
  if (unread.has(row.kind === 'instance' ? row.name.datacenter : row.datacenter))
    return <span className="muted">{say(msg`Unknown`)}</span>;
  // A node's own checks come before those of its instances.
  if (
    row.kind === 'instance' ||
    (row.kind === 'node' && (row.tally.instances === 0 || !['passing', 'none'].includes(row.health)))
  )
    return (
      <span className={styles.cell}>
        <Dot tone={HEALTH_TONES[row.health]} size={7} /> {say(HEALTH_LABELS[row.health])}
      </span>
    );
  const state = serviceState(row.tally);
  return (
    <span className={styles.cell} data-state={state} title={tallyTexts(row.tally).map(say).join(' · ')}>
      <Dot tone={serviceTone(row.tally)} />{' '}
      {say(hasNoCheck(row.tally) ? NO_CHECK : msg`${healthyIn(row.tally)} of ${row.tally.instances}`)}
    </span>
  );
}

function Failing({ row, unread }: Layout & { readonly row: Row }) {
  const say = useSay();
  // The verdict explains the check of an instance that a redeploy is starting.
  const isExcused = row.kind === 'service' && row.tally.redeploying && row.tally.failing === 0;
  const failing = isExcused ? undefined : row.failing;
  const what = failing && (isMaintenanceCheck(failing.id) ? say(msg`Maintenance`) : failing.name);
  const verdict =
    row.kind === 'service' && row.service.verdict && say(verdictText(row.service.verdict, false));
  const reason = failing?.output.trim() ?? '';
  return (
    <span className={styles.cell}>
      {row.kind === 'service' && <Flaps service={row.service} />}
      {!failing && verdict && (
        <span className="truncate" title={verdict}>
          {verdict}
        </span>
      )}
      {!failing &&
        !verdict &&
        row.kind !== 'instance' &&
        row.tally.unchecked > 0 &&
        !unread.has(row.datacenter) && (
          <span className="truncate muted">{say(uncheckedText(row.tally))}</span>
        )}
      {failing && (
        <span className="truncate" title={`${what}\n${reason}`}>
          {reason === ''
            ? what
            : isMaintenanceCheck(failing.id)
              ? say(msg`${what ?? ''}: ${reason}`)
              : reason}
        </span>
      )}
    </span>
  );
}

function Names({ names }: { readonly names: readonly string[] }) {
  const text = [...names.slice(0, MAX_NAMES), ...(names.length > MAX_NAMES ? ['…'] : [])].join(', ');
  return (
    <span className="muted" title={text}>
      {text}
    </span>
  );
}

export function columnsOf(layout: Layout, say: Say): Column<Row>[] {
  const other = layout.byNode ? 'service' : 'node';
  return [
    {
      id: 'name',
      header: say(layout.byNode ? msg`Node` : msg`Service`),
      width: 'minmax(130px, 2.5fr)',
      cell: (row) => <Name row={row} {...layout} />,
    },
    {
      id: 'address',
      header: say(msg`Address`),
      width: 'minmax(280px, 4fr)',
      cell: (row) =>
        row.kind === 'instance' ? (
          <Endpoint instance={row.instance} />
        ) : (
          row.kind === 'service' && <Address {...serviceAddress(row.service, layout.cluster)} inTable />
        ),
    },
    {
      id: 'healthy',
      header: say(msg`Healthy`),
      width: '132px',
      cell: (row) => <Healthy row={row} {...layout} />,
    },
    {
      id: 'failing',
      header: say(msg`Failing check`),
      width: 'minmax(0, 4fr)',
      cell: (row) => <Failing row={row} {...layout} />,
    },
    {
      id: 'tags',
      header: say(msg`Tags`),
      width: 'minmax(0, 1.5fr)',
      cell: (row) => <Names names={row.kind === 'instance' ? row.instance.tags : tagsOf(row)} />,
    },
    {
      id: other,
      header: say(layout.byNode ? msg`Services` : msg`Nodes`),
      width: 'minmax(0, 2.5fr)',
      cell: (row) => (
        <Names
          names={[
            ...new Set((row.kind === 'instance' ? [row] : row.instances).map(({ name }) => name[other])),
          ]}
        />
      ),
    },
  ];
}
