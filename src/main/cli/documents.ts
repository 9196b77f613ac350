/** Reads topology documents and saved plans for commands, and writes output files, overwriting only on request. */
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { RaftyardError } from '../../shared/errors.js';
import type { PlanOptions } from '../../shared/plan/index.js';
import type { Plan } from '../../shared/plan/types.js';
import { msg } from '../../shared/text/index.js';
import { readTopology } from '../../shared/topology/index.js';
import type { Topology } from '../../shared/topology/types.js';
import { writeFileAtomic } from '../store/atomic.js';
import { fileError } from '../store/file-error.js';
import { utf8Text } from '../store/topology-file.js';
import { InvalidTopology } from './exit.js';
import { jsonParts } from './print/clean.js';

/** Upper limit for a document or a saved plan. */
const MAX_BYTES = 64 * 1024 * 1024;

/** Reads a text file. @throws RaftyardError io */
export const readText = async (file: string): Promise<string> => utf8Text(file, await readBytes(file));

/** Reads a file, or a stream under that name. @throws RaftyardError io */
export async function readBytes(file: string, stream?: Readable): Promise<Buffer> {
  try {
    const chunks: Buffer[] = [];
    let size = 0;
    // Counted while reading: pipes and devices do not report their size.
    for await (const chunk of (stream ?? createReadStream(file)) as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > MAX_BYTES) throw new RaftyardError('io', msg`${file} is too large to read`);
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    if (error instanceof RaftyardError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    const why =
      code === 'ENOENT' ? msg`no such file` : code === 'EISDIR' ? msg`it is a directory` : String(code);
    throw new RaftyardError('io', msg`cannot read ${file}: ${why}`, { cause: error });
  }
}

/** Parses a document. @throws InvalidTopology */
export function parseTopology(file: string, text: string): Topology {
  const { topology, findings } = readTopology(text);
  if (topology === undefined) throw new InvalidTopology(file, findings);
  return topology;
}

/** Reads and parses a document. @throws RaftyardError io, InvalidTopology */
export async function loadTopology(file: string): Promise<Topology> {
  return parseTopology(file, await readText(file));
}

/** File written by `plan --out`: enough to compute the plan again on any computer, and to check whether it is still valid. */
interface SavedPlan {
  readonly raftyardPlan: 1;
  /** Path of the document; if the file no longer exists, `document` is used instead. */
  readonly file: string;
  readonly document: string;
  readonly options: PlanOptions;
  readonly plan: Plan;
}

/** Returns the text of a saved plan. @throws RaftyardError usage if it would be too large to read again */
export function savedPlan(file: string, document: string, options: PlanOptions, plan: Plan): string {
  const saved: SavedPlan = { raftyardPlan: 1, file: resolve(file), document, options, plan };
  const parts: string[] = [];
  let size = 0;
  for (const part of jsonParts(saved, 3)) {
    size += Buffer.byteLength(part);
    if (size >= MAX_BYTES)
      throw new RaftyardError(
        'usage',
        msg`this plan is too large to save: the limit is ${MAX_BYTES / 1024 ** 2} MiB`,
        {
          hint: msg`Apply the document itself, or plan some of the hosts with --limit.`,
        },
      );
    parts.push(part);
  }
  return `${parts.join('')}\n`;
}

export interface ApplyInput {
  /** Name for messages. */
  readonly file: string;
  readonly text: string;
  readonly topology: Topology;
  readonly options: PlanOptions;
  /** The saved plan, if the input is one. Only its ID is validated. */
  readonly saved?: { readonly id: string };
}

/** Loads a topology document, or a saved plan with the current version of its document. */
export async function loadApplyInput(file: string): Promise<ApplyInput> {
  const text = await readText(file);
  const saved = asSavedPlan(file, text);
  if (saved === null) return { file, text, topology: parseTopology(file, text), options: {} };
  const document = await readText(saved.file).catch(() => saved.document);
  return {
    file: saved.file,
    text: document,
    topology: parseTopology(saved.file, document),
    options: saved.options,
    saved: saved.plan,
  };
}

function asSavedPlan(
  file: string,
  text: string,
): { file: string; document: string; options: PlanOptions; plan: { id: string } } | null {
  if (!text.trimStart().startsWith('{')) return null;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return null; // YAML in flow style begins with a brace as well
  }
  if (typeof value !== 'object' || value === null || !('raftyardPlan' in value)) return null;
  const saved = value as Partial<Record<keyof SavedPlan, unknown>>;
  if (saved.raftyardPlan !== 1)
    throw new RaftyardError('usage', msg`${file} was saved by a newer version of Raftyard`, {
      hint: msg`Use that version, or plan again.`,
    });
  const plan = saved.plan as { id?: unknown; kind?: unknown } | null | undefined;
  const options = (saved.options ?? {}) as Partial<Record<keyof PlanOptions, unknown>>;
  if (typeof saved.file !== 'string' || typeof saved.document !== 'string' || typeof plan?.id !== 'string')
    throw new RaftyardError('usage', msg`${file} is not a complete plan`, { hint: msg`Plan again.` });
  return {
    file: saved.file,
    document: saved.document,
    options: {
      adopt: options.adopt === true,
      archive: options.archive === true,
      keepData: options.keepData === true,
      snapshot: options.snapshot !== false,
      ...(options.limit === undefined ? {} : { limit: [options.limit].flat().map(String) }),
    },
    plan: { ...plan, id: plan.id },
  };
}

/** Writes a new file; an existing one with the same content is accepted. @throws RaftyardError conflict if it has other content, io */
export async function writeNew(file: string, content: string, force: boolean, mode = 0o644): Promise<void> {
  try {
    const old = force ? null : await readFile(file, 'utf8').catch(absent);
    if (old !== null && old !== content)
      throw new RaftyardError('conflict', msg`${file} already exists`, {
        hint: msg`Choose another name, or use --force to overwrite it.`,
      });
    await writeFileAtomic(file, content, mode);
  } catch (error) {
    throw fileError(`${file} cannot be written`, error);
  }
}

function absent(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
