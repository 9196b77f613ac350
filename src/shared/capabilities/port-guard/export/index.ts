/** The container API in exports. */

import { msg } from '../../../text/message.js';
import type { ExportPart } from '../../contract/export.js';
import { GUARD_TASKS, guardVariables } from './ansible.js';
import {
  containerApiFiles,
  containerApiNotes,
  containerApiSection,
  containerRules,
  guardSetup,
  unguardedPorts,
} from './files.js';

export const portGuardExport: ExportPart = {
  omissions: (topology) =>
    unguardedPorts(topology).map((text) => ({
      what: msg`the protection of an API on another port`,
      readme: [text],
    })),
  setup: (_input, node) => guardSetup(node),
  files: containerApiFiles,
  beforeStart: containerApiSection,
  afterStart: null,
  ansible: {
    readme: containerApiNotes,
    variables: guardVariables,
    ufwRules: (node) => containerRules(node, 'ufw'),
    tasks: GUARD_TASKS,
    plays: null,
  },
};
