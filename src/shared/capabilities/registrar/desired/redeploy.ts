/** The program with which a host's users replace their containers. */
import type { DesiredFile, DesiredNode } from '../../../desired/types.js';
import { userProgramText } from '../../../shell/program.js';
import { registrarCommand } from '../labels/settings.js';
import { redeployPath, registrarName, registrarPaths } from './paths.js';
import REDEPLOY from './redeploy.sh?raw';

/** A pattern for grep that tells this program from a user's file of the same name. */
export const REDEPLOY_MARK = '^raftyard_container=raftyard-registrar-';

export function redeployFile({
  clusterId,
  workdir,
}: Pick<DesiredNode, 'clusterId' | 'workdir'>): DesiredFile {
  const { program, settings } = registrarPaths(workdir);
  const content = userProgramText(REDEPLOY, {
    raftyard_container: registrarName(clusterId),
    raftyard_relay: [...registrarCommand(program, settings), 'redeploy'],
  });
  return { path: redeployPath(workdir), mode: 0o755, content };
}
