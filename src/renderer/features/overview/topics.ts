/** What a cluster's owner checks, each with its actions. */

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
import type { Outline } from '../../../shared/live/outline.js';
import { DATA_FIRST } from '../../../shared/live/server-sets.js';
import type { Unavailable } from '../../../shared/live/types.js';
import { isTooOld } from '../../../shared/snapshots/index.js';
import { dateText, dateTimeText, type Message, msg, sizeText } from '../../../shared/text/index.js';
import { showPlan } from '../../commands/commands.js';
import { importOverSsh } from '../../commands/connection.js';
import { mergeSecrets, restoreKit, saveKit } from '../../commands/keys.js';
import { backUp, connectApplication, restoreBackup } from '../../commands/pages.js';
import { chooseUpgrade } from '../../commands/upgrade.js';
import { useLanguage } from '../../i18n/index.js';
import { useSnapshots } from '../../lib/snapshots.js';
import { useCan, useOtherCluster, useUnavailable } from '../../stores/connection.js';
import { useDocument } from '../../stores/document.js';
import { useLive } from '../../stores/live.js';
import { machineOf } from '../../stores/machines.js';
import { useApplyWaits } from '../../stores/problems.js';
import { useRun } from '../../stores/run.js';
import { useUi } from '../../stores/ui.js';
import { useAgeLabel } from '../../ui/last-known.js';
import { useAppliedAccess } from './applied.js';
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
import { type Kit, useKit } from './kit.js';
import type { Task } from './offered.js';

type Backups = ReturnType<typeof useSnapshots>;

const unavailable = ({ hint }: Unavailable): Fact => ({ value: msg`Unavailable`, note: hint });

interface TopicAction {
  readonly task: Task;
  readonly label: Message;
  readonly disabled?: boolean;
  run(): void;
}

export interface Topic {
  readonly id: string;
  readonly icon: LucideIcon;
  readonly title: Message;
  readonly fact: Fact;
  /** Its fact says that there is no snapshot. */
  readonly lacksSnapshot?: boolean;
  /** The first one resolves a fact that needs attention. */
  readonly actions: readonly TopicAction[];
}

/** @param current false: `state` is the last known one */
export function useTopics(state: Outline, current: boolean): Topic[] {
  const backups = useSnapshots();
  const kit = useKit();
  const managed = useCan('apply');
  const noRaft = useUnavailable('raft');
  const noSnapshots = useUnavailable('snapshots');
  const busy = useRun((run) => run.phase !== 'idle');
  const snapshot = useSnapshotFact(backups);
  const security = useSecurityTopics(state, current, kit);
  const connection = useConnectionTopics(current);
  const disabled = useOtherCluster() || noSnapshots !== undefined;
  return [
    {
      id: 'tolerance',
      icon: ShieldCheck,
      title: msg`Failure tolerance`,
      fact: noRaft && state.weakest === null ? unavailable(noRaft) : toleranceFact(state, machineOf),
      actions: [],
    },
    {
      id: 'version',
      icon: Package,
      title: msg`Version`,
      fact: versionFact(state, Date.now()),
      actions: managed
        ? [{ task: 'upgrade', label: msg`Upgrade…`, disabled: !current || busy, run: chooseUpgrade }]
        : [],
    },
    {
      id: 'snapshot',
      icon: DatabaseBackup,
      title: msg`Last snapshot`,
      lacksSnapshot: backups.own.length === 0,
      fact: noSnapshots && backups.own.length === 0 ? unavailable(noSnapshots) : snapshot,
      actions: [
        { task: 'back-up', label: msg`Back up…`, disabled, run: backUp },
        { task: 'snapshot-restore', label: msg`Restore…`, disabled, run: restoreBackup },
      ],
    },
    ...(managed ? security : connection),
  ];
}

function useConnectionTopics(current: boolean): Topic[] {
  const connection = useDocument(({ valid }) => valid?.topology.connection);
  const limits = useLive(({ liveState }) =>
    current && liveState?.staleSince === null
      ? Object.keys(liveState.connection?.unavailable ?? {}).length
      : null,
  );
  if (connection === undefined) return [];
  return [
    {
      id: 'connection',
      icon: Cable,
      title: msg`Connection`,
      fact: connectionFact(connection),
      actions: [],
    },
    {
      id: 'access',
      icon: KeyRound,
      title: msg`Access`,
      fact: tokenFact(connection, limits),
      actions: [],
    },
    {
      id: 'management',
      icon: Wrench,
      title: msg`Management`,
      fact: { value: msg`Not adopted`, note: msg`Upgrades and new nodes need its hosts.` },
      actions: [{ task: 'import', label: msg`Import over SSH…`, run: importOverSsh }],
    },
  ];
}

function kitActions({ state }: Kit): TopicAction[] {
  if (state === 'unmerged') return [{ task: 'merge-secrets', label: msg`Merge versions`, run: mergeSecrets }];
  const save: TopicAction = { task: 'make-kit', label: msg`Export…`, run: saveKit };
  return state === 'unknown' ? [save, { task: 'restore-kit', label: msg`Import…`, run: restoreKit }] : [save];
}

/** The document states these facts only for agents that Raftyard manages. */
function useSecurityTopics(state: Outline, current: boolean, kit: Kit): Topic[] {
  const language = useLanguage();
  const { tls, acl, applications } = useAppliedAccess();
  const busy = useRun((run) => run.phase !== 'idle');
  const certificate = certificateFact(state, tls, (at) => dateText(at, language));
  const renewalWaits = useApplyWaits() && certificate.tone !== undefined;
  const renew: TopicAction = { task: 'apply', label: msg`Renew…`, disabled: busy, run: showPlan };
  const secure: TopicAction = {
    task: 'secure',
    label: msg`Security settings`,
    run: () => useUi.getState().goToField(['secure']),
  };
  return [
    {
      id: 'access',
      icon: KeyRound,
      title: msg`Access`,
      fact: accessFact(acl, applications),
      actions: [
        { task: 'connect-application', label: msg`Connect an application…`, run: connectApplication },
      ],
    },
    {
      id: 'certificates',
      icon: FileBadge,
      title: msg`Certificates`,
      fact: renewalWaits ? { ...certificate, note: DATA_FIRST } : certificate,
      actions: renewalWaits ? [] : certificate.tone !== undefined ? [renew] : tls ? [] : [secure],
    },
    ...(kit.state === 'needless'
      ? []
      : [
          {
            id: 'kit',
            icon: LifeBuoy,
            title: msg`Recovery kit`,
            fact: kitFact(kit, current, language),
            actions: kitActions(kit),
          },
        ]),
  ];
}

function useSnapshotFact({ own: [latest], unread, complete, connected, error }: Backups): Fact {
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
    ? { value: msg`None yet`, note: msg`Back up, so that you can restore Consul’s data.`, tone: 'warn' }
    : { value: msg`None found`, note: msg`Snapshots on some hosts were not checked.` };
}
