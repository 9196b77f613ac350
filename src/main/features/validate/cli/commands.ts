import { clean } from '../../../../shared/clean.js';
import { msg } from '../../../../shared/text/index.js';
import { readTopology } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { EXIT } from '../../../cli/exit.js';
import { findingLine } from '../../../cli/print/findings.js';
import { readText } from '../../../store/input-file.js';

/** `raftyard validate FILE` */
export async function validate(app: App, file: string): Promise<number> {
  const { topology, findings } = readTopology(await readText(file));
  const errors = findings.filter((finding) => finding.severity === 'error').length;
  const warnings = findings.length - errors;
  const valid = topology !== undefined;
  if (app.json) {
    app.result<'validate'>({ file, valid, errors, warnings, findings });
  } else {
    for (const finding of findings) app.out.line(findingLine(file, finding, app.style));
    const verdict = valid ? app.style('green', msg`valid`) : app.style('red', msg`invalid`);
    const counts = [
      errors === 1 ? msg`1 error` : msg`${errors} errors`,
      warnings === 1 ? msg`1 warning` : msg`${warnings} warnings`,
    ];
    app.out.line(`${clean(file)}: ${verdict}, ${app.style.say(counts).join(', ')}`);
  }
  return valid ? EXIT.good : EXIT.invalid;
}
