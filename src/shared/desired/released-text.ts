/**
 * The released form of the scripts and files that Raftyard writes to hosts. Plan IDs are computed from this form, and a host that has it
 * needs no change. To reword a line, add it here. A change of behavior must not be listed: hosts would never get it.
 */
import { sha256Hex } from '../digest.js';

/** Ends of lines: as written today, and as released. */
const RELEASED: ReadonlyMap<string, string> = new Map([
  [
    'start the agent, replacing only a container of this cluster',
    'start it; a container of this cluster is replaced, no other is touched',
  ],
  [
    'also replace a container of the same name that belongs to something else',
    'replace a container of the same name even if it is not of this cluster',
  ],
  ['   only pull the image', '   get the image, and nothing else'],
  ['# Check that Docker is installed and running.', '# Docker must be here, and answer.'],
  [
    '# An existing container with this name is replaced only if it belongs to this cluster.',
    '# A container of this name: ours will be replaced, any other is left alone.',
  ],
  [
    '# Write the configuration. It is world-readable because the agent does not run as root.',
    '# The configuration that the container reads; world-readable, since the agent drops root.',
  ],
  [
    '# A named volume keeps the data when the container is replaced.',
    '# The data lives in a named volume, and survives the container.',
  ],
  ['# Writes a file atomically.', '# Writes beside the file, and puts it in place when all of it is there.'],
  [
    '# Pull the image first, so that a failed pull leaves the current container running.',
    '# The image first: should it not come, what runs now goes on running.',
  ],
  [
    '# Restore the old container if this script exits before the new one runs.',
    '# Until the new container runs, whatever ends this script brings the old one back.',
  ],
  ['# Prevent a reboot from starting both containers.', '# A reboot in between must not start both.'],
  [
    ', which is not stored, or with an existing Docker login.',
    ', which is kept nowhere, or as docker login has it here.',
  ],
  [
    '# The image is pinned, so its digest must match the document.',
    '# The image is pinned: its name is not enough, the digest has to be the one of the topology.',
  ],
  [
    '# For an image loaded from an archive, Raftyard recorded the verified digest.',
    '# Of one that Raftyard loaded from an archive, it wrote down what it proved.',
  ],
  [
    '# Check the other servers first: if one is down, stopping this one could lose quorum.',
    '# Without one more server, the cluster could lose its quorum: the others must be there.',
  ],
  [
    '# Wait until this server has rejoined, so that the next one can be replaced safely.',
    '# The next server may follow when this one is among the others again.',
  ],
  [
    '# Just after ACLs are enabled, the agent has no token and lists no members.',
    '# An agent that has just got ACLs has no token yet, and names nobody.',
  ],
  [
    '# The gossip key is stored in a root-only directory, never in this script.',
    '# The gossip key: kept in a directory that only root may enter, never in this script.',
  ],
  ['# Write the TLS and ACL settings.', '# What the agent is told of certificates and tokens.'],
  [
    '# Copy the certificates into the root-only directory once.',
    '# Certificates: copied once into the directory that only root may enter.',
  ],
  [
    '# Checks that the secrets file is complete. With an empty file, Consul would start unsecured.',
    '# Whether the file with the secrets is whole. With an empty one Consul starts too, open to everybody.',
  ],
  [
    '# Forwards .consul queries to the Consul agent on this host. Written by Raftyard.',
    '# Names below .consul are asked of the Consul agent on this host. Written by Raftyard.',
  ],
  // The listener check finds the same sockets either way, but the released loop is slow under bash.
  [
    'grep -F ":$port " "$list" | while read -r _ address _ _ _ _ _ _ _ inode _; do',
    'while read -r _ address _ _ _ _ _ _ _ inode _; do',
  ],
  ['"$inode" ;; esac\n    done', '"$inode" ;; esac\n    done < "$list"'],
]);

const CURRENT = new RegExp(
  `(?:${[...RELEASED.keys()].map((text) => text.replace(/[^\w\s]/g, '\\$&')).join('|')})(?=\n)`,
  'g',
);

/** Returns a file or command as earlier releases wrote it. */
export const releasedText = (text: string): string =>
  text.replace(CURRENT, (end) => RELEASED.get(end) ?? end);

/** Returns the content to plan for a file: its released form if the host has exactly that. @param found SHA-256 of the host's file */
export function acceptedText(content: string, found: string | undefined): string {
  if (found === undefined) return content;
  const released = releasedText(content);
  return released !== content && sha256Hex(released) === found ? released : content;
}
