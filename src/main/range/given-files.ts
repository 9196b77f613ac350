/** Identifies the files that a user gives as the range's Consul, by their bytes, before anything else is changed. */
import { open } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { RaftyardError, toEnvelope } from '../../shared/errors.js';
import { type Message, msg } from '../../shared/text/index.js';
import { type ArchiveImage, readArchive } from '../host/index.js';

/** Architectures that practice hosts can have, as Go and Docker name them, with their ELF machine numbers. */
const MACHINES: Readonly<Record<string, number>> = { amd64: 62, arm64: 183 };

/** Docker's name for the architecture of this computer and its practice hosts. */
export const ARCHITECTURE = process.arch === 'x64' ? 'amd64' : process.arch;

export type GivenFile =
  | { readonly kind: 'program'; readonly file: string }
  | { readonly kind: 'archive'; readonly file: string; readonly images: readonly ArchiveImage[] };

function refused(message: Message, hint: Message, cause?: unknown): RaftyardError {
  return new RaftyardError('usage', message, { hint, cause });
}

const PROGRAM_HINT = msg`Provide a Linux consul binary or a \`docker save\` archive.`;

/**
 * Returns the problem with an ELF program; null if there is none.
 * @param name file name
 * @param head first bytes of the file, including the program headers
 * @param size of the file in bytes
 */
export function elfProblem(
  name: string,
  head: Buffer,
  size: number,
  architecture: string = ARCHITECTURE,
): Message | null {
  const cut = msg`${name} is truncated`;
  if (head.length < 64) return cut;
  const machine = MACHINES[architecture];
  const number = head.readUInt16LE(18);
  // Class 2: 64-bit; data 1: little-endian. Both architectures use these.
  if (head[4] !== 2 || head[5] !== 1 || (machine !== undefined && number !== machine)) {
    const its = Object.entries(MACHINES).find(([, each]) => each === number)?.[0];
    return its === undefined
      ? msg`${name} is not built for the architecture of the practice hosts, ${architecture}`
      : msg`${name} is built for ${its}, but the practice hosts are ${architecture}`;
  }
  const type = head.readUInt16LE(16);
  if (type !== 2 && type !== 3) return msg`${name} is an object file, not an executable`;
  const [first, each, count] = [
    Number(head.readBigUInt64LE(32)),
    head.readUInt16LE(54),
    head.readUInt16LE(56),
  ];
  if (each < 56 || first + each * count > head.length) return cut;
  for (let index = 0; index < count; index++) {
    const at = first + index * each;
    // End of the segment in the file: its offset plus its length there.
    const end = head.readBigUInt64LE(at + 8) + head.readBigUInt64LE(at + 32);
    if (end > BigInt(size)) return cut;
  }
  return null;
}

/** Program headers are in the first bytes: Go's linker and GNU's both put them there. */
const HEAD_BYTES = 64 * 1024;

async function readOne(given: string): Promise<GivenFile> {
  const file = resolve(given);
  const name = basename(file);
  let head = Buffer.alloc(HEAD_BYTES);
  let size = 0;
  try {
    const handle = await open(file, 'r');
    try {
      const about = await handle.stat();
      if (!about.isFile()) throw new RaftyardError('io', msg`it is not a file`);
      size = about.size;
      head = head.subarray(0, (await handle.read(head, 0, head.length, 0)).bytesRead);
    } finally {
      await handle.close();
    }
  } catch (cause) {
    throw refused(msg`cannot read ${given}: ${toEnvelope(cause).message}`, PROGRAM_HINT, cause);
  }
  if (head.subarray(0, 4).toString('latin1') === '\x7fELF') {
    const problem = elfProblem(name, head, size);
    if (problem !== null) throw refused(problem, PROGRAM_HINT);
    return { kind: 'program', file };
  }
  if (head.subarray(0, 4).toString('latin1') === 'PK\x03\x04')
    throw refused(msg`${name} is a zip file`, msg`Unzip it and provide the consul binary inside.`);
  const images = await readArchive(file);
  if (images === null) {
    throw refused(
      msg`${name} is neither a Linux executable nor a complete \`docker save\` archive`,
      PROGRAM_HINT,
    );
  }
  for (const image of images) {
    if (image.names.length === 0 || image.layers.length === 0) {
      throw refused(
        msg`${name} has an image without a name or layers`,
        msg`Save it by name, for example: docker save --output consul.tar hashicorp/consul:1.21.4`,
      );
    }
    if (image.architecture !== ARCHITECTURE) {
      const reference = image.names[0] ?? '';
      throw refused(
        image.architecture === undefined
          ? msg`${reference} in ${name} does not specify an architecture, and the practice hosts are ${ARCHITECTURE}`
          : msg`${reference} in ${name} is for ${image.architecture}, and the practice hosts are ${ARCHITECTURE}`,
        msg`Pull it for linux/${ARCHITECTURE} and save it again.`,
      );
    }
  }
  return { kind: 'archive', file, images };
}

/**
 * Identifies each file, and rejects those that no practice host can run. Whether it is Consul is checked when it runs.
 * @throws RaftyardError usage
 */
export async function readGiven(files: readonly string[]): Promise<GivenFile[]> {
  const read: GivenFile[] = [];
  for (const file of files) read.push(await readOne(file));
  return read;
}
