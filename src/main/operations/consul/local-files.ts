/** Finds the files of this computer that a `consul` command names, and rewrites its arguments for their copies in the container. */
import { randomUUID } from 'node:crypto';
import { access, constants, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { RaftyardError } from '../../../shared/errors.js';
import {
  fileArguments,
  handlerOf,
  READS_CONFIGURATION,
} from '../../../shared/operations/consul/consul-files.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';

export interface Copies {
  /** Contains every copy, and is removed when the command ends. */
  readonly directory: string;
  readonly files: readonly { readonly from: string; readonly to: string }[];
}

const found = (path: string) => stat(path).catch(() => undefined);
const isConfiguration = (path: string): boolean => /\.(json|hcl)$/.test(path);

/** Paths that mean the same in the container. */
const STANDARD_PATH = /^\/(dev|(usr\/)?s?bin)\//;

/** @throws RaftyardError usage if the command of `lock` or `watch` uses a local file, or writes one */
async function checkHandler(name: string, handler: string): Promise<void> {
  const words = handler.split(/[\s;&|<>()'"=]+/).filter((word) => !STANDARD_PATH.test(word));
  const local = await Promise.all(
    words.map(async (word) => ((await found(word))?.isFile() === true ? word : undefined)),
  );
  const file =
    local.find(Boolean) ??
    /(?:>>?\s*|\btee\s+(?:-a\s+)?)["']?(?!\/dev\/)([\w./~$][^\s;&|"']*)/.exec(handler)?.[1];
  if (file !== undefined)
    throw new RaftyardError(
      'usage',
      msg`consul ${name} runs its command in the agent’s container, where ${file} is not your file`,
      {
        hint: msg`Run consul ${name} on a host of the cluster, with an application’s variables${suggest('app-env')}.`,
      },
    );
}

/** Returns the copies for one path: the file itself, or the configuration in a directory. @throws RaftyardError usage */
async function copiesOf(
  name: string,
  from: string,
  to: string,
  isRead: (path: string) => boolean,
): Promise<Copies['files']> {
  if ((await found(from))?.isDirectory() !== true) {
    // Consul reads the metadata of a raw Raft snapshot from the file beside it.
    const raw = name.startsWith('snapshot') && basename(from) === 'state.bin';
    return [
      { from, to },
      ...(raw
        ? [{ from: join(dirname(from), 'meta.json'), to: to.replace(/state\.bin$/, 'meta.json') }]
        : []),
    ];
  }
  if (!READS_CONFIGURATION.includes(name))
    throw new RaftyardError('usage', msg`${from} is a directory, but consul ${name} needs a file`);
  const files = (await readdir(from, { withFileTypes: true })).filter(
    (one) => !one.isDirectory() && isRead(one.name),
  );
  if (files.length === 0) throw new RaftyardError('usage', msg`${from} contains no .json or .hcl file`);
  return files.map((one) => ({ from: join(from, one.name), to: `${to}/${one.name}` }));
}

/**
 * Returns the files to copy, and the arguments that name the copies.
 * @param name the subcommand
 * @throws RaftyardError usage if a file cannot be read, or Consul would skip it
 */
export async function localFiles(
  name: string,
  given: readonly string[],
  onWarning: (warning: Message) => void,
): Promise<{ readonly args: readonly string[]; readonly copies: Copies }> {
  const handler = handlerOf(name, given);
  await checkHandler(name, handler);
  if (handler !== '')
    onWarning(msg`The command of consul ${name} runs in the agent’s container, not on this computer.`);
  const anyName = !READS_CONFIGURATION.includes(name) || given.some((one) => /^--?config-format/.test(one));
  const isRead = (path: string): boolean => anyName || isConfiguration(path);
  const directory = `/tmp/raftyard-${randomUUID()}`;
  const args = [...given];
  const files: Copies['files'][number][] = [];
  for (const { index, lead, path } of fileArguments(name, given)) {
    const info = await found(path);
    // Such as the agent's own configuration directory.
    if (info === undefined && path.startsWith('/') && path !== '/dev/stdin') {
      onWarning(msg`${path} is not on this computer, so Consul looks for it in the agent’s container.`);
      continue;
    }
    if (info?.isDirectory() === false && !isRead(path))
      throw new RaftyardError('usage', msg`consul ${name} would skip ${path}`, {
        hint: msg`Name a file that ends in .json or .hcl.`,
      });
    if (path === '/dev/stdin') continue;
    const to = `${directory}/${index}/${basename(resolve(path))}`;
    files.push(...(await copiesOf(name, path, to, isRead)));
    args[index] = `${lead}${to}`;
  }
  for (const { from } of files)
    await access(from, constants.R_OK).catch(() => {
      throw new RaftyardError('usage', msg`${from} does not exist on this computer, or cannot be read`);
    });
  return { args, copies: { directory, files } };
}
