/** The capabilities in the desired state. No other file of this layer imports one. */

import { applicationsDesired } from '../capabilities/applications/desired/index.js';
import type { DesiredPart } from '../capabilities/contract/desired.js';
import type { Parts } from '../capabilities/contract/index.js';
import { dnsDesired } from '../capabilities/dns/desired/index.js';
import { portGuardDesired } from '../capabilities/port-guard/desired/index.js';
import { registrarDesired } from '../capabilities/registrar/desired/index.js';
import { scheduledSnapshotsDesired } from '../capabilities/scheduled-snapshots/desired/index.js';
import { tunnelDesired } from '../capabilities/tunnel/desired/index.js';

export const DESIRED_PARTS: Parts<DesiredPart> = {
  'port-guard': portGuardDesired,
  dns: dnsDesired,
  'scheduled-snapshots': scheduledSnapshotsDesired,
  registrar: registrarDesired,
  applications: applicationsDesired,
  tunnel: tunnelDesired,
};
