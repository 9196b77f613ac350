/** Turns the form of a new service into an edit of the document. Pure. */
import { type Message, msg, nameList } from '../../../shared/text/index.js';
import { addServices, type DocumentValue, readModel } from '../../../shared/topology/index.js';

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

type Added =
  | { readonly text: string }
  | { readonly field: 'name' | 'port' | 'nodes' | 'target'; readonly error: Message };

/** Returns the document with the service on each of its nodes, or the field to correct. @param text a valid document */
export function withService(text: string, form: ServiceForm): Added {
  const [name, port] = [form.name.trim(), Number(form.port)];
  if (name === '') return { field: 'name', error: msg`Enter a name.` };
  if (!/^\d+$/.test(form.port.trim()) || port < 1 || port > 65_535)
    return { field: 'port', error: msg`Enter a port from 1 to 65535.` };
  const places = readModel(text).draft.datacenters.flatMap(({ nodes }, datacenter) =>
    nodes.flatMap(({ name: on = '', services }, node) =>
      form.nodes.includes(on) ? [{ on, services, ref: { datacenter, node } }] : [],
    ),
  );
  if (places.length === 0) return { field: 'nodes', error: msg`Choose at least one node.` };
  const taken = places.filter(({ services }) => services.some(({ id }) => id === name)).map(({ on }) => on);
  if (taken.length > 0) return { field: 'name', error: msg`${name} already exists on ${nameList(taken)}.` };
  const service: Record<string, DocumentValue> = {
    name,
    port,
    ...(form.tags.length === 0 ? {} : { tags: [...form.tags] }),
    ...(form.check === 'none'
      ? {}
      : { checks: [{ [form.check]: form.target.trim() || defaultTarget(form), interval: '10s' }] }),
  };
  const next = places.reduce((document, { ref }) => addServices(document, ref, [service]), text);
  const finding = readModel(next).findings.find(({ severity }) => severity === 'error');
  if (finding === undefined) return { text: next };
  return { field: finding.path.includes('checks') ? 'target' : 'name', error: finding.message };
}
