/**
 * An agent's turn in a rolling restart. Files that its container reads at start are written only then, so that a host that reboots earlier
 * starts the old container with the old files; a 1.11 agent would not start with a `tls` block. Source:
 * https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls
 */
import type { Lane } from '../builder.js';
import { addServiceFiles } from '../host/services.js';
import { addFiles, addRecord, fileNeeds, recordedState } from '../host/steps.js';
import type { RestartFiles } from '../host/work.js';
import { addSecretFiles } from '../security/secrets.js';

/** Returns whether any file has to be written or removed. */
export const hasFiles = ({ input, secrets, services }: RestartFiles): boolean =>
  fileNeeds(input).length + secrets.length + services.unwanted.length > 0 || services.secret !== undefined;

/** Adds the steps that write the files a container will read, and record them. */
export function addRestartFiles(lane: Lane, { input, firewall, secrets, services }: RestartFiles): void {
  addRecord(lane, input, recordedState(input, firewall));
  addFiles(lane, input);
  addServiceFiles(lane, services);
  addSecretFiles(lane, secrets);
}

/** Adds the same steps within the agent's turn: after `needs`, and once the agent is safe to stop. */
export const addGatedFiles = (lane: Lane, files: RestartFiles, needs: readonly string[]): void =>
  lane.turn(needs, () => addRestartFiles(lane, files));
