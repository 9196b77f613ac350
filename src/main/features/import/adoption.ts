/** What an import has to know about adoption: an earlier one on the host, and what rules out the next. */
import { imageFamily } from '../../../shared/consul/index.js';
import { statePath } from '../../../shared/desired/paths.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { RPC_PORT, sameAddress } from '../../../shared/values/index.js';
import { directoryOf } from '../../engine/state/adoption-record.js';
import type { HostConnection } from '../../host/types.js';
import { answers, type Described } from './describe.js';

/** Arguments: the prefix of the records' directories, and state files. A record without a stage is that of an undone adoption. */
const UNDONE = `prefix=$1; shift
for record in "$prefix"*/record.json; do
  id=\${record#"$prefix"}
  [ ! -r "$record" ] || grep -q '^  "stage"' "$record" || grep -ls "\\"clusterId\\": *\\"\${id%/*}" "$@"
done`;

/** Returns whether one of these working directories still has the files of an adoption that was undone, which belong to its document. */
export async function hasUndoneAdoption(
  connection: HostConnection,
  workdirs: readonly string[],
): Promise<boolean> {
  const args = [directoryOf(''), ...workdirs.map((workdir) => statePath(workdir))];
  return (await connection.script(UNDONE, args, { root: 'if-possible' })).stdout !== '';
}

function obstacleOf({ found: { running, agent }, advertise = '', server }: Described): Message | undefined {
  const { container } = running;
  if (container?.address !== undefined && sameAddress(container.address, advertise))
    return msg`it advertises ${advertise}, an address in a Docker network`;
  if (container?.temporary)
    return msg`${container.name} was started with --rm, so stopping it would delete it`;
  if (imageFamily(container?.image ?? '').family === 'progrium') return msg`it runs ${'progrium/consul'}`;
  const supervisor = container === undefined ? running.process?.supervisor : container.manager;
  if (supervisor !== undefined && supervisor !== 'Docker Compose')
    return msg`${supervisor} runs this agent, and would start it again`;
  if (!answers(agent)) return undefined;
  const { gossipPort, serverPort, dataDir } = agent.setup;
  const ports = [
    ...(gossipPort === 8301 ? [] : [gossipPort]),
    ...(!server || serverPort === RPC_PORT ? [] : [serverPort]),
  ];
  if (ports.length > 0)
    return msg`it uses ${ports.map(String)} for RPC or gossip, and Raftyard’s agents use 8300 to 8302`;
  return dataDir === '' ? msg`its data is in memory, or in storage that Raftyard cannot copy` : undefined;
}

/** Returns the first reason against adoption that an import can see. */
export function whyNotAdoptable(agents: readonly Described[]): Message | undefined {
  return agents.flatMap((agent) => {
    const reason = obstacleOf(agent);
    return reason === undefined ? [] : msg`Cannot adopt ${agent.name}: ${reason}`;
  })[0];
}
