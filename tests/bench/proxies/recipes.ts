/** The proxies as the guide configures them, with only what a practice host needs in addition. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { guideExample, internetExamples } from '../../compatibility/applications/guide.js';

export type ProxyName = 'caddy' | 'traefik' | 'haproxy';

export const DOMAIN = 'shop.example';
/** Has the same path on the proxies' host and in its containers. */
export const FOLDER = '/srv/proxies';
export const CADDY_AUTHORITY = `${FOLDER}/caddy/pki/authorities/local/root.crt`;

export interface Recipe {
  readonly title: string;
  readonly url: string;
  /** The file that the arguments call `config`. */
  readonly config: string;
  readonly dockerOptions: string;
  readonly args: string;
  readonly versionArgs: string;
}

function caddyfile(): string {
  const text = internetExamples().get('caddy/conf/Caddyfile');
  if (text === undefined) throw new Error('the guide has no Caddyfile');
  return text;
}

function haproxyBackend(bridge: string): string {
  const page = readFileSync('docs/guide/en/services.md', 'utf8');
  const [, text] = /^```text\n(resolvers .*?)^```/ms.exec(page) ?? [];
  if (text === undefined) throw new Error('the guide has no configuration of HAProxy');
  return text.replace('172.17.0.1', bridge);
}

/** Returns the labels of the guide's web container, which include Traefik's. */
export const webLabels = (): Record<string, string> =>
  parse(guideExample('web/compose.yaml')).services.web.labels;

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

/** @param bridge the address of the host's Docker bridge */
export function recipes(bridge: string): Record<ProxyName, Recipe> {
  const { traefik } = parse(guideExample('traefik/compose.yaml')).services;
  return {
    caddy: {
      title: 'Caddy',
      url: `https://${DOMAIN}/`,
      config: WITHOUT_ACME + caddyfile(),
      dockerOptions: `-p 443:443 -e XDG_DATA_HOME=${FOLDER}`,
      args: 'run --adapter caddyfile --config config',
      versionArgs: 'version',
    },
    traefik: {
      title: 'Traefik',
      url: `http://${DOMAIN}:8001/`,
      config: '',
      dockerOptions: `-p 8001:80 --env-file ${traefik.env_file}`,
      args: [WITHOUT_REPORTS, ...traefik.command].join(' '),
      versionArgs: 'version',
    },
    haproxy: {
      title: 'HAProxy',
      url: `http://${DOMAIN}:8002/`,
      config: HAPROXY_FRONTEND + haproxyBackend(bridge),
      dockerOptions: '-p 8002:80',
      args: '-f config',
      versionArgs: '-v',
    },
  };
}
