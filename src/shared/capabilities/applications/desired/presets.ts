/** The grants that common applications need, and how to start each with its env file. Snippets contain no token. */
import { API_PORT } from '../../../consul/index.js';
import type { Application } from '../../../topology/applications.js';
import type { Topology } from '../../../topology/types.js';
import { endpoint } from '../../../values/index.js';
import { servesContainers } from '../../port-guard/desired/api-endpoint.js';
import { envPath } from './env.js';

export const PRESETS = ['spring', 'traefik', 'prometheus', 'patroni', 'vault', 'nomad', 'generic'] as const;
export type Preset = (typeof PRESETS)[number];

/** Source: `ConsulAutoRegistration.normalizeForDns`. It rejects a leading digit, so the snippet sets another name then. */
const springService = (name: string): string => name.replace(/[^a-z0-9]+/gi, '-').replace(/^\d/, 'app-$&');

/** Source: `service_name_from_scope_name` in patroni/dcs/consul.py. */
const patroniService = (scope: string): string => scope.replace(/[._ ]/g, '-');

/** Returns the services that Spring or Patroni would register under another name. They are recognized by the keys that they use. */
export const renamedServices = ({ services, keys, locks }: Application) =>
  services
    .flatMap((written) => {
      if (locks && keys.write.includes(`service/${written}/`))
        return [{ program: 'Patroni', written, service: patroniService(written) }];
      return keys.read.includes('config/application/') && keys.read.includes(`config/${written}/`)
        ? [{ program: 'Spring Cloud', written, service: springService(written) }]
        : [];
    })
    .filter(({ service }) => !services.includes(service));

const dnsLabel = (name: string): string => name.replaceAll('_', '-');

const GRANTS: Readonly<Record<Preset, (name: string) => Partial<Application>>> = {
  // Spring reads config/NAME/ and config/NAME,PROFILE/. The prefix config/NAME would also match other applications.
  spring: (name) => ({
    services: [springService(name)],
    keys: {
      read: ['config/application/', 'config/application,', `config/${name}/`, `config/${name},`],
      write: [],
    },
  }),
  traefik: () => ({}),
  // Prometheus queries the agent for its datacenter.
  prometheus: () => ({ readAgent: true }),
  // The name is Patroni's scope, in its default namespace.
  patroni: (name) => ({
    services: [patroniService(name)],
    keys: { read: [], write: [`service/${name}/`] },
    locks: true,
  }),
  // Vault rejects a service name that is not valid in DNS.
  vault: (name) => ({
    services: [dnsLabel(name)],
    keys: { read: [], write: [`${name}/`] },
    locks: true,
    readAgent: true,
  }),
  nomad: (name) => ({ services: [dnsLabel(name), `${dnsLabel(name)}-client`], readAgent: true }),
  generic: (name) => ({ services: [name], keys: { read: [], write: [`${name}/`] } }),
};

/** Returns an application with the grants of a preset, on no host. */
export const presetApplication = (preset: Preset, name: string): Application => ({
  name,
  hosts: [],
  services: [],
  keys: { read: [], write: [] },
  locks: false,
  readAgent: false,
  ...GRANTS[preset](name),
});

/** Text to copy into a file, or into a shell. */
export interface Snippet {
  /** Name of the file, or `docker run`. */
  readonly title: string;
  readonly text: string;
}

type Cluster = Pick<Topology, 'api' | 'secure' | 'workdir' | 'hostVariables'>;

interface Setting {
  readonly name: string;
  readonly file: string;
  /** Containers on bridge networks reach the agent; otherwise they need the host's network. */
  readonly bridged: boolean;
  /** The env file has `HOST_ADDRESS` and `HOST_NAME`; otherwise the user fills them in. */
  readonly hostVariables: boolean;
}

const snippet = (title: string, ...lines: readonly string[]): Snippet => ({
  title,
  text: `${lines.join('\n')}\n`,
});

/** JSON strings are valid in YAML, where a name such as `123` or `no` would be no string. */
const quoted = (value: string): string => JSON.stringify(value);

const compose = ({ name, file, bridged }: Setting, image: string, ...lines: readonly string[]): Snippet =>
  snippet(
    'compose.yaml',
    'services:',
    `  ${quoted(name)}:`,
    ...[
      `image: ${image}`,
      'restart: unless-stopped',
      // Unlike the default driver, this one limits the log.
      'logging:',
      '  driver: local',
      `env_file: ${quoted(file)}`,
      ...(bridged ? [] : ['network_mode: host']),
      ...lines,
    ].map((line) => `    ${line}`),
  );

const published = (
  { bridged }: Setting,
  ...ports: readonly (number | `${number}/udp`)[]
): readonly string[] =>
  bridged
    ? [`ports: [${ports.map((port) => `"${Number.parseInt(String(port), 10)}:${port}"`).join(', ')}]`]
    : [];

/** Compose does not substitute the variables of an env file, so a shell in the container has to. */
const shellEntrypoint = (command: string): readonly string[] => [
  'entrypoint:',
  '  - sh',
  '  - -c',
  `  - ${command}`,
];

