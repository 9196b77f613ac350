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

/** Puts the practice hosts in the place of the guide's. */
function withUpstreams(caddyfile: string, addresses: readonly string[]): string {
  const listed = /(?<=reverse_proxy )[\d.: ]+(?= \{)/;
  if (!listed.test(caddyfile)) throw new Error('the guide’s Caddyfile has no static upstreams');
  return caddyfile.replace(listed, addresses.map((address) => `${address}:${WEB_PORT}`).join(' '));
}

function withoutLookup(caddyfile: string): string {
  const lookup = /dynamic srv [^}]*\}/;
  if (!lookup.test(caddyfile)) throw new Error('the guide’s Caddyfile has no dynamic upstreams');
  return caddyfile.replace(lookup, '');
}

function haproxyBackend(bridge: string): string {
  const page = readFileSync('docs/guide/en/services.md', 'utf8');
  const [, text] = /^```text\n(resolvers .*?)^```/ms.exec(page) ?? [];
  if (text === undefined) throw new Error('the guide has no configuration of HAProxy');
  return text.replace('172.17.0.1', bridge);
}

const labelsIn = (compose: string, service: string): Record<string, string> =>
  parse(compose).services[service].labels;

/** Returns the labels of the guide's two web containers: Traefik's, with the check of Caddy's. */
export const webLabels = (): Record<string, string> => ({
  ...labelsIn(guideExample('web/compose.yaml'), 'web'),
  ...labelsIn(internetExample('web/compose.yaml'), 'web'),
});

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
  const caddyfile = withUpstreams(internetExample('caddy/conf/Caddyfile'), webAddresses);
  return {
    caddy: { ...caddy('caddy', 443, caddyfile), title: (version) => `Caddy ${version}` },
    fixed: {
      ...caddy('fixed', 8443, withoutLookup(caddyfile)),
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
