/** Implementation and output of the `app` commands. */
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { loadTopology } from '../../../cli/documents.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import { EXIT } from '../../../cli/exit.js';
import type { VaultOptions } from '../../../cli/vault.js';
import { checkApplication } from '../check.js';
import { applicationEnv } from '../env.js';

export interface HostOptions extends VaultOptions {
  readonly host?: string;
}

export interface CheckOptions extends HostOptions {
  readonly network?: string;
}

export interface RotateOptions extends ExecuteOptions, VaultOptions {
  readonly finish?: boolean;
}

/** `raftyard app env FILE NAME`: prints the env file, and nothing else, to standard output. */
export async function printEnv(app: App, file: string, name: string, { host }: HostOptions): Promise<number> {
  const topology = await loadTopology(file);
  const env = await applicationEnv(await app.cluster(), topology, name, { host, signal: app.signal });
  if (app.json) app.result<'app env'>(env);
  else app.io.stdout.write(env.content);
  if (!env.bridged)
    app.note(msg`Containers on a bridge network cannot reach this address: they need api: containers.`);
  return EXIT.good;
}

/** `raftyard app check FILE NAME`: exit code 1 if anything fails on any host. */
export async function checkAccess(
  app: App,
  file: string,
  name: string,
  { host, network }: CheckOptions,
): Promise<number> {
  const topology = await loadTopology(file);
  const found = await checkApplication(await app.cluster(), topology, name, {
    host,
    network,
    signal: app.signal,
  });
  const { style, out } = app;
  if (app.json) app.result<'app check'>(found);
  else
    for (const { host: where, results } of style.say(found.hosts)) {
      out.line(style('bold', msg`${name} on ${where}`));
      for (const { ok, what, problem, note } of results) {
        out.line(`  ${ok ? style('green', '✓') : style('red', '✗')} ${what}`);
        if (problem !== undefined) out.line(`      ${problem}`);
        if (note !== undefined) out.line(`      ${style('yellow', note)}`);
      }
    }
  return found.ok ? EXIT.good : EXIT.failed;
}

/** `raftyard app rotate FILE NAME`: begins the overlap of two tokens, or with `--finish` ends it. */
export async function rotateToken(
  app: App,
  file: string,
  name: string,
  options: RotateOptions,
): Promise<number> {
  app.requireConfirmable(options.yes, 'app rotate');
  const finish = options.finish === true;
  return await changeCluster(app, await loadTopology(file), options, {
    change: {
      kind: 'apply',
      options: { rotation: { application: name, step: finish ? 'finish' : 'begin' } },
    },
    question: finish ? msg`Revoke the previous token of ${name}?` : msg`Create a new token for ${name}?`,
  });
}
