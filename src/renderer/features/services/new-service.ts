/** Turns the form of a new service into an edit of the document. Pure. */
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { addServices, type DocumentValue, type Draft, readModel } from '../../../shared/topology/index.js';

export interface ServiceForm {
  readonly name: string;
  readonly port: string;
  readonly nodes: readonly string[];
  readonly tags: readonly string[];
  readonly check: 'tcp' | 'http' | 'none';
  /** Empty: the default of the check. */
  readonly target: string;
}

/** Returns what the check connects to unless the form names another target. */
export function defaultTarget({ check, port }: ServiceForm): string {
  const address = `127.0.0.1:${port.trim() || '80'}`;
  return check === 'http' ? `http://${address}/` : address;
}

export type Outcome =
  | { readonly text: string }
  | { readonly field: 'name' | 'port' | 'nodes' | 'target'; readonly error: Message };

/** Returns the first field that is not filled in correctly. */
export function wrongField({ name, port, nodes }: ServiceForm, needsPort = true): Outcome | undefined {
  if (name.trim() === '') return { field: 'name', error: msg`Enter a name.` };
  const isPort = /^\d+$/.test(port.trim()) && Number(port) >= 1 && Number(port) <= 65_535;
  if (!isPort && (needsPort || port.trim() !== ''))
    return { field: 'port', error: msg`Enter a port from 1 to 65535.` };
  return nodes.length === 0 ? { field: 'nodes', error: msg`Choose at least one node.` } : undefined;
}

/** Returns the nodes of these names, with their services and positions. */
export const placesOf = ({ datacenters }: Draft, names: readonly string[]) =>
  datacenters.flatMap(({ nodes }, datacenter) =>
    nodes.flatMap(({ name: on = '', services }, node) =>
      names.includes(on) ? [{ on, services, ref: { datacenter, node } }] : [],
    ),
  );

/** Refuses an ID that a service on one of these nodes has. */
export function takenId(places: ReturnType<typeof placesOf>, id: string): Outcome | undefined {
  const taken = places.filter(({ services }) => services.some((one) => one.id === id)).map(({ on }) => on);
  return taken.length > 0
    ? { field: 'name', error: msg`${id} already exists on ${nameList(taken)}.` }
    : undefined;
}

/** Returns an edited document, or its first error. */
export function validated(text: string): Outcome {
  const finding = readModel(text).findings.find(({ severity }) => severity === 'error');
  if (finding === undefined) return { text };
  const inCheck = finding.path.includes('checks') || finding.path.includes('check');
  return { field: inCheck ? 'target' : 'name', error: finding.message };
}

/** Returns the document with the service on each of its nodes, or the field to correct. @param text a valid document */
export function withService(text: string, form: ServiceForm): Outcome {
  const [name, port] = [form.name.trim(), Number(form.port)];
  const places = placesOf(readModel(text).draft, form.nodes);
  const wrong = wrongField({ ...form, nodes: places.map(({ on }) => on) }) ?? takenId(places, name);
  if (wrong !== undefined) return wrong;
  const service: Record<string, DocumentValue> = {
    name,
    port,
    ...(form.tags.length === 0 ? {} : { tags: [...form.tags] }),
    ...(form.check === 'none'
      ? {}
      : { checks: [{ [form.check]: form.target.trim() || defaultTarget(form), interval: '10s' }] }),
  };
  return validated(places.reduce((document, { ref }) => addServices(document, ref, [service]), text));
}
