import { AdoptionDialog } from '../features/adopt/AdoptionDialog.js';
import { ConnectDialogs } from '../features/connect/index.js';
import { DestroyDialog } from '../features/destroy/DestroyDialog.js';
import { DoctorDialogs } from '../features/doctor/index.js';
import { HostDialogs } from '../features/hosts/index.js';
import { QuestionDialogs } from '../features/hosts/QuestionDialogs.js';
import { ChangeInstances } from '../features/maintenance/ChangeInstances.js';
import { ExpectDialog } from '../features/overview/expect/ExpectDialog.js';
import { Palette } from '../features/palette/index.js';
import { PullDialogs } from '../features/pull/index.js';
import { ReplaceAllDialog } from '../features/rotate/ReplaceAllDialog.js';
import { ReclaimDialog } from '../features/secrets/ReclaimDialog.js';
import { SettingsDialogs } from '../features/settings/index.js';
import { StartContainerDialog } from '../features/start-container/StartContainerDialog.js';
import { TokenDialog } from '../features/token/TokenDialog.js';
import { UpgradeDialog } from '../features/upgrade/UpgradeDialog.js';
import { WelcomeDialogs } from '../features/welcome/index.js';
import { usePageDialog } from '../stores/pages.js';
import { useUi } from '../stores/ui.js';
import { AllowAddressDialog } from '../ui/container/AllowAddressDialog.js';
import { RedeployDialog } from '../ui/container/RedeployDialog.js';
import { MaintenanceDialog } from '../ui/MaintenanceForm.js';
import { NodeActionDialog } from '../ui/NodeActionDialog.js';
import { FileChangedDialog } from './FileChangedDialog.js';
import { RunningDialog } from './RunningDialog.js';

/** Mounts the dialogs that belong to no page. Each one renders only while it is open. */
export function Dialogs() {
  const adopting = useUi((state) => state.dialog?.kind === 'adoption');
  const reclaiming = usePageDialog('reclaim') !== null;
  const replacing = usePageDialog('replace-all') !== null;
  const creatingToken = usePageDialog('token') !== null;
  const changing = usePageDialog('instances');
  const starting = usePageDialog('start-container');
  const allowing = usePageDialog('allow-address');
  const explainsRedeploy = usePageDialog('redeploy') !== null;
  const choosesExpected = usePageDialog('expect') !== null;
  return (
    <>
      <WelcomeDialogs />
      <FileChangedDialog />
      <RunningDialog />
      <HostDialogs />
      <ConnectDialogs />
      {adopting && <AdoptionDialog />}
      {reclaiming && <ReclaimDialog />}
      {replacing && <ReplaceAllDialog />}
      {creatingToken && <TokenDialog />}
      {changing !== null && <ChangeInstances {...changing} />}
      {starting !== null && <StartContainerDialog {...starting} />}
      {allowing !== null && <AllowAddressDialog port={allowing.port} />}
      {explainsRedeploy && <RedeployDialog />}
      {choosesExpected && <ExpectDialog />}
      <DoctorDialogs />
      <PullDialogs />
      <DestroyDialog />
      <SettingsDialogs />
      <Palette />
      <MaintenanceDialog />
      <NodeActionDialog />
      <UpgradeDialog />
      <QuestionDialogs />
    </>
  );
}
