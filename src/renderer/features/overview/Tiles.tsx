import {
  Cable,
  DatabaseBackup,
  FileBadge,
  KeyRound,
  LifeBuoy,
  type LucideIcon,
  Package,
  ShieldCheck,
  Wrench,
} from 'lucide-react';
import type { ReactNode } from 'react';
import type { Outline } from '../../../shared/live/outline.js';
import type { Unavailable } from '../../../shared/live/types.js';
import { isTooOld } from '../../../shared/snapshots/index.js';
import { dateText, dateTimeText, type Message, msg, sizeText } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { editConnection, importOverSsh } from '../../commands/connection.js';
import { mergeSecrets, restoreKit, saveKit } from '../../commands/keys.js';
import { backUp, connectApplication, restoreBackup } from '../../commands/pages.js';
import { chooseUpgrade } from '../../commands/upgrade.js';
import { useLanguage, useSay } from '../../i18n/index.js';
import type { useSnapshots } from '../../lib/snapshots.js';
import { isOnlyWatched, useUnavailable } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { useRun } from '../../stores/run.js';
import { useUi } from '../../stores/ui.js';
import { useAgeLabel } from '../../ui/last-known.js';
import { useAppliedAccess } from './applied.js';
import { Action } from './Card.js';
import {
  accessFact,
  certificateFact,
  connectionFact,
  type Fact,
  kitFact,
  tokenFact,
  toleranceFact,
  versionFact,
} from './facts.js';
import type { Kit } from './kit.js';
import styles from './overview.module.css';

type Backups = ReturnType<typeof useSnapshots>;

const unavailable = ({ hint }: Unavailable): Fact => ({ value: msg`Unavailable`, note: hint });

interface TilesProps {
  readonly state: Outline;
  readonly current: boolean;
  readonly backups: Backups;
  readonly kit: Kit;
}

/** Shows what a cluster's owner checks, each with its action. */
export function Tiles({ state, current, backups, kit }: TilesProps) {
  const managed = !useDocument(isOnlyWatched);
  const noRaft = useUnavailable('raft');
  const noSnapshots = useUnavailable('snapshots');
  const busy = useRun((run) => run.phase !== 'idle');
  const snapshot = useSnapshotFact(backups);
  const tolerance = noRaft && state.weakest === null ? unavailable(noRaft) : toleranceFact(state);
  const { show } = useUi.getState();
  return (
    <div className={styles.tiles}>
      <Tile id="tolerance" icon={ShieldCheck} title={msg`Failure tolerance`} fact={tolerance}>
        <Action label={msg`Show topology`} run={() => show('topology')} />
      </Tile>
      <Tile id="version" icon={Package} title={msg`Consul version`} fact={versionFact(state)}>
        {managed && <Action label={msg`Upgrade…`} disabled={!current || busy} run={chooseUpgrade} />}
      </Tile>
      <Tile
        id="snapshot"
        icon={DatabaseBackup}
        title={msg`Last snapshot`}
        fact={noSnapshots && backups.snapshots.length === 0 ? unavailable(noSnapshots) : snapshot}
      >
        <Action label={msg`Back up…`} disabled={noSnapshots !== undefined} run={backUp} />
        <Action label={msg`Restore…`} disabled={noSnapshots !== undefined} run={restoreBackup} />
      </Tile>
      {managed ? (
        <SecurityTiles state={state} current={current} kit={kit} />
      ) : (
        <ConnectionTiles current={current} />
      )}
    </div>
  );
}

function ConnectionTiles({ current }: Pick<TilesProps, 'current'>) {
  const connection = useDocument(({ valid }) => valid?.topology.connection);
  const limits = useLive(({ liveState }) =>
    current && liveState?.staleSince === null
      ? Object.keys(liveState.connection?.unavailable ?? {}).length
      : null,
  );
  if (connection === undefined) return null;
  return (
    <>
      <Tile id="connection" icon={Cable} title={msg`Connection`} fact={connectionFact(connection)}>
        <Action label={msg`Edit…`} run={editConnection} />
      </Tile>
      <Tile id="access" icon={KeyRound} title={msg`Access`} fact={tokenFact(connection, limits)}>
        <Action label={msg`Change token…`} run={editConnection} />
      </Tile>
      <Tile
        id="management"
        icon={Wrench}
        title={msg`Management`}
        fact={{ value: msg`Not adopted`, note: msg`Upgrades and new nodes need its hosts.` }}
      >
        <Action label={msg`Import over SSH…`} run={importOverSsh} />
      </Tile>
    </>
  );
}

/** The document states these facts only for agents that Raftyard manages. */
function SecurityTiles({ state, current, kit }: Omit<TilesProps, 'backups'>) {
  const language = useLanguage();
  const { tls, acl, applications } = useAppliedAccess();
  const busy = useRun((run) => run.phase !== 'idle');
  const certificate = certificateFact(state, tls, (at) => dateText(at, language));
  const { goToField } = useUi.getState();
  return (
    <>
      <Tile id="access" icon={KeyRound} title={msg`Access`} fact={accessFact(acl, applications)}>
        <Action label={msg`Connect an application…`} run={connectApplication} />
      </Tile>
      <Tile id="certificates" icon={FileBadge} title={msg`Certificates`} fact={certificate}>
        {certificate.tone === undefined ? (
          <Action label={msg`Security settings`} run={() => goToField(['secure'])} />
        ) : (
          <Action label={msg`Renew…`} disabled={busy} run={showPlan} />
        )}
      </Tile>
      <Tile id="kit" icon={LifeBuoy} title={msg`Recovery kit`} fact={kitFact(kit, current, language)}>
        {kit.state === 'unmerged' && <Action label={msg`Merge versions`} run={mergeSecrets} />}
        {kit.state !== 'needless' && kit.state !== 'unmerged' && (
          <>
            <Action label={msg`Export…`} run={saveKit} />
            <Action label={msg`Import…`} run={restoreKit} />
          </>
        )}
      </Tile>
    </>
  );
}

function useSnapshotFact({ snapshots: [latest], unread, complete, connected, error }: Backups): Fact {
  const language = useLanguage();
  const age = useAgeLabel();
  if (latest !== undefined)
    return {
      value: age(latest.takenAt),
      note: `${dateTimeText(latest.takenAt, language)} · ${sizeText(latest.size)}`,
      ...(isTooOld(latest.takenAt, Date.now()) ? { tone: 'warn' } : {}),
    };
  if (!complete && error === null) return { value: '…', note: msg`Listing snapshots…` };
  if (error !== null) return { value: msg`Unknown`, note: error.message };
  return connected && unread.length === 0
    ? { value: msg`None yet`, note: msg`Back up, so that you can restore lost data.`, tone: 'warn' }
    : { value: msg`None found`, note: msg`Snapshots on some hosts were not checked.` };
}

interface TileProps {
  readonly id: string;
  readonly icon: LucideIcon;
  readonly title: Message;
  readonly fact: Fact;
  readonly children: ReactNode;
}

function Tile({ id, icon: Icon, title, fact, children }: TileProps) {
  const say = useSay();
  return (
    <section className={styles.tile} aria-label={say(title)} data-tone={fact.tone} data-testid={`tile-${id}`}>
      <h2>
        <Icon size={15} aria-hidden /> {say(title)}
      </h2>
      <strong>{say(fact.value)}</strong>
      <p>{say(fact.note)}</p>
      <div className={styles.buttons}>{children}</div>
    </section>
  );
}
