/** The steps that a later version may plan on the cluster of a release: they update our programs, and restart no agent or Docker. */
import { guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import {
  drainUnit,
  redeployPath,
  registrarPaths,
} from '../../../src/shared/capabilities/registrar/desired/paths.js';
import { snapshotPaths } from '../../../src/shared/desired/index.js';
import { nodeNamePath } from '../../../src/shared/desired/paths.js';
import type { Step } from '../../../src/shared/plan/types.js';
import type { Topology } from '../../../src/shared/topology/types.js';

function isProgramFile({ id, workdir }: Topology, path: string): boolean {
  const units = [snapshotPaths(id, workdir), guardLayout(id, workdir)];
  const { root, settings } = registrarPaths(workdir);
  return (
    [
      ...units.flatMap(({ script, service }) => [script, service]),
      drainUnit(id).path,
      redeployPath(workdir),
      nodeNamePath(workdir),
    ].includes(path) ||
    (path.startsWith(`${root}/`) && path !== settings)
  );
}

/** Returns whether a step updates one of our programs on a host. A resolver reloads its settings, and keeps running. */
export function updatesProgram(topology: Topology, { action }: Pick<Step, 'action'>): boolean {
  if (action.kind === 'file') return isProgramFile(topology, action.path);
  if (action.kind === 'snapshot-timer' || action.kind === 'api-guard') return action.on;
  if (action.kind === 'resolver-run') return action.cause === 'settings';
  if (action.kind === 'registrar-run') return action.cause === 'differs' || action.cause === 'unit';
  return action.kind === 'resolver-watchdog' && action.files.length > 0;
}
