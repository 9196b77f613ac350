/** Defines `raftyard export`. */
import { type Command, Option } from 'commander';
import { EXPORT_FORMATS } from '../../../../shared/export/types.js';
import { msg } from '../../../../shared/text/index.js';
import { documentArgument } from '../../../cli/program/document.js';
import { type Act, FORCE, JSON_OPTION, lazily } from '../../../cli/program/options.js';

/** Adds `export` to the program. */
export function addExportCommand(program: Command, act: Act): void {
  program
    .command('export')
    .description(
      msg`Write shell scripts, Compose files or an Ansible playbook that run the cluster without Raftyard. Other formats give Consul or Prometheus configuration`
        .template,
    )
    .addArgument(documentArgument())
    .requiredOption('--out <dir>', msg`Output directory`.template)
    .addOption(
      new Option('--format <format>', msg`Export format`.template)
        .choices([...EXPORT_FORMATS])
        .default(EXPORT_FORMATS[0]),
    )
    .addOption(
      new Option(
        '--style <style>',
        msg`How the servers form a cluster, instead of the document’s bootstrap setting`.template,
      ).choices(['classic', 'robust']),
    )
    .option('--zip', msg`Also pack the output directory into a zip file`.template)
    .option(...FORCE)
    .option(...JSON_OPTION)
    .action(lazily(act, async () => (await import('./commands.js')).exportFiles));
}
