import { clean } from '../../../../shared/clean.js';
import { type ExportFormat, omittedFrom } from '../../../../shared/export/index.js';
import { filesIn, msg } from '../../../../shared/text/index.js';
import type { BootstrapStyle } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { writeFolder } from '../../../store/folder.js';
import { exportHere } from '../logins.js';

export interface ExportCommandOptions {
  readonly out: string;
  readonly format: ExportFormat;
  readonly style?: BootstrapStyle;
  readonly zip?: boolean;
  readonly force?: boolean;
}

/** `raftyard export FILE --out DIR`: does not connect to hosts. */
export async function exportFiles(app: App, file: string, options: ExportCommandOptions): Promise<number> {
  const topology = await loadTopology(file);
  const files = exportHere(topology, options.format, options.style);
  const written = await writeFolder(options.out, files, {
    force: options.force === true,
    zip: options.zip === true,
  });
  const omitted = omittedFrom(topology, options.format, { style: options.style });
  if (omitted !== undefined) app.noteLast(omitted);
  if (app.json) {
    app.result<'export'>({ ...written, files: files.map(({ path, mode }) => ({ path, mode })) });
    return EXIT.good;
  }
  for (const { path } of files) app.out.line(clean(`${options.out}/${path}`));
  if (written.zip !== undefined) app.out.line(clean(written.zip));
  app.notify(msg`${filesIn(files.length)}. Start with ${options.out}/README.md.`);
  return EXIT.good;
}
