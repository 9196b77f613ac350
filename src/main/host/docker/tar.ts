/** Small tar archives in memory, for copying files into a container. */
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';

/** Returns an archive of world-readable files, given by path and content, after the directories that contain them. */
export function tarOf(
  files: Iterable<readonly [string, string | Buffer]>,
  directories: readonly string[] = [],
): Promise<Buffer> {
  const archive = pack();
  for (const name of directories) archive.entry({ name, type: 'directory', mode: 0o755 });
  for (const [name, content] of files) archive.entry({ name, mode: 0o644 }, content);
  archive.finalize();
  return buffer(archive);
}
