/** Validation of `applications` across fields: duplicates, hosts, and grants that are useless or very wide. */
import { msg } from '../../../text/message.js';
import { parseRules } from '../../../topology/acl-rules.js';
import { ALL_KEYS } from '../../../topology/applications.js';
import type { Draft } from '../../../topology/draft.js';
import { type Fields, fields, list, text } from '../../../topology/lenient.js';
import type { Path, Report } from '../../../topology/report.js';
import { didYouMean, show } from '../../../topology/text.js';
import type { DocumentPart } from '../../contract/document.js';

interface Hosts {
  readonly listed: ReadonlySet<string>;
  readonly withNode: ReadonlySet<string | undefined>;
}

/** Limits the cost of suggestions, which compare a name with every host. */
const MAX_COMPARED = 500;

function checkHosts(written: Fields, at: Path, { listed, withNode }: Hosts, report: Report): void {
  const seen = new Set<string>();
  for (const [index, name] of list(written['hosts']).map(text).entries()) {
    if (name === undefined) continue;
    const path = [...at, 'hosts', index];
    if (seen.has(name)) report.add('duplicate-host', path, msg`"${show(name)}" is listed twice`);
    else if (!listed.has(name))
      report.add('unknown-host', path, () =>
        didYouMean(
          msg`the host "${show(name)}" is not listed under hosts`,
          name,
          listed.size > MAX_COMPARED ? [] : listed,
        ),
      );
    else if (!withNode.has(name))
      report.add(
        'host-without-agent',
        path,
        msg`no node runs on "${show(name)}", so the application has no agent there: add a client, or list another host`,
      );
    seen.add(name);
  }
  if (written['group'] !== undefined && seen.size === 0)
    report.warn(
      'unused-group',
      [...at, 'group'],
      msg`group has no effect without hosts: no env file is written`,
    );
}

function checkGrants(written: Fields, at: Path, report: Report): void {
  const writable = list(fields(written['keys'])['write']);
  const byRule = parseRules(text(written['rules'])).rules.filter(
    ({ resource, policy }) => /^key(_prefix)?$/.test(resource) && policy === 'write',
  );
  const all = writable.indexOf(ALL_KEYS);
  if (all >= 0 || byRule.some(({ name }) => name === ''))
    report.warn(
      'writes-all-keys',
      all >= 0 ? [...at, 'keys', 'write', all] : [...at, 'rules'],
      msg`this application can change and delete the keys of all others`,
    );
  if (written['locks'] === true && writable.length + byRule.length === 0)
    report.warn(
      'locks-without-keys',
      [...at, 'locks'],
      msg`locks are stored as keys: add their prefix to keys.write`,
    );
}

/** Checks the applications of a document; wrong types and single values are reported by the schema. */
export function checkApplications(value: unknown, draft: Draft, report: Report): void {
  const applications = list(fields(value)['applications']).map(fields);
  if (applications.length === 0) return;
  const hosts = {
    listed: new Set(draft.hosts.flatMap(({ name }) => name ?? [])),
    withNode: new Set(draft.datacenters.flatMap(({ nodes }) => nodes.map(({ host }) => host))),
  };
  const names = new Set<string | undefined>();
  for (const [index, written] of applications.entries()) {
    const at = ['applications', index];
    const name = text(written['name']);
    if (name !== undefined && names.has(name))
      report.add(
        'duplicate-application',
        [...at, 'name'],
        msg`another application is already named "${show(name)}"`,
      );
    names.add(name);
    checkHosts(written, at, hosts, report);
    checkGrants(written, at, report);
  }
}

export const applicationsDocument: DocumentPart = {
  check: checkApplications,
  hostLists: (valueOfKey) =>
    list(valueOfKey('applications')).map((_, index) => ['applications', index, 'hosts']),
};