const SNIPPETS: Readonly<Record<Preset, (setting: Setting) => readonly Snippet[]>> = {
  spring: (setting) => [
    compose(setting, 'YOUR_IMAGE', ...published(setting, 8080)),
    snippet(
      'application.properties',
      `spring.application.name=${setting.name}`,
      ...(/^\d/.test(setting.name) ? ['service-name', 'instance-id'] : []).map(
        (key) => `spring.cloud.consul.discovery.${key}=${springService(setting.name)}`,
      ),
      'spring.config.import=consul:',
      '# Other hosts cannot reach the address of a container: register the address of its host.',
      `spring.cloud.consul.discovery.hostname=${setting.hostVariables ? `\${HOST_ADDRESS}` : 'HOST_ADDRESS'}`,
    ),
  ],
  traefik: (setting) => [
    compose(
      setting,
      'traefik:v3',
      ...published(setting, 80),
      'command:',
      '  - --entrypoints.web.address=:80',
      '  - --providers.consulcatalog.exposedByDefault=false',
      '  - --providers.consulcatalog.refreshInterval=2s',
      '  - --providers.consulcatalog.stale=true',
      '  - --serversTransport.forwardingTimeouts.dialTimeout=1s',
    ),
  ],
  // Prometheus takes the token from the environment, but the address only from its configuration.
  prometheus: (setting) => [
    compose(
      setting,
      'prom/prometheus',
      ...published(setting, 9090),
      ...(setting.bridged ? ['extra_hosts: ["host.docker.internal:host-gateway"]'] : []),
      'volumes: ["./prometheus.yml:/etc/prometheus/prometheus.yml:ro,z"]',
    ),
    snippet(
      'prometheus.yml',
      'scrape_configs:',
      '  - job_name: consul-services',
      '    consul_sd_configs:',
      `      - server: ${endpoint(setting.bridged ? 'host.docker.internal' : '127.0.0.1', API_PORT)}`,
      '        tags: [metrics]',
      '    relabel_configs:',
      '      - source_labels: [__meta_consul_service]',
      '        target_label: job',
    ),
  ],
  // Patroni has variables of its own.
  patroni: (setting) => [
    compose(
      setting,
      'YOUR_IMAGE',
      'command:',
      '  - sh',
      '  - -c',
      '  - PATRONI_CONSUL_HOST=$$CONSUL_HTTP_ADDR PATRONI_CONSUL_TOKEN=$$CONSUL_HTTP_TOKEN exec patroni /etc/patroni.yml',
    ),
    snippet('patroni.yml', `scope: ${quoted(setting.name)}`, 'consul:', '  register_service: true'),
  ],
  vault: (setting) => [
    compose(
      setting,
      'hashicorp/vault',
      ...published(setting, 8200, 8201),
      ...(setting.hostVariables
        ? shellEntrypoint(
            'VAULT_API_ADDR=http://$$HOST_ADDRESS:8200 exec vault server -config=/etc/vault.hcl',
          )
        : ['entrypoint: [vault, server, -config=/etc/vault.hcl]']),
      'volumes: ["./vault.hcl:/etc/vault.hcl:ro,z"]',
    ),
    snippet(
      'vault.hcl',
      'storage "consul" {',
      `  path = "${setting.name}/"`,
      `  service = "${dnsLabel(setting.name)}"`,
      '}',
      'listener "tcp" {',
      '  address = "0.0.0.0:8200"',
      '  tls_disable = true # Use TLS for real secrets.',
      '}',
      ...(setting.hostVariables ? [] : ['api_addr = "http://HOST_ADDRESS:8200"']),
      'disable_mlock = true',
    ),
  ],
  nomad: (setting) => [
    compose(
      setting,
      'hashicorp/nomad:1.11',
      ...published(setting, 4646, 4647, 4648, '4648/udp'),
      ...(setting.hostVariables
        ? shellEntrypoint(
            'sed "s/HOST_ADDRESS/$$HOST_ADDRESS/g" /etc/nomad.hcl > /tmp/nomad.hcl && exec nomad agent -node=$$HOST_NAME -config=/tmp/nomad.hcl',
          )
        : ['entrypoint: [nomad, agent, -config=/etc/nomad.hcl]']),
      'volumes: ["./nomad.hcl:/etc/nomad.hcl:ro,z", "./data:/nomad/data"]',
    ),
    snippet(
      'nomad.hcl',
      setting.hostVariables ? '# The entrypoint fills in the address of the host.' : 'name = "HOST_NAME"',
      'data_dir = "/nomad/data"',
      'server { enabled = true, bootstrap_expect = 3 }',
      'acl { enabled = true }',
      'advertise { http = "HOST_ADDRESS", rpc = "HOST_ADDRESS", serf = "HOST_ADDRESS" }',
      'consul {',
      `  server_service_name = "${dnsLabel(setting.name)}"`,
      `  client_service_name = "${dnsLabel(setting.name)}-client"`,
      '  checks_use_advertise = true',
      '}',
    ),
  ],
  generic: (setting) => [
    snippet(
      'docker run',
      `docker run -d --restart unless-stopped --log-driver local --env-file ${setting.file}${setting.bridged ? '' : ' --network host'} YOUR_IMAGE`,
    ),
    compose(setting, 'YOUR_IMAGE'),
  ],
};

/** Returns snippets that start a preset's application with its env file. Upper-case words are placeholders. */
export const snippetsOf = (preset: Preset, cluster: Cluster, name: string): readonly Snippet[] =>
  SNIPPETS[preset]({
    name,
    file: envPath(cluster.workdir, name),
    bridged: servesContainers(cluster),
    hostVariables: cluster.hostVariables === true,
  });
