/** Reads whose daily snapshots a host has, and those of them that may be the last copy of a datacenter's data. */

import { ARCHIVE_FUNCTIONS } from '../../shared/desired/archive-functions.js';
import { BEFORE_LOSS, FOLDER_MARKS } from '../../shared/desired/snapshot-folder.js';
import { type FolderArchive, type FolderFacts, isArchiveName } from '../../shared/probes/snapshot-folder.js';
import type { Sections } from '../host/script-sections.js';

/** A host cannot make a report longer than this. */
const MAX_ARCHIVES = 10;
const MAX_SERVERS = 50;

/** Returns the lines that print the facts of a folder. @param folder a shell word */
export const snapshotFolderScript = (folder: string): string => `(
unread() { echo folder-file=unreadable; exit 0; }
# A directory that may not be entered hides whether the folder exists.
above=${folder}
while [ ! -e "$above" ] && [ "$above" != "\${above%/*}" ]; do above=\${above%/*}; done
[ ! -d "$above" ] || [ -x "$above" ] || unread
[ -d ${folder} ] || exit 0
[ -r ${folder} ] && cd -- ${folder} 2>/dev/null || unread
${ARCHIVE_FUNCTIONS}
for file in $(all_archives) ${FOLDER_MARKS.owner}; do [ ! -e "$file" ] || [ -r "$file" ] || unread; done
echo "folder-owner=$(folder_owner)"
[ ! -e ${FOLDER_MARKS.left} ] || echo folder-left=yes
newest=$(past_archives | tail -n 1)
echo "folder-newest=$newest"
[ -n "$newest" ] || newest=$(all_archives | tail -n 1)
intact=
for one in $(past_archives | sort -r); do [ -z "$(raft_state "$one")" ] || { intact=$one; break; }; done
for one in $(all_archives); do
  if [ -e "$one${BEFORE_LOSS}" ]; then echo "folder-archive=$one marked $(raft_state "$one")"
  elif [ "$one" = "$newest" ] || [ "$one" = "$intact" ]; then echo "folder-archive=$one plain $(raft_state "$one")"
  fi
done
)
`;

function parseArchive(line: string): FolderArchive[] {
  const [file = '', mark, index = '', ...servers] = line.trim().split(' ');
  if (!isArchiveName(file)) return [];
  return [
    {
      file,
      index: /^\d{1,15}$/.test(index) ? Number(index) : 0,
      servers: servers.filter((id) => /^[\w.:[\]-]{1,64}$/.test(id)).slice(0, MAX_SERVERS),
      beforeLoss: mark === 'marked',
    },
  ];
}

/** Returns the name of the newest archive that is not dated in the future, by the host's clock. */
export const newestArchive = (all: Sections): string | undefined =>
  all.get('folder-newest')?.find(isArchiveName);

/** Parses the output of {@link snapshotFolderScript}; undefined if the host has no such folder, or nothing in it. */
export function parseSnapshotFolder(all: Sections): FolderFacts | undefined {
  if (all.has('folder-file')) return { unread: true, archives: [] };
  const owner = all.get('folder-owner')?.[0]?.slice(0, 64) ?? '';
  const newest = newestArchive(all);
  const listed = (all.get('folder-archive') ?? []).flatMap(parseArchive).reverse();
  if (owner === '' && listed.length === 0) return undefined;
  const isFuture = ({ file }: FolderArchive): boolean => file > (newest ?? '');
  const archives = [
    ...listed.filter((one) => !isFuture(one)),
    ...listed.filter(isFuture).map((one): FolderArchive => ({ ...one, future: true })),
  ];
  return {
    ...(owner !== '' && { owner }),
    ...(all.has('folder-left') && { left: true }),
    archives: archives.slice(0, MAX_ARCHIVES),
  };
}
