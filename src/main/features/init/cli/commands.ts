import { parse } from 'node:path';
import { clean } from '../../../../shared/clean.js';
import { RaftyardError } from '../../../../shared/errors.js';
import {
  decodeText,
  type ListedHost,
  type ListProblem,
  parseHostList,
} from '../../../../shared/features/inventory/index.js';
import {
  DEFAULT_SERVERS,
  documentFromHosts,
  rolesOf,
} from '../../../../shared/features/inventory/new-document.js';
import { msg, plural } from '../../../../shared/text/index.js';
import { SECRET_VALUE } from '../../../../shared/topology/fields.js';
import { readTopology } from '../../../../shared/topology/index.js';
import type { App } from '../../../cli/app.js';
import { writeNew } from '../../../cli/documents.js';
import { EXIT } from '../../../cli/exit.js';
import { findingLine } from '../../../cli/print/findings.js';
import { readBytes } from '../../../store/input-file.js';

export interface InitOptions {
  readonly hostsFrom?: string;
  readonly servers?: number;
  readonly name?: string;
  readonly image?: string;
  readonly user?: string;
  readonly identity?: string;
  readonly out?: string;
  readonly force?: boolean;
}

/** A problem of the host list. For hosts on the command line, `source` is `arguments` and `line` the position among them. */
type SourceProblem = ListProblem & { readonly source: string };

const MAX_SHOWN = 20;

async function readHosts(app: App, words: readonly string[], file: string | undefined) {
  const given = parseHostList(words.join('\n'));
  const problems: SourceProblem[] = given.problems.map((problem) => ({ source: 'arguments', ...problem }));
  if (file === undefined) return { hosts: given.hosts, problems };
  const source = file === '-' ? 'stdin' : file;
  const listed = parseHostList(
    decodeText(await readBytes(source, file === '-' ? app.io.raw.stdin() : undefined)),
    given.hosts,
  );
  return {
    hosts: [...given.hosts, ...listed.hosts],
    problems: [...problems, ...listed.problems.map((problem) => ({ source, ...problem }))],
  };
}

function printLimited<T>(app: App, items: readonly T[], lineOf: (item: T) => string): void {
  for (const item of items.slice(0, MAX_SHOWN)) app.err.line(lineOf(item));
  if (items.length > MAX_SHOWN) app.err.line(msg`… and ${items.length - MAX_SHOWN} more`);
}

/** @throws RaftyardError usage if the hosts cannot have that many servers */
function countServers(
  app: App,
  hosts: readonly Pick<ListedHost, 'role'>[],
  wanted: number | undefined,
): number {
  const servers = rolesOf(hosts, wanted).filter((role) => role === 'server').length;
  if (servers === 0) throw new RaftyardError('usage', msg`the list has only clients; add a server`);
  if (wanted === undefined || servers === wanted) return servers;
  if (!hosts.some(({ role }) => role === 'server'))
    throw new RaftyardError(
      'usage',
      msg`--servers is ${wanted}, but only ${servers} of the hosts can be servers`,
    );
  app.note(msg`--servers is ignored, because the list has roles`);
  return servers;
}

/** `raftyard init [HOST…]`: without hosts, the document has servers whose addresses are still to be filled in. */
export async function init(app: App, words: readonly string[], options: InitOptions): Promise<number> {
  const { hostsFrom, out, image, user, identity } = options;
  const { hosts: listed, problems } = await readHosts(app, words, hostsFrom);
  const errors = problems.filter(({ severity }) => severity === 'error');
  if (!app.json)
    printLimited(app, errors.length > 0 ? errors : problems, ({ source, ...problem }) =>
      findingLine(source, { ...problem, code: 'host-list', path: [], column: 1 }, app.errStyle),
    );
  if (errors[0] !== undefined)
    throw new RaftyardError(
      'usage',
      app.json
        ? msg`${errors[0].source}:${String(errors[0].line)}: ${errors[0].message}`
        : msg`the host list has errors`,
      {
        hint: msg`Correct or remove these lines. No document was written.`,
      },
    );
  if (listed.length === 0 && (hostsFrom !== undefined || words.length > 0))
    throw new RaftyardError('usage', msg`the list contains no hosts`);
  const blank = Array.from({ length: options.servers ?? DEFAULT_SERVERS }, (_, i) => ({
    name: `docker${String(i + 1).padStart(2, '0')}`,
    address: '',
  }));
  const hosts = listed.length === 0 ? blank : listed;
  const servers = countServers(app, listed.length === 0 ? blank.map(() => ({})) : listed, options.servers);
  const clients = hosts.length - servers;
  const text = documentFromHosts({
    name:
      options.name ??
      (parse(out ?? '')
        .name.replace(/^[^\p{L}\p{N}]+/u, '')
        .slice(0, 64)
        .trim() ||
        'consul'),
    hosts,
    servers,
    ...(image === undefined ? {} : { image }),
    ssh: { ...(user === undefined ? {} : { user }), ...(identity === undefined ? {} : { identity }) },
  });
  const { topology, findings } = readTopology(text);
  // A key or password in place of a path must not reach a file.
  const secret = findings.find(({ code }) => code === SECRET_VALUE);
  if (secret !== undefined) throw new RaftyardError('usage', secret.message);
  if (out !== undefined) await writeNew(out, text, options.force === true);
  const valid = topology !== undefined;
  if (app.json) {
    app.result<'init'>({
      ...(out === undefined ? { document: text } : { file: out }),
      valid,
      servers,
      clients,
      problems,
      findings,
    });
  } else {
    printLimited(app, findings, (finding) => findingLine(out ?? 'stdout', finding, app.errStyle));
    const size = [
      plural(servers, msg`1 server`, msg`${servers} servers`),
      plural(clients, msg`1 client`, msg`${clients} clients`),
    ];
    if (out === undefined) app.io.stdout.write(app.io.stdout.isTTY ? clean(text) : text);
    else if (valid) app.out.line(msg`Wrote ${out} (${size}). To deploy it: raftyard apply ${out}`);
    else app.out.line(msg`Wrote ${out}. Correct it, and check it with: raftyard validate ${out}`);
  }
  return valid ? EXIT.good : EXIT.invalid;
}
