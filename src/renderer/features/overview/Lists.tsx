/** The lists of the Overview: services and events. */

import type { Outline } from '../../../shared/live/outline.js';
import { msg, nameList } from '../../../shared/text/index.js';
import { showContainers } from '../../commands/containers.js';
import { addService, openService, openServicesTab } from '../../commands/pages.js';
import { useSay, useTime } from '../../i18n/index.js';
import { useCan, useUnavailable } from '../../stores/connection.js';
import { useLive } from '../../stores/live.js';
import { machineOf } from '../../stores/machines.js';
import { useUi } from '../../stores/ui.js';
import { Address } from '../../ui/Address.js';
import { EventText, eventLine } from '../../ui/events.js';
import { useLeaderless } from '../../ui/NoLeader.js';
import { Dot } from '../../ui/parts.js';
import { serviceTone, tallyTexts } from '../../ui/service-states.js';
import { Action, Card } from './Card.js';
import { FirstService } from './FirstService.js';
import styles from './overview.module.css';

const MAX_EVENTS = 6;

interface ListProps {
  readonly state: Outline;
  /** false: the state is the last known one, and is shown without color. */
  readonly current: boolean;
}

/** Says why the services may be incomplete or out of date, or how to add the first one. */
export function ServiceNotes({ state: { services, serviceCount, nodes, health }, current }: ListProps) {
  const say = useSay();
  const leaderless = useLeaderless();
  const managed = useCan('apply');
  // An agent that leaves takes its services out of the catalog.
  const away = nodes.filter(({ state }) => state === 'left' || state === 'stopped').map(({ name }) => name);
  const limited = useUnavailable('services') !== undefined;
  return (
    <>
      {limited && (
        <p className={styles.none}>{say(msg`Only the services that the token can read are listed.`)}</p>
      )}
      {!limited && serviceCount === null && (
        <p className={styles.none}>{say(msg`The catalog has not been read.`)}</p>
      )}
      {away.length > 0 && (
        <p className={styles.none}>
          {say(msg`The services of ${nameList(away.map(machineOf))} may be missing here.`)}
        </p>
      )}
      {!limited && serviceCount === 0 && away.length === 0 && (
        <FirstService guided={managed && current && health === 'healthy'} />
      )}
      {services.length > 0 && leaderless.length > 0 && (
        <p className={styles.none}>
          {say(msg`Health may be out of date: there is no leader in ${nameList(leaderless)}.`)}
        </p>
      )}
    </>
  );
}

/** Lists the services where the table does not: on a cluster without registrars, and as they were last seen. */
export function Services({ state, current }: ListProps) {
  const say = useSay();
  const { services, serviceCount, datacenters } = state;
  // Without a leader, the catalog keeps the last results, even those of stopped agents.
  const leaderless = useLeaderless();
  const managed = useCan('apply');
  const canListContainers = useCan('containers') && current;
  return (
    <Card
      title={say(msg`Services`)}
      count={serviceCount ?? 0}
      testId="overview-services"
      actions={
        <>
          {canListContainers && <Action variant="subtle" label={msg`Show containers`} run={showContainers} />}
          {managed && <Action label={msg`Add service…`} run={addService} />}
        </>
      }
    >
      <ServiceNotes state={state} current={current} />
      <ul className={styles.rows}>
        {services.map(({ name, datacenter, checksUnread, address, ...tally }) => (
          <li key={`${datacenter}/${name}`}>
            <Dot tone={current && !leaderless.includes(datacenter) ? serviceTone(tally) : 'muted'} />
            <button type="button" className={styles.service} onClick={() => openService(name, datacenter)}>
              {name}
            </button>
            {datacenters > 1 && <span className="muted">{datacenter}</span>}
            {address && <Address {...address} />}
            <span className={styles.end}>
              {(checksUnread ? [msg`Unknown`] : tallyTexts(tally)).map(say).join(' · ')}
            </span>
          </li>
        ))}
      </ul>
      {serviceCount !== null && serviceCount > services.length && (
        <div className={styles.more}>
          <Action
            variant="subtle"
            label={msg`Show all ${serviceCount} services`}
            run={() => openServicesTab('services')}
          />
        </div>
      )}
    </Card>
  );
}

export function Events({ current }: Pick<ListProps, 'current'>) {
  const say = useSay();
  const time = useTime();
  const events = useLive((live) => live.events);
  return (
    <Card
      title={say(msg`Recent events`)}
      testId="overview-events"
      actions={<Action label={msg`Run history`} run={() => useUi.getState().show('history')} />}
    >
      {events.length === 0 && (
        <p className={styles.none}>
          {say(current ? msg`No events since you connected.` : msg`Events appear while you are connected.`)}
        </p>
      )}
      <ul className={styles.rows}>
        {events.slice(0, MAX_EVENTS).map((event, index) => (
          <li key={index}>
            <Dot tone={eventLine(event).tone} />
            <span>
              <EventText event={event} />
            </span>
            <time className={styles.end} dateTime={event.at}>
              {time(event.at)}
            </time>
          </li>
        ))}
      </ul>
    </Card>
  );
}
