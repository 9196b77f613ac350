/** The palette's actions and pages. Each opens a page, a dialog or a plan; none changes a cluster by itself. */

import { Settings } from 'lucide-react';
import type { Operation } from '../../../shared/availability.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { setWatched } from '../../commands/background-watch.js';
import { planGoingBack, runCommand, runOnCanvas, showPlan } from '../../commands/commands.js';
import {
  askAdoption,
  connectByAddress,
  editConnection,
  importCluster,
  importOverSsh,
} from '../../commands/connection.js';
import { showContainers } from '../../commands/containers.js';
import { lacksDiscovery, SET_UP_DISCOVERY, setUpDiscovery } from '../../commands/discovery.js';
import { diagnose } from '../../commands/doctor.js';
import { EXPECT, showExpect } from '../../commands/expect.js';
import {
  importCa,
  mergeOtherSecrets,
  reclaimSecrets,
  replaceAllSecrets,
  restoreKit,
  saveCertificates,
  saveKit,
  savePrometheusCredentials,
  shareSecrets,
  showKeys,
} from '../../commands/keys.js';
import { notifyError } from '../../commands/notify.js';
import {
  addService,
  connectApplication,
  createManagementToken,
  limitToHosts,
  lookUpName,
  openServicesTab,
  replacePrometheusToken,
  scheduleBackups,
} from '../../commands/pages.js';
import { openSavedPlan, savePlan, savePlanLabel, whyNotSavable } from '../../commands/plan-file.js';
import { startCluster } from '../../commands/start-cluster.js';
import { canStep } from '../../commands/undo.js';
import { watch } from '../../commands/watch.js';
import { call } from '../../lib/ipc.js';
import { can, offers } from '../../stores/connection.js';
import { isDirty, useDocument } from '../../stores/document.js';
import { hasAgents, useLive } from '../../stores/live.js';
import { EXPLANATION, isUsable } from '../../stores/navigation.js';
import { useRun } from '../../stores/run.js';
import { type Dialog, type DrawerTab, useUi, VIEWS, type View } from '../../stores/ui.js';
import { MANAGE, VIEW_NAMES } from '../../ui/views.js';
import { action, type Extras, obstacles, whyBusy, whyNot } from './action.js';
import { kvActions } from './kv.js';
import type { Entry } from './search.js';

const dialog = (which: Dialog) => () => useUi.getState().openDialog(which);

const drawer = (tab: DrawerTab) => () => {
  useUi.getState().show('topology');
  useUi.getState().openDrawer(tab);
};

const setting = (title: Message, synonyms: Message, run = () => runCommand('view-settings')): Entry => ({
  group: 'setting',
  icon: Settings,
  title,
  detail: 'Raftyard',
  synonyms,
  run,
});

/** Returns the entries that need no document. */
export function appEntries(): readonly Entry[] {
  const suggested = useDocument.getState().key === null;
  const showLogs = (): void => void call('app:reveal-logs').catch(notifyError);
  const showGuide = (): void => void call('app:open-page', 'guide').catch(notifyError);
  return [
    action(msg`New cluster…`, 'new', msg`create template{#synonyms}`, { suggested }),
    action(msg`Open…`, 'open', msg`file document load{#synonyms}`, { suggested }),
    action(msg`Open saved plan…`, () => void openSavedPlan(), msg`apply load plan file{#synonyms}`, {
      unavailable: whyBusy(),
    }),
    action(msg`Connect to a cluster…`, connectByAddress, msg`address URL token existing{#synonyms}`, {
      suggested,
    }),
    action(msg`Import a running cluster…`, importCluster, msg`adopt take over existing{#synonyms}`, {
      suggested,
    }),
    action(msg`Try on this computer`, () => startCluster('range'), msg`practice range demo{#synonyms}`, {
      suggested,
    }),
    ...(suggested
      ? [
          action(
            msg`Open the lab`,
            () => useUi.setState({ lab: true }),
            msg`learn experiments tutorial{#synonyms}`,
          ),
        ]
      : []),
    action(msg`Keyboard shortcuts`, 'shortcuts', msg`hotkeys help{#synonyms}`),
    action(msg`User Guide`, showGuide, msg`help documentation manual{#synonyms}`),
    action(msg`Show Log Files`, showLogs, msg`debug app logs{#synonyms}`),
    action(msg`About Raftyard`, 'about', msg`app version license{#synonyms}`),
    setting(msg`Settings`, msg`preferences options updates{#synonyms}`),
    setting(msg`Appearance`, msg`theme dark light{#synonyms}`),
    setting(msg`Language`, msg`English Chinese{#synonyms}`),
    setting(msg`SSH client`, msg`OpenSSH built-in{#synonyms}`),
    setting(msg`Passwords and passphrases`, msg`keyring clear forget{#synonyms}`),
  ];
}

