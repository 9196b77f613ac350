/** What the actions of hints do in the window. A button opens a plan or a page; it never changes a cluster by itself. */
import { type HintAction, type Message, msg } from '../../shared/text/index.js';
import { applyOptions, useRun } from '../stores/run.js';
import { useUi } from '../stores/ui.js';
import { planGoingBack, showPlan } from './commands.js';
import { askAdoption, importOverSsh, reviewNewCluster } from './connection.js';
import {
  importCa,
  mergeSecrets,
  reclaimSecrets,
  replaceAllSecrets,
  restoreKit,
  saveCertificates,
  saveKit,
  showKeys,
} from './keys.js';
import { restoreBackup, restoreNamedBackup } from './pages.js';
import { askNewId, askOverwrite, askStartEmpty, pullDocument, pullFromHost } from './pull.js';
import { chooseUpgrade } from './upgrade.js';

export interface HintButton {
  readonly label: Message;
  /** The button shows that it is busy until a returned promise settles. */
  run(): Promise<void> | void;
}

const plan = { label: msg`Show the plan`, run: () => showPlan() };
const applications = { label: msg`Show applications`, run: () => useUi.getState().show('access') };

function planDestroy(keepData: boolean): void {
  useUi.getState().show('plan');
  void useRun.getState().planDestroy({ keepData, snapshot: true });
}

/** Returns the button of an action. One that finishes a change plans it with the options of its command. */
export function hintButton(action: HintAction, words?: readonly string[]): HintButton | null {
  const button = HINT_BUTTONS[action];
  if (button === null || words === undefined) return button;
  const has = (flag: string): boolean => words.includes(flag);
  const after = (word: string) => (has(word) ? words.slice(words.indexOf(word) + 1) : undefined);
  const keepData = has('--keep-data');
  switch (action) {
    case 'apply':
      return { ...button, run: () => showPlan({ adopt: has('--adopt'), keepData, limit: after('--limit') }) };
    case 'app-rotate':
    case 'app-finish': {
      const [application = ''] = after('FILE') ?? [];
      const step = has('--finish') ? 'finish' : 'begin';
      return { ...plan, run: () => showPlan({ rotation: { application, step } }) };
    }
    case 'destroy':
      return { ...button, run: () => planDestroy(keepData) };
    case 'recover':
      return {
        ...button,
        run: () => showPlan({ recover: after('--gone') ?? [] }),
      };
    case 'snapshot-restore': {
      const [name = ''] = after('FILE') ?? [];
      // The path in the record of an unfinished restore may be that of another computer.
      return /^[^/\\]+$/.test(name) ? { ...button, run: () => restoreNamedBackup(name) } : button;
    }
    case 'restart':
      return has('--all')
        ? button
        : { label: msg`Restart…`, run: () => showPlan({ restart: { node: words.at(-1) } }) };
    default:
      return button;
  }
}

/** null: the view that shows the hint has its own control for it, or the app prompts when it needs to. */
export const HINT_BUTTONS: Readonly<Record<HintAction, HintButton | null>> = {
  'abandon-recovery': {
    label: msg`Abandon the recovery…`,
    run: () => showPlan({ recover: [], abandon: true }),
  },
  'accept-host-keys': null,
  'accept-new-cluster': { label: msg`Review the new cluster…`, run: reviewNewCluster },
  'acl-reset': { label: msg`Reset tokens…`, run: () => showPlan({ resetAcl: true }) },
  'allow-plain-http': null,
  adoption: { label: msg`Adopt…`, run: askAdoption },
  'adoption-undo': {
    label: msg`Go back to the old agents…`,
    run: planGoingBack,
  },
  'allow-secret-references': null,
  'allow-unverified-agents': null,
  'app-env': applications,
  'app-finish': applications,
  'app-rotate': applications,
  apply: plan,
  'break-lock': null,
  'continue-past': null,
  abandon: { label: msg`Abandon…`, run: () => showPlan({ abandon: true }) },
  destroy: { label: msg`Destroy…`, run: () => planDestroy(false) },
  'destroy-keep-data': { label: msg`Destroy…`, run: () => planDestroy(true) },
  'drill-consul': null,
  'fetch-image': null,
  gone: null,
  'image-archive': null,
  import: { label: msg`Import the cluster…`, run: importOverSsh },
  'import-ca': { label: msg`Use your own CA…`, run: importCa },
  'import-hosts': { label: msg`Import over SSH…`, run: importOverSsh },
  'install-docker': { label: msg`Install Docker…`, run: () => showPlan({ installDocker: true }) },
  'keep-data': null,
  maintenance: { label: msg`Show the nodes`, run: () => useUi.getState().show('topology') },
  'make-kit': { label: msg`Export recovery kit…`, run: saveKit },
  'merge-secrets': { label: msg`Merge versions`, run: mergeSecrets },
  'min-quorum': {
    label: msg`Keep MinQuorum at the number of servers`,
    run: () => showPlan({ ...applyOptions(), minQuorum: true }),
  },
  mute: null,
  'new-id': { label: msg`Give this document a new ID…`, run: askNewId },
  'no-snapshot': {
    label: msg`Plan without a snapshot`,
    run: () => {
      useUi.getState().show('plan');
      void useRun.getState().chooseSnapshot(false);
    },
  },
  openssh: null,
  overwrite: { label: msg`Overwrite the newer changes…`, run: askOverwrite },
  pin: { label: msg`Show the image`, run: () => useUi.getState().goToField(['image']) },
  plan,
  'prometheus-credentials': null,
  pull: { label: msg`Pull the applied document…`, run: pullDocument },
  'pull-from-host': { label: msg`Pull from another host…`, run: pullFromHost },
  'range-up': null,
  reclaim: { label: msg`Take secrets from the hosts…`, run: reclaimSecrets },
  recover: { label: msg`Recover…`, run: () => showPlan({ recover: [] }) },
  'rehearsal-consul': null,
  'replace-kit': null,
  restart: { label: msg`Restart Consul on all hosts…`, run: () => showPlan({ restart: {} }) },
  'restart-from-start': {
    label: msg`Restart all from the start…`,
    run: () => showPlan({ restart: { fromStart: true } }),
  },
  'restore-kit': { label: msg`Import recovery kit…`, run: restoreKit },
  'revoke-privileged': { label: msg`Replace all secrets…`, run: replaceAllSecrets },
  'rotate-all': { label: msg`Replace all secrets…`, run: replaceAllSecrets },
  rotate: { label: msg`Rotate gossip key…`, run: () => showPlan({ rotate: true }) },
  'rotate-ca': { label: msg`Replace the CA…`, run: () => showPlan({ rotateCa: true }) },
  'save-certificates': { label: msg`Save certificates…`, run: saveCertificates },
  'snapshot-list': { label: msg`Show snapshots`, run: () => useUi.getState().show('backups') },
  'snapshot-restore': { label: msg`Restore…`, run: restoreBackup },
  'snapshot-restore-other': null,
  'snapshot-stale': null,
  'start-empty': { label: msg`Start empty…`, run: askStartEmpty },
  status: { label: msg`Show problems`, run: () => useUi.getState().show('overview') },
  'supply-certificate': { label: msg`Show certificates`, run: showKeys },
  upgrade: { label: msg`Upgrade…`, run: chooseUpgrade },
  vault: null,
  'wipe-returned': { label: msg`Plan to delete its old data`, run: () => showPlan({ recover: [] }) },
};
