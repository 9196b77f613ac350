/** The capabilities in exports. No other file of this layer imports one. */

import { applicationsExport } from '../capabilities/applications/export/index.js';
import type { ExportPart, SetupPart } from '../capabilities/contract/export.js';
import type { Parts } from '../capabilities/contract/index.js';
import { hooks } from '../capabilities/contract/index.js';
import { dnsExport } from '../capabilities/dns/export/index.js';
import { portGuardExport } from '../capabilities/port-guard/export/index.js';
import { registrarExport } from '../capabilities/registrar/export/index.js';
import { scheduledSnapshotsExport } from '../capabilities/scheduled-snapshots/export/index.js';
import { tunnelExport } from '../capabilities/tunnel/export/index.js';
import type { DesiredNode } from '../desired/types.js';
import type { ExportInput } from './nodes.js';
import type { ExportedFile } from './types.js';

export const EXPORT_PARTS: Parts<ExportPart> = {
  'port-guard': portGuardExport,
  dns: dnsExport,
  'scheduled-snapshots': scheduledSnapshotsExport,
  registrar: registrarExport,
  applications: applicationsExport,
  tunnel: tunnelExport,
};

export const capabilityFiles = (node: DesiredNode): ExportedFile[] =>
  hooks(EXPORT_PARTS, 'files', 'dns').flatMap((files) => files(node));

export const capabilitySections = (node: DesiredNode, place: 'beforeStart' | 'afterStart'): string[] =>
  hooks(EXPORT_PARTS, place).flatMap((section) => section(node));

export const setupParts = (input: ExportInput, node: DesiredNode): SetupPart[] =>
  input.setup ? hooks(EXPORT_PARTS, 'setup').map((setup) => setup(input, node)) : [];
