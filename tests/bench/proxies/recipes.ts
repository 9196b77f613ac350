/** The proxies as the guide configures them, with only what a practice host needs in addition. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { guideExample, internetExamples } from '../../compatibility/applications/guide.js';

export type ProxyName = 'caddy' | 'traefik' | 'haproxy';
/** `fixed` is a Caddy that lists both hosts, as one would with plain Compose. */
export type RecipeName = ProxyName | 'fixed';

export const DOMAIN = 'shop.example';
/** Has the same path on the proxies' host and in its containers. */
export const FOLDER = '/srv/proxies';
export const WEB_PORT = 8080;
/** The service that differs from `web` only by the guide's threshold. */
export const THRESHOLD_COPY = { name: 'threshold', port: 8081 } as const;
export const THRESHOLD_LABEL = 'SERVICE_CHECK_FAILURES_BEFORE_CRITICAL';

export interface Recipe {
  readonly program: ProxyName;
  /** Returns the title of its rows. */
  readonly title: (version: string) => string;
  readonly url: string;
  /** The file in which the proxy stores the authority of its certificate. */
  readonly authority?: string;
  /** The file that the arguments call `config`. */
  readonly config: string;
  readonly dockerOptions: string;
  readonly args: string;
  readonly versionArgs: string;
}

function internetExample(name: string): string {
  const text = internetExamples().get(name);
  if (text === undefined) throw new Error(`the guide has no example ${name}`);
  return text;
}

function withFixedUpstreams(caddyfile: string, addresses: readonly string[]): string {
  const lookup = /dynamic srv [^}]*\}/;
  if (!lookup.test(caddyfile)) throw new Error('the guide’s Caddyfile has no dynamic upstreams');
  return caddyfile.replace(lookup, `to ${addresses.map((address) => `${address}:${WEB_PORT}`).join(' ')}`);
}

function haproxyBackend(bridge: string): string {
  const page = readFileSync('docs/guide/en/services.md', 'utf8');
  const [, text] = /^```text\n(resolvers .*?)^```/ms.exec(page) ?? [];
  if (text === undefined) throw new Error('the guide has no configuration of HAProxy');
  return text.replace('172.17.0.1', bridge);
}

const labelsIn = (compose: string, service: string): Record<string, string> =>
  parse(compose).services[service].labels;

const checkedLabels = () => labelsIn(internetExample('web/compose.yaml'), 'web');

/** Returns the labels of the guide's two web containers: Traefik's, with the check of Caddy's. */
export const webLabels = (): Record<string, string> => ({
  ...labelsIn(guideExample('web/compose.yaml'), 'web'),
  ...checkedLabels(),
});

export function thresholdLabels(): Record<string, string> {
  const failures = labelsIn(guideExample('back/compose.yaml'), 'redis')[THRESHOLD_LABEL];
  if (failures === undefined) throw new Error(`the guide has no example of ${THRESHOLD_LABEL}`);
  return { ...checkedLabels(), SERVICE_NAME: THRESHOLD_COPY.name, [THRESHOLD_LABEL]: failures };
}

/** Caddy signs its own certificate, and so contacts no authority. */
const WITHOUT_ACME = '{\n\tlocal_certs\n\tskip_install_trust\n}\n';
const WITHOUT_REPORTS = '--global.checkNewVersion=false --global.sendAnonymousUsage=false';

/** The guide shows only the resolver and the backend. */
const HAPROXY_FRONTEND = `defaults
  mode http
  timeout client 30s
  timeout server 30s

frontend shop
  bind :80
  default_backend web

`;

function caddy(name: RecipeName, port: number, caddyfile: string): Omit<Recipe, 'title'> {
  const data = `${FOLDER}/${name}`;
  return {
    program: 'caddy',
    url: `https://${DOMAIN}:${port}/`,
    authority: `${data}/caddy/pki/authorities/local/root.crt`,
    config: WITHOUT_ACME + caddyfile,
    dockerOptions: `-p ${port}:443 -e XDG_DATA_HOME=${data}`,
    args: 'run --adapter caddyfile --config config',
    versionArgs: 'version',
  };
}

/**
 * @param bridge the address of the host's Docker bridge
 * @param webAddresses the addresses of the application's hosts
 */
export function recipes(bridge: string, webAddresses: readonly string[]): Record<RecipeName, Recipe> {
  const { traefik } = parse(guideExample('traefik/compose.yaml')).services;
  const caddyfile = internetExample('caddy/conf/Caddyfile');
  return {
    caddy: { ...caddy('caddy', 443, caddyfile), title: (version) => `Caddy ${version}` },
    fixed: {
      ...caddy('fixed', 8443, withFixedUpstreams(caddyfile, webAddresses)),
      title: () => 'Caddy, fixed upstreams',
    },
    traefik: {
      program: 'traefik',
      title: (version) => `Traefik ${version}`,
      url: `http://${DOMAIN}:8001/`,
      config: '',
      dockerOptions: `-p 8001:80 --env-file ${traefik.env_file}`,
      args: [WITHOUT_REPORTS, ...traefik.command].join(' '),
      versionArgs: 'version',
    },
    haproxy: {
      program: 'haproxy',
      title: (version) => `HAProxy ${version}`,
      url: `http://${DOMAIN}:8002/`,
      config: HAPROXY_FRONTEND + haproxyBackend(bridge),
      dockerOptions: '-p 8002:80',
      args: '-f config',
      versionArgs: '-v',
    },
  };
}