/** Returns the actions on the open cluster. Those that cannot run now are included, with the reason. */
export function clusterActions(): readonly Entry[] {
  const { shown, text, path, valid } = useDocument.getState();
  const { gossip, tls, acl } = shown.draft.secure;
  const { watching } = useLive.getState();
  const { invalid, busy, unusable, offline } = obstacles();
  const needs = (operation: Operation, on: boolean, otherwise = unusable): Extras => ({
    unavailable:
      whyNot(operation) ?? (on ? otherwise : (whyNot('apply') ?? msg`Not enabled in the security settings`)),
  });
  const daily = { unavailable: unusable, suggested: true };
  const hasClients = shown.draft.datacenters.some(({ nodes }) => nodes.some(({ role }) => role === 'client'));
  const keys = needs('secrets kit', gossip || tls || acl);
  return [
    action(msg`Connect`, () => void watch(), msg`watch monitor live{#synonyms}`, {
      unavailable: watching ? msg`Already connected` : unusable,
      suggested: true,
    }),
    action(
      msg`Watch`,
      () => void setWatched({ path: path ?? '', name: valid?.topology.name ?? '' }, true).catch(notifyError),
      msg`notifications notify alerts background tray{#synonyms}`,
      {
        detail: msg`Turn notifications on`,
        unavailable: path === null ? msg`Save the document first` : unusable,
      },
    ),
    ...(!offers().hosts
      ? [
          action(msg`Edit connection…`, editConnection, msg`address token TLS certificate{#synonyms}`),
          action(msg`Import over SSH…`, importOverSsh, msg`adopt take over existing{#synonyms}`),
        ]
      : []),
    action(
      msg`Plan{#verb}`,
      'plan',
      msg`apply deploy changes drift diff renew certificates check hosts preflight{#synonyms}`,
      {
        unavailable: busy('plan'),
        suggested: true,
      },
    ),
    action(msg`Diagnose`, diagnose, msg`doctor troubleshoot cause repair fix no leader{#synonyms}`, daily),
    action(EXPECT, showExpect, msg`expected what runs must be up site address monitor uptime{#synonyms}`, {
      ...daily,
      detail: msg`Choose what must be up`,
    }),
    action(msg`Back up…`, 'back-up', msg`backup take create save snapshot{#synonyms}`, daily),
    action(msg`Restore…`, 'restore', msg`backup snapshot roll back rollback{#synonyms}`, daily),
    action(msg`Upgrade…`, 'upgrade', msg`update Consul version{#synonyms}`, {
      suggested: true,
      unavailable: offline ?? busy('upgrade'),
    }),
    action(msg`Add service…`, addService, msg`register new health check{#synonyms}`, {
      ...daily,
      unavailable: whyNot('apply') ?? invalid,
    }),
    action(
      msg`Connect an application…`,
      connectApplication,
      msg`get create token ACL policy env{#synonyms}`,
      { ...daily, unavailable: whyNot('apply') ?? unusable },
    ),
    ...(lacksDiscovery(useDocument.getState().valid?.topology)
      ? [
          action(SET_UP_DISCOVERY, setUpDiscovery, msg`DNS resolver registrar containers{#synonyms}`, {
            unavailable: whyNot('apply') ?? invalid,
          }),
        ]
      : []),
    action(msg`Adopt…`, askAdoption, msg`manage convert systemd imported{#synonyms}`, {
      unavailable: busy('adopt'),
      suggested: can('adopt') && !can('plan'),
    }),
    action(msg`Go back to the old agents…`, planGoingBack, msg`revert adoption systemd{#synonyms}`, {
      unavailable: busy('adopt'),
    }),
    action(
      msg`Restart Consul on all hosts…`,
      () => showPlan({ restart: {} }),
      msg`agents rolling systemctl package{#synonyms}`,
      { unavailable: busy('restart') },
    ),
    action(msg`Add hosts…`, dialog({ kind: 'add-hosts' }), msg`new node server client machine{#synonyms}`, {
      unavailable: whyNot('adopt'),
    }),
    action(msg`Schedule snapshots…`, scheduleBackups, msg`daily automatic backup retention{#synonyms}`, {
      unavailable: whyNot('apply') ?? invalid,
    }),
    action(msg`Limit to hosts…`, limitToHosts, msg`plan only some clients{#synonyms}`, {
      unavailable: hasClients ? busy('plan') : msg`The document has no clients`,
    }),
    ...kvActions(offline ?? (hasAgents(useLive.getState()) ? undefined : msg`No agent is running`)),
    action(msg`Look up a name`, lookUpName, msg`DNS lookup dig resolve query{#synonyms}`),
    action(
      msg`Recover from lost quorum…`,
      () => showPlan({ recover: [] }),
      msg`outage disaster recovery no leader peers.json{#synonyms}`,
      { unavailable: busy('recover') },
    ),
    action(
      msg`Keep MinQuorum at the number of servers`,
      () => showPlan({ minQuorum: true }),
      msg`autopilot min-quorum{#synonyms}`,
      { unavailable: busy('min-quorum') },
    ),
    action(
      msg`Create a management token…`,
      createManagementToken,
      msg`admin root ACL login{#synonyms}`,
      // Only a managed cluster's document says whether it has ACLs.
      needs('token', acl || !offers().secrets),
    ),
    action(
      msg`Reset tokens…`,
      () => showPlan({ resetAcl: true }),
      msg`ACL revoke lost{#synonyms}`,
      needs('acl-reset', acl, busy('acl-reset')),
    ),
    action(
      msg`Rotate gossip key…`,
      () => showPlan({ rotate: true }),
      msg`change encryption keyring{#synonyms}`,
      needs('rotate', gossip, busy('rotate')),
    ),
    action(
      msg`Replace all secrets…`,
      replaceAllSecrets,
      msg`stolen laptop leaked exposed rotate{#synonyms}`,
      keys,
    ),
    action(msg`Export recovery kit…`, saveKit, msg`backup keys secrets{#synonyms}`, keys),
    action(msg`Create secrets file…`, shareSecrets, msg`share team git keys{#synonyms}`, keys),
    action(msg`Import recovery kit…`, restoreKit, msg`restore keys secrets{#synonyms}`, keys),
    action(
      msg`Take secrets from the hosts…`,
      reclaimSecrets,
      msg`reclaim lost outdated keys{#synonyms}`,
      keys,
    ),
    action(
      msg`Replace the CA…`,
      () => showPlan({ rotateCa: true }),
      msg`certificate authority TLS{#synonyms}`,
      needs('rotate', tls, busy('rotate')),
    ),
    action(
      msg`Use your own CA…`,
      importCa,
      msg`import certificate authority TLS{#synonyms}`,
      needs('secrets ca', tls),
    ),
    action(
      msg`Save certificates…`,
      saveCertificates,
      msg`export TLS CA secrets{#synonyms}`,
      needs('secrets certificates', tls),
    ),
    action(
      msg`Save Prometheus credentials…`,
      savePrometheusCredentials,
      msg`export metrics scrape token{#synonyms}`,
      needs('secrets prometheus', tls || acl),
    ),
    action(
      msg`Replace the Prometheus token`,
      replacePrometheusToken,
      msg`renew revoke metrics scrape{#synonyms}`,
      needs('apply', acl),
    ),
    action(msg`Merge a secrets file…`, mergeOtherSecrets, msg`share team git keys{#synonyms}`, keys),
    action(msg`Show cluster secrets`, showKeys, msg`secrets certificates expiry gossip{#synonyms}`, {
      unavailable: whyNot('apply'),
    }),
    action(msg`Show containers`, showContainers, msg`registrar unregistered stale instances{#synonyms}`, {
      unavailable: whyNot('containers'),
    }),
    action(msg`Show health checks`, () => openServicesTab('nodes'), msg`failing critical{#synonyms}`),
    action(msg`Show problems`, drawer('problems'), msg`errors warnings{#synonyms}`),
    action(msg`Show events`, drawer('events'), msg`timeline activity{#synonyms}`),
    action(msg`Edit as YAML`, drawer('yaml'), msg`text source{#synonyms}`),
    action(msg`Arrange Automatically`, () => runOnCanvas('auto-layout'), msg`layout canvas cards{#synonyms}`),
    action(msg`Fit to window`, () => runOnCanvas('zoom-fit'), msg`zoom canvas{#synonyms}`),
    ...(canStep('undo') ? [action(msg`Undo`, 'undo', msg`revert edit{#synonyms}`)] : []),
    ...(canStep('redo') ? [action(msg`Redo`, 'redo', msg`revert edit{#synonyms}`)] : []),
    action(msg`Save`, 'save', msg`file document{#synonyms}`),
    action(msg`Save As…`, 'save-as', msg`file document{#synonyms}`),
    action(
      savePlanLabel(isDirty(useDocument.getState())),
      () => void savePlan(),
      msg`export write plan file{#synonyms}`,
      {
        unavailable: busy('plan') ?? whyNotSavable(useRun.getState(), text),
      },
    ),
    action(msg`Switch cluster…`, dialog({ kind: 'switcher' }), msg`change other recent context{#synonyms}`),
    action(msg`All clusters`, 'all-clusters', msg`switch home list{#synonyms}`),
    action(msg`Close Cluster`, 'close-document', msg`tab leave disconnect{#synonyms}`),
    action(msg`Destroy…`, 'destroy', msg`delete remove uninstall cluster{#synonyms}`, {
      unavailable: busy('destroy'),
      detail: msg`The whole cluster`,
    }),
  ];
}

