/** Every message in Chinese, by its English template. */

import { agentConfig } from './agent-config.js';
import { applications } from './applications.js';
import { applicationsWindow } from './applications-window.js';
import { certificates } from './certificates.js';
import { checks } from './checks.js';
import { commandHelp } from './command-help.js';
import { commandLine } from './command-line.js';
import { containerApi } from './container-api.js';
import { containerLabels } from './container-labels.js';
import { daily } from './daily.js';
import { desired } from './desired.js';
import { dockerInstall } from './docker-install.js';
import { document } from './document.js';
import { documentFile } from './document-file.js';
import { drift } from './drift.js';
import { drill } from './drill.js';
import { editing } from './editing.js';
import { fleet } from './fleet.js';
import { health } from './health.js';
import { history } from './history.js';
import { hosts } from './hosts.js';
import { importing } from './import.js';
import { inventory } from './inventory.js';
import { lab } from './lab.js';
import { labFaults } from './lab-faults.js';
import { lineage } from './lineage.js';
import { live } from './live.js';
import { logCauses } from './log-causes.js';
import { migration } from './migration.js';
import { operations } from './operations.js';
import { outsideChanges } from './outside-changes.js';
import { plans } from './plans.js';
import { planDns } from './plans-dns.js';
import { planHosts } from './plans-hosts.js';
import { planLeaving } from './plans-leaving.js';
import { planSecurity } from './plans-security.js';
import { pull } from './pull.js';
import { range } from './range.js';
import { recover } from './recover.js';
import { registrar } from './registrar.js';
import { remedies } from './remedies.js';
import { runs } from './runs.js';
import { safetySnapshots } from './safety-snapshots.js';
import { services } from './services.js';
import { settingEffects } from './setting-effects.js';
import { sharedSecrets } from './shared-secrets.js';
import { snapshots } from './snapshots.js';
import { splitServers } from './split-servers.js';
import { storage } from './storage.js';
import { thisComputer } from './this-computer.js';
import { tokens } from './tokens.js';
import type { Sentences } from './types.js';
import { upgrade } from './upgrade.js';
import { windowTexts } from './window/index.js';

export const zh: Sentences = [
  ...document,
  ...editing,
  ...services,
  ...desired,
  ...checks,
  ...plans,
  ...planHosts,
  ...planDns,
  ...planSecurity,
  ...planLeaving,
  ...drift,
  ...upgrade,
  ...recover,
  ...runs,
  ...operations,
  ...importing,
  ...hosts,
  ...thisComputer,
  ...live,
  ...snapshots,
  ...drill,
  ...logCauses,
  ...commandLine,
  ...commandHelp,
  ...range,
  ...labFaults,
  ...lab,
  ...tokens,
  ...certificates,
  ...history,
  ...storage,
  ...health,
  ...safetySnapshots,
  ...migration,
  ...containerApi,
  ...agentConfig,
  ...applications,
  ...registrar,
  ...containerLabels,
  ...documentFile,
  ...splitServers,
  ...settingEffects,
  ...outsideChanges,
  ...sharedSecrets,
  ...pull,
  ...lineage,
  ...daily,
  ...applicationsWindow,
  ...windowTexts,
  ...remedies,
  ...fleet,
  ...dockerInstall,
  ...inventory,
];
