import { withDefaults } from './defaults.js';
import type { RegisterContainers } from './register-containers.js';
import type { Topology } from './types.js';

/** Returns the settings of a document's registrars, or those that it would have with `registerContainers: true`. */
export const registrarSettingsOf = (topology: Topology): RegisterContainers =>
  topology.registerContainers ??
  withDefaults({ ...topology, registerContainers: {} })['registerContainers'] ??
  {};
