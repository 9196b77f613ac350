/**
 * Service definition keys that are passed to Consul unchanged, in Consul's spelling. Sources:
 * https://developer.hashicorp.com/consul/docs/reference/service and its page on health checks.
 */
import { z } from 'zod';
import { familyOf, reaches, versionNamed } from '../../values/index.js';
import * as rule from '../service-fields.js';
import { text } from '../text-shape.js';
import { consulConfig } from './values.js';

const flag = z.boolean().exactOptional();
const count = z.int().min(0).max(1_000_000).exactOptional();
const port = z.int().min(1).max(65535);
const line = text(rule.anyText).exactOptional();
const hostPort = text(rule.tcpAddress).exactOptional();

export const checkOptions = z.strictObject({
  grpc: text(rule.grpcTarget, 2048).exactOptional(),
  h2ping: hostPort,
  udp: hostPort,
  alias_service: line,
  alias_node: line,
  id: line,
  name: line,
  notes: rule.freeText({ lines: true }).exactOptional(),
  status: z.enum(['passing', 'warning', 'critical']).exactOptional(),
  method: text(rule.httpMethod, 32).exactOptional(),
  header: z.record(z.string(), z.array(rule.freeText())).exactOptional(),
  body: rule.freeText({ lines: true }).exactOptional(),
  disable_redirects: flag,
  tls_skip_verify: flag,
  tls_server_name: line,
  tcp_use_tls: flag,
  grpc_use_tls: flag,
  h2ping_use_tls: flag,
  shell: line,
  output_max_size: z.int().min(1).exactOptional(),
  success_before_passing: count,
  failures_before_warning: count,
  failures_before_critical: count,
  deregister_critical_service_after: text(rule.duration, 32).exactOptional(),
});

export const serviceOptions = z.strictObject({
  weights: z
    .strictObject({ passing: port.exactOptional(), warning: z.int().min(0).max(65535).exactOptional() })
    .exactOptional(),
  enable_tag_override: flag,
  tagged_addresses: z
    .record(z.string(), z.strictObject({ address: text(rule.serviceAddress), port: port.exactOptional() }))
    .exactOptional(),
  socket_path: line,
  ports: z
    .array(z.strictObject({ name: text(rule.anyText), port, default: flag }))
    .min(1)
    .exactOptional(),
  kind: z
    .enum(['connect-proxy', 'mesh-gateway', 'terminating-gateway', 'ingress-gateway', 'api-gateway'])
    .exactOptional(),
  connect: consulConfig.exactOptional(),
  proxy: consulConfig.exactOptional(),
  locality: z.strictObject({ region: line, zone: line }).exactOptional(),
  namespace: line,
  partition: line,
});

export type CheckOptions = Readonly<z.infer<typeof checkOptions>>;
export type ServiceOptions = Readonly<z.infer<typeof serviceOptions>>;

/** First version of Consul with each key; an earlier agent does not start with it. Source: Consul's change log. */
const SINCE: Readonly<Partial<Record<keyof CheckOptions | keyof ServiceOptions, string>>> = {
  deregister_critical_service_after: '0.7.0',
  tls_skip_verify: '0.7.1',
  method: '0.8.4',
  header: '0.8.4',
  grpc: '1.0.4',
  grpc_use_tls: '1.0.4',
  kind: '1.2.0',
  connect: '1.2.0',
  alias_service: '1.2.2',
  alias_node: '1.2.2',
  weights: '1.2.3',
  proxy: '1.3.0',
  output_max_size: '1.5.2',
  tagged_addresses: '1.6.0',
  body: '1.7.0',
  success_before_passing: '1.7.0',
  failures_before_critical: '1.7.0',
  disable_redirects: '1.9.17',
  h2ping: '1.10.0',
  tls_server_name: '1.10.0',
  socket_path: '1.10.0',
  h2ping_use_tls: '1.11.0',
  failures_before_warning: '1.11.0',
  udp: '1.13.3',
  tcp_use_tls: '1.14.10',
  ports: '1.22.0',
};

/**
 * Returns the first version that supports a key, if the image's tag is older. Later versions without the backport fail `consul validate`.
 */
export function versionNeeded(image: string | undefined, key: string): string | undefined {
  const since = Object.entries(SINCE).find(([name]) => name === key)?.[1];
  if (since === undefined || image === undefined || familyOf(image) === 'plain') return undefined;
  return reaches(versionNamed(image), since) === false ? since.replace(/\.0$/, '') : undefined;
}
