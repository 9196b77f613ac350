/** The files that an agent read before its adoption, and no longer reads. */

import { z } from 'zod';
import { cleanField } from '../../clean.js';
import { digestOf } from '../../digest.js';
import { asNode, type Message, msg, nameList } from '../../text/index.js';
import { parseConsulFile } from '../../topology/agent-config/hcl.js';
import { mergedFiles } from '../../topology/agent-config/import.js';
import { effectiveConfig } from '../../topology/agent-config/keys.js';
import { readServiceFile } from '../../topology/agent-config/paste.js';
import { type ConsulConfig, isMapping } from '../../topology/agent-config/values.js';
import { fields, list } from '../../topology/lenient.js';
import { service, servicesFrom } from '../../topology/services-shape.js';
import { show } from '../../topology/text.js';
import type { Node, Topology } from '../../topology/types.js';
import { withoutDefaultNames } from './check-names.js';

const paths = z.array(z.string().startsWith('/'));

export const oldFilesShape = z.object({
  /** Configuration files and directories on the host. */
  config: paths,
  /** Certificate files of which the new agent has a copy. */
  certificates: paths,
  /** For each file, short digests of its services and settings at the adoption. */
  digests: z.record(z.string(), z.record(z.string(), z.string())),
});

export type OldFiles = Readonly<z.infer<typeof oldFilesShape>>;

/** Digests by the name of a service, a check or a setting. */
export type Entries = Readonly<Record<string, string>>;

const CERTIFICATE = 'certificate';

const short = (value: unknown): string => digestOf(value).slice(0, 12);

const leaves = (value: unknown, key: string): (readonly [string, unknown])[] =>
  isMapping(value)
    ? Object.entries(value).flatMap(([name, inner]) => leaves(inner, key === '' ? name : `${key}.${name}`))
    : [[key, value]];

function entriesOf(
  { checks, services: _services, ...settings }: ConsulConfig,
  services: readonly unknown[],
): Entries {
  const named = (kind: string, all: readonly unknown[]) =>
    all.map((one) => [`${kind} ${String(fields(one)['id'] ?? fields(one)['name'])}`, one] as const);
  const all = [...named('service', services), ...named('check', list(checks)), ...leaves(settings, '')];
  return Object.fromEntries(all.map(([name, value]) => [name, short(value)]));
}

/** Returns a definition as a document would have it, so that the two can be compared. */
function normalService(written: unknown): unknown {
  const [definition = written] = readServiceFile(JSON.stringify([written])).services;
  const { data } = service.safeParse(definition);
  return data === undefined ? definition : servicesFrom([data]).services?.[0];
}

export function entriesInFile(text: string): Entries {
  if (text.trim() === '') return {};
  if (text.startsWith('-----BEGIN')) return { [CERTIFICATE]: short(text.replace(/\s/g, '')) };
  const parsed = parseConsulFile(text);
  if (!isMapping(parsed)) return { content: short(text) };
  const config = mergedFiles([parsed]);
  return entriesOf(config, list(config['services']).map(normalService));
}

/** Returns a node's entries twice: as they are written, and without the check names that an adoption adds, which the old files lack. */
export function entriesInDocument(topology: Topology, node: Node): Entries[] {
  const [config, services] = [mergedFiles([effectiveConfig(topology, node)]), node.services ?? []];
  return [entriesOf(config, services), entriesOf(config, services.map(withoutDefaultNames))];
}

export interface IgnoredChange {
  readonly message: Message;
  readonly hint: Message;
}

interface Compared {
  readonly node: string;
  /** The old files, by path. */
  readonly before: OldFiles['digests'];
  readonly now: OldFiles['digests'];
  /** The document, and the files that the agent reads instead. */
  readonly carried: readonly Entries[];
  /** The agent's configuration directory. */
  readonly replacement: string;
  /** The directory of the adoption's record, and the files in it that dismiss a change. */
  readonly home: string;
  readonly seen: readonly string[];
}

/** Returns the changes to old files that the user has neither carried over nor dismissed. */
export function ignoredChanges({
  node,
  before,
  now,
  carried,
  replacement,
  home,
  seen,
}: Compared): IgnoredChange[] {
  const known = [...Object.values(before), ...carried];
  const has = (all: readonly Entries[], name: string): boolean => all.some((one) => Object.hasOwn(one, name));
  return Object.keys({ ...before, ...now })
    .sort()
    .flatMap((path) => {
      const entries = now[path] ?? {};
      const changed = Object.keys(entries).filter(
        (name) => !known.some((one) => one[name] === entries[name]),
      );
      const removed = Object.keys(before[path] ?? {}).filter(
        (name) => name !== CERTIFICATE && !has(Object.values(now), name) && has(carried, name),
      );
      const marker = `${home}/seen-${short([path, entries])}`;
      if (changed.length + removed.length === 0 || seen.includes(marker)) return [];
      const [file, names] = [
        cleanField(path, 200),
        nameList([...changed, ...removed].map((name) => show(name))),
      ];
      const advice = changed.includes(CERTIFICATE)
        ? msg`Import the certificate and apply, or let the agent read this file with runtime.tls.`
        : removed.length > 0 || path in before
          ? msg`Make the same change in the document, and apply.`
          : msg`Make the same change in the document and apply, or move the file to ${replacement}, readable by all users, and run consul reload.`;
      return {
        message:
          path in now
            ? msg`${file} has changed, but ${asNode(node)} has not read it since its adoption: ${names}`
            : msg`${file} was deleted, but ${asNode(node)} still has ${names}`,
        hint: msg`${advice} To ignore this change, run on the host: ${`sudo touch ${marker}`}`,
      };
    });
}
