/** The capabilities in reading and editing a document. No other file of this layer imports one. */

import { applicationsDocument } from '../capabilities/applications/document/index.js';
import type { DocumentPart } from '../capabilities/contract/document.js';
import type { Parts } from '../capabilities/contract/index.js';
import { dnsDocument } from '../capabilities/dns/document/index.js';
import { portGuardDocument } from '../capabilities/port-guard/document/index.js';
import { registrarDocument } from '../capabilities/registrar/document/index.js';
import { scheduledSnapshotsDocument } from '../capabilities/scheduled-snapshots/document/index.js';
import { tunnelDocument } from '../capabilities/tunnel/document/index.js';

export const DOCUMENT_PARTS: Parts<DocumentPart> = {
  'port-guard': portGuardDocument,
  dns: dnsDocument,
  'scheduled-snapshots': scheduledSnapshotsDocument,
  registrar: registrarDocument,
  applications: applicationsDocument,
  tunnel: tunnelDocument,
};
