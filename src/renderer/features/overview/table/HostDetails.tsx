import { gatewayNotes } from '../../../../shared/capabilities/registrar/live/ports.js';
import { troubledFirst } from '../../../../shared/capabilities/registrar/live/table-choice.js';
import { type Place, REGISTRAR_TEXT } from '../../../../shared/capabilities/registrar/live/table-columns.js';
import { msg } from '../../../../shared/text/index.js';
import { runCommand } from '../../../commands/commands.js';
import { useSay } from '../../../i18n/index.js';
import { byHost } from '../../../lib/by-host.js';
import { ActionButton } from '../../../ui/buttons.js';
import { LogsButton } from '../../../ui/container/ContainerButtons.js';
import { Paged } from '../../../ui/Paged.js';
import { useSentence } from '../../../ui/problem-text.js';
import styles from './panel.module.css';
import { Stale } from './Stale.js';

const HOSTS_AT_ONCE = 10;

/** Shows the registrar, the problems and Raftyard's own containers of each host. Hosts that need attention come first. */
export function HostDetails({ places }: { readonly places: readonly Place[] }) {
  return (
    <Paged items={troubledFirst(places)} step={HOSTS_AT_ONCE}>
      {(place) => (
        <Host key={`${place.datacenter}/${place.node}`} place={place} isNamed={places.length > 1} />
      )}
    </Paged>
  );
}

function Host({ place, isNamed }: { readonly place: Place; readonly isNamed: boolean }) {
  const say = useSay();
  const sentence = useSentence();
  const { host, node, datacenter, address, listing, reading } = place;
  const notes = listing === undefined ? [] : [listing.problem ?? [], gatewayNotes(listing)].flat();
  const needsStart = listing?.registrar === 'stopped' || listing?.registrar === 'missing';
  return (
    <div className={styles.part} data-testid={`containers-${host}`} data-registrar={listing?.registrar}>
      <div>
        {isNamed && <h3>{host}</h3>}
        <div className="muted">{[node, datacenter, address].filter(Boolean).join(' · ')}</div>
      </div>
      {reading === 'failed' && (
        <p className="warn">{say(msg`The containers on this host cannot be read.`)}</p>
      )}
      {listing && (
        <div className={styles.line}>
          <strong className={needsStart ? 'bad' : undefined}>{say(REGISTRAR_TEXT[listing.registrar])}</strong>
          {needsStart && (
            <ActionButton
              label={msg`Plan to start it`}
              size="compact-xs"
              onClick={() => runCommand('plan')}
            />
          )}
        </div>
      )}
      {notes.map((note) => (
        <p key={say(note)} className="warn" data-testid="host-note">
          {sentence(byHost(note, new Map([[node, host]])))}
        </p>
      ))}
      {listing?.stale.map((instance) => (
        <Stale key={instance.id} node={node} instance={instance} />
      ))}
      {listing?.containers
        .filter(({ own }) => own)
        .map(({ id, name, image, state }) => (
          <div key={id} className={styles.line} data-testid={`container-${name}`}>
            <div>
              {name} {state !== 'running' && <span className="mono warn">{state}</span>}
              <div className="mono muted truncate" title={image}>
                {image}
              </div>
            </div>
            <LogsButton host={host} name={name} />
          </div>
        ))}
    </div>
  );
}
