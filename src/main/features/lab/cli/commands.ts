/** `raftyard lab`: guided experiments on practice hosts. */

import { join } from 'node:path';
import { RaftyardError } from '../../../../shared/errors.js';
import {
  DIFFERS,
  EXPERIMENTS,
  experimentNamed,
  LAB_PARTS,
  type LabPart,
  type LabStep,
} from '../../../../shared/lab/index.js';
import { commandLine } from '../../../../shared/shell/index.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { EXIT } from '../../../cli/exit.js';
import { table } from '../../../cli/print/style.js';
import { raftyardHome } from '../../../store/paths.js';
import { agreeToHosts } from '../../range/cli/commands.js';
import { type DrillOptions, twinOptions } from '../../rehearsal/cli/commands.js';
import { type ExperimentSession, type Lab, withLab } from '../lab.js';

export interface LabOptions extends Pick<DrillOptions, 'consul' | 'consulImage' | 'yes'> {
  readonly byHand?: boolean;
}

function print(app: App, ...lines: readonly Text[]): void {
  if (!app.json) for (const line of lines) app.out.line(line);
}

/** Commands are not indented, so that they can be pasted with their here-documents. */
const printStep = (app: App, { says, host, command }: LabStep): void =>
  print(app, '', app.style('cyan', msg`# ${host}: ${says}`), ...command.split('\n'));

/** Wraps a step in its SSH login, so that pasting it into a local terminal cannot stop this computer's firewall. */
function overSsh({ topology }: ExperimentSession, step: LabStep): LabStep {
  const { identity = '', port = 0 } = topology.hosts.find(({ name }) => name === step.host)?.ssh ?? {};
  const known = `UserKnownHostsFile="${join(raftyardHome(), 'known_hosts')}"`;
  const login = commandLine([
    'ssh',
    '-o',
    known,
    '-i',
    identity,
    '-p',
    String(port),
    'root@127.0.0.1',
    'bash',
  ]);
  return { ...step, command: `${login} <<'LAB'\n${step.command}\nLAB` };
}

async function runPart(
  app: App,
  lab: Lab,
  bench: ExperimentSession,
  name: string,
  part: LabPart,
): Promise<boolean> {
  let shown = -1;
  return await lab.run(bench, part, {
    signal: app.signal,
    paceMs: 0,
    onStep: ({ index, state, output, ms }, step) => {
      if (index !== shown) printStep(app, step);
      shown = index;
      if (state === 'running') return;
      const { says, host, command } = step;
      if (app.json)
        app.event({
          type: 'lab-step',
          experiment: name,
          part,
          says,
          host,
          command,
          output,
          ms,
          good: state === 'seen',
        });
      if (output !== '')
        print(
          app,
          ...output.split('\n').map((line) => `  ${app.style(state === 'seen' ? 'dim' : 'red', line)}`),
        );
    },
  });
}

/** Guides the user through one experiment. @returns whether every step had its expected output */
async function guide(app: App, lab: Lab, name: string, { yes, byHand }: LabOptions): Promise<boolean> {
  const experiment = experimentNamed(name);
  const { title, about, question, answers, right, why } = experiment;
  const asks = yes !== true || byHand === true;
  app.err.setLive([]);
  print(
    app,
    '',
    app.style('bold', title),
    about,
    '',
    question,
    ...answers.map((answer, index) => msg`  ${index + 1}. ${answer}`),
  );
  const bench = await lab.setUp(experiment, app.signal);
  if (asks) await app.askText(msg`What do you think?`);
  for (const part of LAB_PARTS) {
    if (byHand === true) {
      for (const step of experiment.steps(bench.setup.agents, bench.setup.image)[part])
        printStep(app, overSsh(bench, step));
      await app.askText(msg`Run these commands in another terminal, then press Enter.`);
    } else if (!(await runPart(app, lab, bench, name, part))) {
      app.note(DIFFERS);
      return false;
    }
    if (part === 'repair') break;
    print(app, '', app.style('green', msg`${right + 1}. ${answers[right] ?? ''}`), why);
    if (asks) await app.askText(msg`Press Enter to repair the cluster.`);
  }
  return true;
}

/** Lists the experiments, or runs some of them; exit code 1 if a step's output was not as expected. */
export async function lab(app: App, names: readonly string[], options: LabOptions): Promise<number> {
  if (names.length === 0) {
    const experiments = [...EXPERIMENTS].map(([name, { title }]) => ({ name, title }));
    if (app.json) app.event({ type: 'experiments', experiments });
    print(app, ...table(experiments.map(({ name, title }) => [name, app.style.say(title)])));
    app.notify(msg`Start one: raftyard lab kill-leader`);
    return EXIT.good;
  }
  for (const name of names) experimentNamed(name);
  if (options.byHand === true && (app.json || !app.io.interactive))
    throw new RaftyardError('usage', msg`--by-hand requires a terminal and does not support JSON output`);
  app.requireConfirmable(options.yes, 'lab');
  if (options.yes !== true) await agreeToHosts(app);
  return await withLab(twinOptions(app, options), app.services, async (lab) => {
    let code: number = EXIT.good;
    for (const name of names) {
      const good = await guide(app, lab, name, options);
      if (app.json) app.event({ type: 'experiment', name, good });
      if (!good) code = EXIT.failed;
    }
    return code;
  });
}
