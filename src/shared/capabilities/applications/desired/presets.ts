/** The grants that common applications need, and how to start each with its env file. Snippets contain no token. */
import { API_PORT } from '../../../consul/index.js';
import type { Application } from '../../../topology/applications.js';
import type { Topology } from '../../../topology/types.js';
import { endpoint } from '../../../values/index.js';
import { servesContainers } from '../../container-api/desired/endpoint.js';
import { envPath } from './env.js';

export const PRESETS = ['spring', 'traefik', 'prometheus', 'patroni', 'generic'] as const;
export type Preset = (typeof PRESETS)[number];

const GRANTS: Readonly<Record<Preset, (name: string) => Partial<Application>>> = {
  // Spring reads config/NAME/ and config/NAME,PROFILE/. The prefix config/NAME would also match other applications.
  spring: (name) => ({
    services: [name],
    keys: {
      read: ['config/application/', 'config/application,', `config/${name}/`, `config/${name},`],
      write: [],
    },
  }),
  traefik: () => ({}),
  // Prometheus queries the agent for its datacenter.
  prometheus: () => ({ readAgent: true }),
  // The name is Patroni's scope, in its default namespace.
  patroni: (name) => ({ services: [name], keys: { read: [], write: [`service/${name}/`] }, locks: true }),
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

type Cluster = Pick<Topology, 'api' | 'secure' | 'workdir'>;

interface Setting {
  readonly name: string;
  readonly file: string;
  /** Containers on bridge networks reach the agent; otherwise they need the host's network. */
  readonly bridged: boolean;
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
      `env_file: ${quoted(file)}`,
      ...(bridged ? [] : ['network_mode: host']),
      ...lines,
    ].map((line) => `    ${line}`),
  );

const published = ({ bridged }: Setting, port: number): readonly string[] =>
  bridged ? [`ports: ["${port}:${port}"]`] : [];

const SNIPPETS: Readonly<Record<Preset, (setting: Setting) => readonly Snippet[]>> = {
  spring: (setting) => [
    compose(setting, 'YOUR_IMAGE', ...published(setting, 8080)),
    snippet(
      'application.properties',
      `spring.application.name=${setting.name}`,
      'spring.config.import=consul:',
      '# Other hosts cannot reach the address of a container: register the address of its host.',
      'spring.cloud.consul.discovery.hostname=HOST_ADDRESS',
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
      '  - --providers.consulcatalog.watch=true',
    ),
  ],
  // Prometheus takes the token from the environment, but the address only from its configuration.
  prometheus: (setting) => [
    compose(
      setting,
      'prom/prometheus',
      ...published(setting, 9090),
      ...(setting.bridged ? ['extra_hosts: ["host.docker.internal:host-gateway"]'] : []),
      'volumes: ["./prometheus.yml:/etc/prometheus/prometheus.yml:ro"]',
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
  generic: (setting) => [
    snippet(
      'docker run',
      `docker run -d --env-file ${setting.file}${setting.bridged ? '' : ' --network host'} YOUR_IMAGE`,
    ),
    compose(setting, 'YOUR_IMAGE'),
  ],
};

/** Returns snippets that start a preset's application with its env file. Upper-case words are placeholders. */
export const snippetsOf = (preset: Preset, cluster: Cluster, name: string): readonly Snippet[] =>
  SNIPPETS[preset]({ name, file: envPath(cluster.workdir, name), bridged: servesContainers(cluster) });
