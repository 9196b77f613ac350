/** Reads small files of containers where the host has them. Docker starts a process of its own for each file, which costs far more. */

import type Docker from 'dockerode';
import type { HostConnection } from '../../host/types.js';
import { pause } from '../../lib/wait.js';
import { fileIn } from './file-in.js';
import { hostPathIn } from './mounts.js';

const LIMIT = 65_536;
const TIMEOUT_MS = 10_000;

/** Returns a file of a container, by its ID or name; see {@link fileIn}. */
export type FileReader = (container: string, path: string) => ReturnType<typeof fileIn>;

/** Returns a reader that needs no root. */
export const throughDocker =
  (connection: HostConnection): FileReader =>
  async (id, path) =>
    await fileIn(await connection.docker(), { id, path, limit: LIMIT, timeoutMs: TIMEOUT_MS });

/** Prints each file in base64, followed by a comma. A link would lead elsewhere than in the container, so no path may have one. */
const READ = `for file do
  at=$file
  while [ -n "$at" ] && [ ! -L "$at" ]; do at=\${at%/*}; done
  if [ -z "$at" ] && [ -f "$file" ]; then head -c ${LIMIT} "$file" | base64; fi
  echo ,
done`;

/** Returns a reader that reads files which are requested together with one command as root, and asks Docker for any that this does not give. */
export function throughMounts(
  connection: HostConnection,
  containers: () => Promise<readonly Docker.ContainerInfo[]>,
): FileReader {
  let batch: { readonly paths: string[]; readonly output: Promise<string[]> } | undefined;
  const readAll = async (paths: readonly string[]): Promise<string[]> => {
    await pause(0);
    batch = undefined;
    const options = { root: 'if-possible', timeoutMs: TIMEOUT_MS } as const;
    const { stdout } = await connection.exec(['sh', '-c', READ, 'sh', ...paths], options);
    return stdout.split(',').slice(0, -1);
  };
  const fromHost = async (container: string, path: string): Promise<string | undefined> => {
    const found = (await containers()).find(
      ({ Id, Names }) => Id === container || Names.includes(`/${container}`),
    );
    const source = hostPathIn(found?.Mounts, path);
    if (source === undefined) return undefined;
    const paths = batch?.paths ?? [];
    batch ??= { paths, output: readAll(paths) };
    const index = paths.push(source) - 1;
    return (await batch.output)[index];
  };
  return async (container, path) => {
    const file = Buffer.from((await fromHost(container, path).catch(() => undefined)) ?? '', 'base64');
    return file.length > 0 && file.length < LIMIT ? file : await throughDocker(connection)(container, path);
  };
}

/** Returns the fastest reader that does not ask for sudo. Reaching Docker shows whether the connection uses that anyway. */
export function unpromptedReader(...[connection, containers]: Parameters<typeof throughMounts>): FileReader {
  const mounted = throughMounts(connection, containers);
  return async (container, path) => {
    await connection.docker();
    const hasRoot = connection.user === 'root' || connection.usesSudo?.() === true;
    return await (hasRoot ? mounted : throughDocker(connection))(container, path);
  };
}
