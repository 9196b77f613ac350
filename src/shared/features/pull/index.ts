/** Merges the document that was applied to a cluster into the user's own, or recovers it. Pure. */

import { structuredPatch } from 'diff';
import { clean } from '../../clean.js';
import { RaftyardError } from '../../errors.js';
import { type Message, msg } from '../../text/index.js';
import { withoutDefaults } from '../../topology/defaults.js';
import { type Fields, fields, list } from '../../topology/lenient.js';
import { readTopology } from '../../topology/read.js';
import { rewrite } from '../../topology/rewrite.js';
import { writeHost } from '../../topology/serialise.js';
import { readSource } from '../../topology/source.js';
import type { SshSettings, Topology } from '../../topology/types.js';
import { defined } from '../../values/defined.js';
import { needingConsent, type SensitiveValue } from './consent.js';
import { mergedHosts } from './logins.js';
import { type Choose, type Difference, differences, mergeValues } from './three-way.js';
import { clusterValues, PRIMARY, spellingFor } from './values.js';
import { type Parsed, writtenValues } from './written.js';

export type { SensitiveValue } from './consent.js';
export type { Difference, Side } from './three-way.js';

function parse(text: string, refuse: (problem: Message) => RaftyardError): Parsed {
  const { topology, findings } = readTopology(text);
  if (topology !== undefined) return { topology, written: fields(readSource(text).value) };
  throw refuse(findings.find(({ severity }) => severity === 'error')?.message ?? msg`it cannot be read`);
}

/** Parses a document from a host, whose comments could contain control characters. @throws RaftyardError conflict */
function parseApplied(document: string, id: string): Parsed & { readonly text: string } {
  const text = clean(document);
  const parsed = parse(
    text,
    (problem) =>
      new RaftyardError('conflict', msg`the document on the host is not valid: ${problem}`, {
        hint: msg`If a newer version of Raftyard applied it, update Raftyard.`,
      }),
  );
  if (parsed.topology.id !== id)
    throw new RaftyardError(
      'conflict',
      msg`the document on the host has the ID ${parsed.topology.id} instead of ${id}`,
    );
  return { ...parsed, text };
}

export interface Merge {
  /** The merged document; the unchanged one while a conflict is open. */
  readonly text: string;
  /** All conflicts, also those for which a side was chosen. */
  readonly conflicts: readonly Difference[];
  /** The conflicts without a choice. */
  readonly open: readonly Difference[];
  /** What the merged document takes from the host that needs consent. */
  readonly sensitive: readonly SensitiveValue[];
  /** Where the merged document still differs from the applied one: what the next apply changes. */
  readonly kept: readonly Difference[];
}

export interface MergeInput {
  /** The applied document that this computer saw last, if any. */
  readonly base: string | undefined;
  readonly ours: string;
  readonly theirs: string;
}

/**
 * Merges the applied document into ours. Our format, comments, layout, edits and SSH settings stay.
 * @throws RaftyardError invalid-topology if ours is invalid; conflict if theirs is invalid or another cluster's, or the result is invalid
 */
export function mergeDocuments(input: MergeInput, choose: Choose = () => undefined): Merge {
  const parseOurs = (text: string) =>
    parse(text, (problem) => new RaftyardError('invalid-topology', problem));
  const ours = parseOurs(input.ours);
  const theirs = parseApplied(input.theirs, ours.topology.id);
  const base = input.base === undefined ? undefined : readTopology(input.base).topology;
  const spelling = spellingFor(ours.topology, theirs.topology, base);
  const valuesOf = (topology: Topology): Fields => clusterValues(topology, spelling);
  const [mine, other] = [valuesOf(ours.topology), valuesOf(theirs.topology)];
  // Format 2 cannot turn `hostVariables` off, so that difference is kept.
  const offered =
    ours.topology.version === 2 ? defined({ ...other, hostVariables: mine['hostVariables'] }) : other;
  const { merged, conflicts } = mergeValues(base && valuesOf(base), mine, offered, choose);
  const open = conflicts.filter(({ key }) => choose(key) === undefined);
  if (open.length > 0) return { text: input.ours, conflicts, open, sensitive: [], kept: [] };
  const { hosts, taken } = mergedHosts(
    merged,
    fields(ours.written['ssh'])['jump'],
    ours.topology,
    theirs.topology,
  );
  // Which of our keys must be written depends on the defaults of the result.
  const start =
    merged['defaults'] === mine['defaults']
      ? ours
      : parseOurs(rewrite(input.ours, defined({ ...ours.written, defaults: merged['defaults'] })));
  const text = rewrite(input.ours, writtenValues(start, theirs, merged, hosts, spelling));
  const { topology } = parse(
    text,
    (problem) =>
      new RaftyardError('conflict', msg`your edits and the applied changes do not fit together: ${problem}`, {
        hint: msg`Change or undo that edit in your document, then pull again.`,
      }),
  );
  const result = valuesOf(topology);
  // Hosts may have been kept, and the primary datacenter removed.
  const comparable = (values: Fields): Fields => ({
    ...(spelling.byMeaning ? values : withoutDefaults(values)),
    hosts: [],
    [PRIMARY]: '',
  });
  const [lost] = differences(comparable(result), comparable(merged));
  if (lost !== undefined)
    throw new RaftyardError('conflict', msg`${lost.key} cannot be merged automatically`, {
      hint: msg`Set it to ${lost.theirs ?? msg`(not set)`} in your document, then pull again.`,
    });
  return {
    text,
    conflicts,
    open,
    sensitive: needingConsent(mine, result, taken),
    kept: differences(result, other),
  };
}