const PAGE_SYNONYMS: Readonly<Record<View, Message>> = {
  overview: msg`dashboard home health status{#synonyms}`,
  topology: msg`canvas nodes diagram{#synonyms}`,
  plan: msg`steps progress rehearse{#synonyms}`,
  services: msg`catalog health checks containers{#synonyms}`,
  kv: msg`KV keys values sessions locks{#synonyms}`,
  access: msg`ACL tokens applications permissions{#synonyms}`,
  backups: msg`backups restore drill S3 bucket{#synonyms}`,
  metrics: msg`charts Raft telemetry monitoring{#synonyms}`,
  logs: msg`agent output tail{#synonyms}`,
  history: msg`run history audit who changed{#synonyms}`,
  'consul-ui': msg`web browser{#synonyms}`,
  export: msg`scripts Ansible Compose picture PNG SVG{#synonyms}`,
};

const pageEntry = (
  view: View,
  { icon, label } = VIEW_NAMES[view],
  synonyms = PAGE_SYNONYMS[view],
): Entry => ({
  group: 'page',
  icon,
  title: label,
  synonyms,
  suggested: true,
  run: () => useUi.getState().show(view),
});

/** Returns the views that the cluster can use. The names of the others find their explanation. */
export function pageEntries(): readonly Entry[] {
  const usable = VIEWS.filter((view) => isUsable(view, offers())).map((view) => pageEntry(view));
  if (isUsable(EXPLANATION, offers())) return usable;
  return [...usable, pageEntry(EXPLANATION, MANAGE, msg`plan access export{#synonyms}`)];
}
