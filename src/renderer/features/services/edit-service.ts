/** Edits and removes a service of the document. Only changed fields are written, so the others stay, with their comments. Pure. */
import { groupBy } from '../../../shared/group-by.js';
import { expandGroups } from '../../../shared/topology/client-groups.js';
import { edit } from '../../../shared/topology/document.js';
import {
  addCheck,
  addServices,
  type DocumentValue,
  type Draft,
  type DraftService,
  readModel,
  removeCheck,
  setCheckKind,
  setField,
  valueAt,
} from '../../../shared/topology/index.js';
import { list } from '../../../shared/topology/lenient.js';
import { readSource } from '../../../shared/topology/source.js';
import { type Definition, definitionsOf, nodesOf } from '../../lib/service-definitions.js';
import {
  defaultTarget,
  type Outcome,
  placesOf,
  type ServiceForm,
  takenId,
  validated,
  wrongField,
} from './new-service.js';

type Path = DraftService['path'];

const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** The form shows the first check that it can express. */
const shownCheck = ({ checks }: DraftService) => checks.find(({ kind }) => kind === 'http' || kind === 'tcp');

export function formOf(definition: Definition): ServiceForm {
  const { name, service } = definition;
  const shown = shownCheck(service);
  const check = shown === undefined ? 'none' : shown.kind === 'http' ? 'http' : 'tcp';
  return {
    name,
    port: String(service.written['port'] ?? ''),
    nodes: nodesOf(definition),
    tags: service.tags.flatMap((tag) => tag ?? []),
    check,
    target: String(shown?.written[check] ?? ''),
  };
}

/** Returns the target of a check after a change of the port: one on the service's port follows it. */
export const targetOnPort = (before: ServiceForm, port: string): string =>
  before.target.replace(/^((?:\w+:\/\/)?[^/?]*:)(\d+)(?=$|[/?])/, (all, host: string, old: string) =>
    old === before.port && port.trim() !== '' ? `${host}${port.trim()}` : all,
  );

/** Returns the keys of a service that the form does not show, and the kinds of its other checks. */
export function hiddenParts({ service }: Definition) {
  const shown = shownCheck(service);
  return {
    keys: Object.keys(service.written).filter(
      (key) => !['name', 'port', 'tags', 'checks', 'check'].includes(key),
    ),
    checks: service.checks.flatMap((check) => (check === shown ? [] : (check.kind ?? []))),
  };
}

/** Returns the services whose alias checks follow this one on these nodes. They fail once it is gone. */
export function aliasesOf(draft: Draft, { service: { id } }: Definition, nodes: readonly string[]): string[] {
  const follows = ({ service, places }: Definition): boolean =>
    service.checks.some(
      ({ written }) =>
        written['alias_service'] === id &&
        places.some(({ node }) => nodes.includes(String(written['alias_node'] ?? node))),
    );
  return [
    ...new Set(
      definitionsOf(draft)
        .filter(follows)
        .map(({ name }) => name),
    ),
  ];
}

/** Returns where a definition is written. The members of a client group share one entry. */
function entriesOf(text: string, { places }: Definition) {
  const { origin } = expandGroups(readSource(text).value);
  const all = places.map((place) => ({ ...place, entry: origin(place.path) ?? place.path }));
  return [...groupBy(all, ({ entry }) => entry.join()).values()].map((members) => ({
    path: members[0]?.entry ?? [],
    members,
  }));
}

function withCheck(text: string, path: Path, service: DraftService, form: ServiceForm): string {
  const shown = shownCheck(service);
  const index = shown === undefined ? list(service.written['checks']).length : service.checks.indexOf(shown);
  if (form.check === 'none') return shown === undefined ? text : removeCheck(text, path, index);
  const target = form.target.trim() || defaultTarget(form);
  if (shown?.written[form.check] === target) return text;
  const at = [...path, ...(shown?.path.slice(service.path.length) ?? ['checks', index]), form.check];
  if (shown === undefined) return setField(addCheck(text, path, form.check), at, target);
  return setField(shown.kind === form.check ? text : setCheckKind(text, path, index, form.check), at, target);
}

function withFields(text: string, path: Path, definition: Definition, form: ServiceForm): string {
  const before = formOf(definition);
  const values = {
    name: form.name.trim(),
    port: form.port.trim() === '' ? undefined : Number(form.port),
    tags: form.tags.length === 0 ? undefined : [...form.tags],
  };
  return (['name', 'port', 'tags'] as const)
    .filter((key) => !same(form[key], before[key]))
    .reduce(
      (next, key) => setField(next, [...path, key], values[key]),
      withCheck(text, path, definition.service, form),
    );
}

/** Returns the document without the service on these nodes. */
export function withoutService(text: string, definition: Definition, nodes: readonly string[]): string {
  const goes = ({ node }: { readonly node: string }): boolean => nodes.includes(node);
  const entries = entriesOf(text, definition);
  const whole = entries.filter(({ members }) => members.every(goes));
  // Changing only some members of a group dissolves all groups, so that comes last.
  const some = entries.flatMap((entry) => (whole.includes(entry) ? [] : entry.members.filter(goes)));
  return edit(text, (document) => {
    for (const { path } of [...whole.toReversed(), ...some]) {
      const services = path.slice(0, -1);
      document.delete(list(document.get(services)).length === 1 ? services : path);
    }
  });
}

/** Returns the document with the form's changes, or the field to correct. Added nodes get the whole definition. */
export function withEditedService(text: string, definition: Definition, form: ServiceForm): Outcome {
  const { service } = definition;
  const before = nodesOf(definition);
  const id = String(service.written['id'] ?? form.name.trim());
  const places = placesOf(readModel(text).draft, form.nodes);
  const added = places.filter(({ on }) => !before.includes(on));
  const needsPort = form.check !== 'none' && form.target.trim() === '';
  const wrong = wrongField(form, needsPort) ?? takenId(id === service.id ? added : places, id);
  if (wrong !== undefined) return wrong;
  const edited = entriesOf(text, definition).reduce(
    (next, { path }) => withFields(next, path, definition, form),
    text,
  );
  const written = valueAt(edited, service.path) as Record<string, DocumentValue>;
  const rest = withoutService(
    edited,
    definition,
    before.filter((node) => !form.nodes.includes(node)),
  );
  return validated(added.reduce((next, { ref }) => addServices(next, ref, [written]), rest));
}
