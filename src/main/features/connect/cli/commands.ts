import { connectionFrom } from '../../../../shared/features/connect/settings.js';
import { msg } from '../../../../shared/text/index.js';
import type { App } from '../../../cli/app.js';
import { adviseOn, doctorAdvice, optionWords, sickCluster } from '../../../cli/doctor-advice.js';
import { writeNew } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { tokenReference } from '../../../cli/token-reference.js';
import { connectByAddress } from '../operations.js';

interface AddressOptions {
  /** true: the option has no value. */
  readonly address?: string | true;
  readonly token?: string;
  readonly out?: string;
  readonly force?: boolean;
}

/** Returns the connection of `--address`, `--token` and Consul's variables, and prints notes on it. @throws RaftyardError usage */
export function givenConnection(app: App, { address, token }: AddressOptions) {
  const given = connectionFrom(
    { address: address === true ? undefined : address, token: tokenReference(token) },
    app.io.env,
  );
  // Before connecting, because they may explain its failure.
  for (const note of given.notes) app.note(note);
  if (given.connection.proxy !== undefined)
    app.note(
      msg`The connection uses the proxy in this computer’s variables. To connect directly, add the host to NO_PROXY.`,
    );
  return given;
}

/** `raftyard import --address URL --out FILE` */
export async function importAddress(app: App, options: AddressOptions): Promise<number> {
  const { out, force } = options;
  const given = givenConnection(app, options);
  const advice = doctorAdvice(app, [
    ...optionWords('--address', given.connection.address),
    ...optionWords('--token', options.token),
  ]);
  const connected = await connectByAddress(await app.cluster(), given.connection, app.prompts, app.signal, {
    withFindings: true,
  }).catch(adviseOn(app, advice, 'consul-api'));
  const { text, sick } = connected;
  const notes = sick ? [...connected.notes, sickCluster(advice)] : connected.notes;
  if (out !== undefined) await writeNew(out, text, force === true);
  if (app.json) {
    const errors: typeof notes = [];
    app.result<'import'>({
      ...(out === undefined ? { document: text } : { file: out }),
      notes: [...given.notes, ...notes],
      errors,
    });
    return EXIT.good;
  }
  for (const note of notes) app.note(note);
  if (out === undefined) app.io.stdout.write(text);
  else app.out.line(msg`Wrote ${out}. To see the cluster: raftyard status ${out}`);
  return EXIT.good;
}