/** Turns `expect` into a comment: a host must not choose the addresses that this computer requests. */
function withoutExpect(applied: ReturnType<typeof parseApplied>, id: string): typeof applied {
  const { expect, ...others } = applied.written;
  if (expect === undefined) return applied;
  const comment = [
    'The applied document had these entries. Check them before you remove the comment signs.',
    'expect:',
    ...list(expect).map((entry) => `  - ${JSON.stringify(entry)}`),
  ];
  const text = `${rewrite(applied.text, others).trimEnd()}\n${comment.map((line) => `# ${line}\n`).join('')}`;
  return parseApplied(text, id);
}

export interface Recovered {
  readonly text: string;
  readonly name: string;
  readonly sensitive: readonly SensitiveValue[];
}

/**
 * Returns the applied document for someone who has none.
 * @param login how the user logged in to the host; its private key replaces those that the document names
 * @throws RaftyardError conflict if the document is invalid or another cluster's
 */
export function recoverDocument(document: string, id: string, login: SshSettings): Recovered {
  const applied = withoutExpect(parseApplied(document, id), id);
  const { written, topology } = applied;
  const { identity } = login;
  const withKey = (owner: unknown): Fields => {
    const ssh = fields(fields(owner)['ssh']);
    return 'identity' in ssh ? { ...fields(owner), ssh: { ...ssh, identity } } : fields(owner);
  };
  const withGroups = (datacenter: Fields): Fields =>
    'clients' in datacenter
      ? { ...datacenter, clients: list(datacenter['clients']).map(withKey) }
      : datacenter;
  const text =
    identity === undefined
      ? applied.text
      : rewrite(applied.text, {
          ...written,
          ssh: topology.hosts.every(({ ssh }) => ssh.identity !== undefined)
            ? withKey(written)['ssh']
            : { ...fields(written['ssh']), identity },
          datacenters: list(written['datacenters']).map(fields).map(withGroups),
          hosts: list(written['hosts']).map(withKey),
        });
  const typed: Fields = { ...login };
  const result = parseApplied(text, id).topology;
  const taken = result.hosts.map((host): [string, Fields] => {
    const { address, advertise, ssh } = writeHost(host);
    const foreign = Object.entries(fields(ssh)).filter(([key, value]) => value !== typed[key]);
    return [host.name, defined({ address: advertise && address, ...Object.fromEntries(foreign) })];
  });
  return {
    text,
    name: result.name,
    sensitive: needingConsent({}, clusterValues(result, spellingFor(result)), new Map(taken)),
  };
}

/** Returns the changes between two texts as the lines of a unified diff, without control characters. */
export function diffLines(before: string, after: string): string[] {
  const lines = (text: string): string => clean(text.replace(/\r\n?/g, '\n'));
  return structuredPatch('', '', lines(before), lines(after), '', '', { context: 2 }).hunks.flatMap(
    (hunk) => [
      `@@ -${hunk.oldStart},${hunk.oldLines} +${hunk.newStart},${hunk.newLines} @@`,
      ...hunk.lines.filter((line) => !line.startsWith('\\')),
    ],
  );
}
