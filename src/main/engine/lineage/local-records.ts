/** What this computer has seen of the clusters with one ID: two files for each lineage, beside the journal. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { withDigests } from '../../../shared/plan/lineage/older.js';
import type { Lineage, Revision } from '../../../shared/plan/lineage/types.js';
import { writeFileAtomic } from '../../store/atomic.js';
import { cannotWrite } from '../../store/file-error.js';
import { readJson } from '../../store/json-file.js';
import { lineageSchema, revisionSchema } from '../state/lineage-formats.js';

const LINEAGE = '.lineage.json';
const REVISION = '.revision.json';

export interface LocalLineage {
  readonly lineage: Lineage;
  /** Its first apply was started here, and has not finished. */
  readonly unfinished: boolean;
}

const localSchema = z.object({ lineage: lineageSchema, unfinished: z.boolean() });

/** This computer's records of one cluster ID; only their owner can read them. */
export class LocalRecords {
  readonly #folder: string;

  constructor(journalDir: string, clusterId: string) {
    this.#folder = join(journalDir, clusterId);
  }

  /** Returns the lineages that this computer has applied or inspected. */
  lineages(): readonly LocalLineage[] {
    return (this.#names() ?? [])
      .filter((name) => name.endsWith(LINEAGE))
      .flatMap((name) => readJson<LocalLineage | null>(join(this.#folder, name), localSchema, null) ?? []);
  }

  /** Records a lineage. @throws RaftyardError io */
  async keep(record: LocalLineage): Promise<void> {
    await this.#write(`${record.lineage.id}${LINEAGE}`, record);
  }

  /** Returns the latest revision of a lineage that this computer has applied, pulled, or found in a matching document. */
  seen(lineage: string): Revision | undefined {
    return readJson<Revision | undefined>(
      join(this.#folder, `${lineage}${REVISION}`),
      revisionSchema,
      undefined,
    );
  }

  /** Returns the latest revision that this computer saw of a cluster before it was rebuilt as this lineage. */
  seenBefore({ id, name, follows }: Pick<Lineage, 'id' | 'name' | 'follows'>): Revision | undefined {
    return this.lineages()
      .filter(({ lineage }) => lineage.id !== id && (follows.includes(lineage.id) || lineage.name === name))
      .flatMap(({ lineage }) => this.seen(lineage.id) ?? [])
      .sort((a, b) => b.at.localeCompare(a.at))[0];
  }

  /** Records that this computer's document has the changes of a revision. @throws RaftyardError io */
  async markSeen(revision: Revision): Promise<void> {
    await this.#write(`${revision.lineage}${REVISION}`, withDigests(revision, this.seen(revision.lineage)));
  }

  /** Returns the path of a lineage's record that was put aside as damaged, or of the folder if it cannot be read. */
  unreadable(): string | undefined {
    const names = this.#names();
    const broken = names === null ? '' : names.find((name) => name.includes(`${LINEAGE}.broken`));
    return broken === undefined ? undefined : join(this.#folder, broken);
  }

  /** Returns null if the folder cannot be read. */
  #names(): readonly string[] | null {
    try {
      return readdirSync(this.#folder);
    } catch (error) {
      return ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '') ? [] : null;
    }
  }

  async #write(name: string, value: object): Promise<void> {
    const path = join(this.#folder, name);
    await writeFileAtomic(path, `${JSON.stringify(value, null, 2)}\n`, 0o600).catch(cannotWrite(path));
  }
}
