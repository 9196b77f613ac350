/** Converts the services in an agent's files into a node's `services`. */
import { msg, type Text } from '../../../shared/text/index.js';
import { readServiceFile } from '../../../shared/topology/agent-config/paste.js';
import { type ConsulConfig, checksIn } from '../../../shared/topology/agent-config/values.js';
import { readTopology } from '../../../shared/topology/index.js';
import { list } from '../../../shared/topology/lenient.js';
import { show } from '../../../shared/topology/text.js';
import type { Finding, Service } from '../../../shared/topology/types.js';

export interface ImportedServices {
  readonly services: readonly Service[];
  /** What was left out, and why. */
  readonly omissions: readonly Text[];
}

/** Reads a definition by the rules of a document. Returns the service, or the first error. */
function asInDocument(definition: ConsulConfig, image: string): Service | Finding | undefined {
  const { topology, findings } = readTopology(
    JSON.stringify({
      // In this format, a key that a definition lacks has Consul's default, as it has on the agent.
      raftyard: 1,
      id: globalThis.crypto.randomUUID(),
      name: 'imported',
      image,
      datacenters: [{ name: 'dc1', nodes: [{ name: 'node', host: 'host', services: [definition] }] }],
      hosts: [{ name: 'host', address: '127.0.0.1' }],
    }),
  );
  return (
    topology?.datacenters[0]?.nodes[0]?.services?.[0] ?? findings.find(({ severity }) => severity === 'error')
  );
}

const isService = (read: Service | Finding | undefined): read is Service =>
  read !== undefined && 'checks' in read;

/** A command may contain a secret, and would run in another environment after an adoption. */
const reasonOf = (error: Finding | undefined): Text =>
  error?.code === 'script-checks'
    ? msg`it runs a command`
    : msg`${String(error?.path.at(-1))}: ${error?.message ?? ''}`;

function importService(written: unknown, image: string): ImportedServices {
  const {
    services: [definition],
    notes,
    error = '',
  } = readServiceFile(JSON.stringify([written]));
  if (definition === undefined) return { services: [], omissions: [msg`a service is omitted (${error})`] };
  const { check: _check, checks: _checks, ...rest } = definition;
  const name = show(String(rest['id'] ?? rest['name']));
  const omissions: Text[] = notes.map((note) => msg`service ${name}: ${note}`);
  const all = checksIn(definition);
  const checks = all.filter((check, index) => {
    const read = asInDocument({ name: 'service', check }, image);
    if (!isService(read))
      omissions.push(msg`check ${index + 1} of service ${name} is omitted (${reasonOf(read)})`);
    return isService(read);
  });
  // Consul derives a check's ID from its position, which an omission would change.
  const numbered =
    checks.length === all.length
      ? checks
      : checks.map((check) => ({
          id: `service:${rest['id'] ?? rest['name']}:${all.indexOf(check) + 1}`,
          ...check,
        }));
  const read = asInDocument({ ...rest, checks: numbered }, image);
  return isService(read)
    ? { services: [read], omissions }
    : { services: [], omissions: [msg`service ${name} is omitted (${reasonOf(read)})`] };
}

/** Returns the services of a merged configuration, without secrets or commands. */
export function importServices({ services }: ConsulConfig, image: string): ImportedServices {
  const all = list(services).map((written) => importService(written, image));
  return {
    // In Consul, a later definition replaces an earlier one with its ID.
    services: [
      ...new Map(all.flatMap((one) => one.services).map((service) => [service.id, service])).values(),
    ],
    omissions: all.flatMap(({ omissions }) => omissions),
  };
}
