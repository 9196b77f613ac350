/** Copies an agent's data between its old directory and the node's volume. */
import { REPLACED_DATA } from '../../../../shared/plan/host/data-move.js';
import { msg } from '../../../../shared/text/index.js';
import { runOn, type Site } from '../../../engine/state/adoption-record.js';

/**
 * What Consul keeps in its data directory, which may also hold programs and configuration. Without `acl-tokens.json`: each of the two agents
 * has its own tokens.
 */
export const DATA_ENTRIES = 'raft serf services checks node-id server_metadata.json checkpoint-signature';

/**
 * Arguments: source, destination, owner (empty: that of the destination's data) and node ID. What the destination has is set aside, never
 * deleted. Its directories stay in place, since they may be links or mount points. Empty files are left out: a server that crashes at its
 * start can leave `server_metadata.json` empty, and no server starts with that.
 */
export const COPY_DATA = `[ -d "$1/serf" ] || { echo "$1 has no Consul data" >&2; exit 1; }
cd -- "$2"
owner=\${3:-$(stat -L -c %u:%g serf)}
aside=${REPLACED_DATA}$(date -u +%Y%m%dT%H%M%SZ)-$$
for entry in ${DATA_ENTRIES}; do
  if [ -d "$entry" ]; then
    mkdir -p -m 700 "$aside"
    mkdir "$aside/$entry"
    find "$entry/" -mindepth 1 -maxdepth 1 -exec mv {} "$aside/$entry/" ';'
    [ -z "$(ls -A "$entry/")" ]
  elif [ -e "$entry" ] || [ -L "$entry" ]; then
    mkdir -p -m 700 "$aside"
    mv "$entry" "$aside/"
  fi
  if [ "$entry" = node-id ]; then
    printf %s "$4" >node-id
  elif [ -d "$1/$entry" ]; then
    mkdir -p "$entry"
    cp -pR "$1/$entry/." "$entry/"
    entry=$entry/
  elif [ -s "$1/$entry" ]; then
    cp -pR "$1/$entry" "$entry"
  else
    continue
  fi
  chown -hR "$owner" "$entry"
  find "$entry" -exec sync {} + 2>/dev/null || sync
done
[ -z "$3" ] || chown "$owner" .
sync . 2>/dev/null || sync
`;

async function copy(site: Site, from: string, to: string, owner: string): Promise<void> {
  const { node, nodeId } = site.record.agent;
  await runOn(site, COPY_DATA, [from, to, owner, nodeId], msg`cannot copy the data of ${node}`);
}

export const volumePath = async ({ connection }: Site, volume: string): Promise<string> =>
  (await (await connection.docker()).getVolume(volume).inspect()).Mountpoint;

/** Both agents must be stopped. */
export const copyToVolume = async (site: Site, volume: string, owner: string): Promise<void> =>
  await copy(site, site.record.agent.dataDir, await volumePath(site, volume), owner);

/** Both agents must be stopped. */
export const copyFromVolume = async (site: Site, volume: string): Promise<void> =>
  await copy(site, await volumePath(site, volume), site.record.agent.dataDir, '');

export const KEEP_COPY = `mkdir -p -m 700 -- "$2"
cp -a -- "$1/." "$2/"
chown -hR "$(stat -L -c %u:%g "$2/../serf")" "$2"
chmod 700 -- "$2"
sync
`;

/** Copies a whole volume to a directory that no agent uses. */
export async function keepCopy(site: Site, volume: string, directory: string): Promise<void> {
  const failure = msg`cannot copy the data of ${site.record.agent.node}`;
  await runOn(site, KEEP_COPY, [await volumePath(site, volume), directory], failure);
}
