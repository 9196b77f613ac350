/** Address and ports of a service instance. */
import { endpoint } from '../values/index.js';

/** One of several named ports of a service, since Consul 1.22. */
export interface NamedPort {
  readonly name: string;
  readonly port: number;
}

export interface ServiceEndpoint {
  readonly address: string;
  /** The only port, or the default one of several; 0: none. */
  readonly port: number;
  /** All ports if there are several; absent if there is only one. */
  readonly ports?: readonly NamedPort[];
}

/** Returns `10.0.0.1:8080`, or with several ports `10.0.0.1:8080 (http 8080, grpc 9090)`. */
export function endpointText({ address, port, ports = [] }: ServiceEndpoint): string {
  const one = port === 0 ? address : endpoint(address, port);
  const all = ports.map((entry) => `${entry.name} ${entry.port}`).join(', ');
  return all === '' ? one : `${one} (${all})`;
}
