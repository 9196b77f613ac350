/** Form values of an application, and their validation against the document. Pure. */
import { grantsOf } from '../../../shared/features/applications/acl.js';
import type { Application } from '../../../shared/features/applications/document.js';
import { addApplication, updateApplication } from '../../../shared/features/applications/document-edits.js';
import { PRESETS, type Preset, presetApplication } from '../../../shared/features/applications/presets.js';
import { type Finding, readTopology, setField } from '../../../shared/topology/index.js';

/** Lists are text with one entry per line, as typed. */
export interface ApplicationForm {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly services: string;
  readonly read: string;
  readonly write: string;
  readonly locks: boolean;
  readonly readAgent: boolean;
  readonly group: string;
}

export type FormField = keyof ApplicationForm;

/** Returns the form's values for an application. */
export const formOf = ({ services, keys, group = '', ...rest }: Application): ApplicationForm => ({
  ...rest,
  services: services.join('\n'),
  read: keys.read.join('\n'),
  write: keys.write.join('\n'),
  group,
});

const entries = (lines: string): string[] =>
  lines
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

/** Returns the application that a form describes. It may be invalid. */
export function applicationOf({ name, services, read, write, group, ...rest }: ApplicationForm): Application {
  return {
    ...rest,
    name: name.trim(),
    services: entries(services),
    keys: { read: entries(read), write: entries(write) },
    ...(group.trim() === '' ? {} : { group: group.trim() }),
  };
}

/** Returns the preset with exactly the grants of an application; `generic` if there is none. */
export function presetOf(application: Application): Preset {
  const grants = (of: Application): string => JSON.stringify(grantsOf(of));
  const own = grants(application);
  return PRESETS.find((preset) => grants(presetApplication(preset, application.name)) === own) ?? 'generic';
}

export interface Placement {
  /** Position in the document's list. */
  readonly index: number;
  /** The application is appended, and replaces none. */
  readonly added: boolean;
  /** Also sets `api: containers`. */
  readonly serveContainers: boolean;
}

export interface Proposal {
  /** The document with the application. */
  readonly text: string;
  readonly valid: boolean;
  /** Findings by the field that they are about; `other`: about no field of the form. */
  readonly findings: ReadonlyMap<FormField | 'other', readonly Finding[]>;
}

const FIELDS: readonly FormField[] = ['name', 'hosts', 'services', 'read', 'write', 'group'];

/** Returns the document with an application, and the findings that this causes. @param text a valid document */
export function propose(text: string, application: Application, placement: Placement): Proposal {
  const { index, added, serveContainers } = placement;
  const edited = added ? addApplication(text, application) : updateApplication(text, index, application);
  const next = serveContainers ? setField(edited, ['api'], 'containers') : edited;
  const { topology, findings: all } = readTopology(next);
  const findings = new Map<FormField | 'other', Finding[]>();
  for (const finding of all) {
    const [top, at, key, part] = finding.path;
    const own = top === 'applications' && at === index;
    if (!own && finding.severity !== 'error') continue;
    const field = FIELDS.find((name) => own && name === (key === 'keys' ? part : key)) ?? 'other';
    findings.set(field, [...(findings.get(field) ?? []), finding]);
  }
  return { text: next, valid: topology !== undefined, findings };
}
