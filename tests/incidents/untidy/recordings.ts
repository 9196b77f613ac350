/** The recorded reports of the untidy set-ups, without the findings that they had then. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';

const FILE = fileURLToPath(new URL('../../fixtures/doctor-untidy.json.br', import.meta.url));

/** The keys are `NAME/host` and `NAME/address`. */
export const untidyReports = (): Record<string, object> =>
  JSON.parse(brotliDecompressSync(readFileSync(FILE)).toString());

/** Replaces the recordings of one set-up with the reports in the folder of its measurement. */
export function recordSetUp(name: string, folder: string): void {
  const all = existsSync(FILE) ? untidyReports() : {};
  for (const access of ['host', 'address']) {
    const { result: _, ...report } = JSON.parse(readFileSync(join(folder, `${access}-report.json`), 'utf8'));
    all[`${name}/${access}`] = report;
  }
  writeFileSync(FILE, brotliCompressSync(JSON.stringify(all)));
}
