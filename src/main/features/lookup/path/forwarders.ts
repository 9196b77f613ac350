/** Parses where DNS forwarders and iptables send queries. The result only guides the probes, so a setting that is missed hides no fault. */
import type { Forwarder, Redirect } from '../../../../shared/doctor/paths/evidence.js';
import { isIpAddress, parseEndpoint } from '../../../../shared/values/index.js';

type Settings = Pick<Forwarder, 'routes' | 'filters'>;

const domainIn = (written: string): string => written.toLowerCase().replace(/^[~."]+|[."]+$/g, '');

/** Returns a route, if its server is an address with an optional port. */
function route(domain: string, server: string): Forwarder['routes'][number][] {
  const plain = server.replace(/^dns:\/\//, '').replace(/%[\w.-]+/, '');
  const [, address = '', port] = /^([^#@]+)(?:[#@](\d+))?/.exec(plain) ?? [];
  const place = isIpAddress(address) ? { address, port } : parseEndpoint(address);
  return place && isIpAddress(place.address)
    ? [{ domain: domainIn(domain), address: place.address, port: Number(place.port ?? 53) }]
    : [];
}

const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, value = '']) => value.trim());
const words = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');
const filters = (found: Partial<Record<Forwarder['filters'][number], boolean>>): Forwarder['filters'] =>
  (['dnssec', 'rebind', 'no-loopback'] as const).filter((key) => found[key]);

/** A `#` within a word is no comment: it precedes a port or a server's name. */
const withoutComments = (text: string): string => text.replace(/(^|\s)#.*$/gm, '');

function dnsmasq(text: string): Settings {
  const options = withoutComments(text)
    .replaceAll('"', '')
    .replace(/^(-S|--server)\n/gm, 'server=')
    .replace(/^-S/gm, 'server=')
    .replace(/^--/gm, '');
  return {
    routes: all(options, /^\s*server\s*=(.*)$/gm).flatMap((value) => {
      const parts = value.split('/');
      const domains = parts.length === 1 ? [''] : parts.slice(1, -1);
      return domains.flatMap((domain) => route(domain, parts.at(-1) ?? ''));
    }),
    filters: filters({
      dnssec: /^\s*dnssec\s*$/m.test(options),
      rebind: /^\s*stop-dns-rebind/m.test(options),
    }),
  };
}

function unbound(written: string): Settings {
  const text = withoutComments(written).replaceAll("'", '"');
  const zones = text.split(/\b(?:stub|forward)-zone:/).slice(1);
  const routes = zones.flatMap((zone) =>
    all(zone, /(?:stub|forward)-addr:\s*"?([^\s"]+)/g).flatMap((server) =>
      route(/name:\s*(\S+)/.exec(zone)?.[1] ?? '', server),
    ),
  );
  const isExempt = (key: string): boolean =>
    all(text, new RegExp(`${key}:\\s*(\\S+)`, 'g')).some((one) =>
      routes.some(({ domain }) => domain === domainIn(one)),
    );
  return {
    routes,
    filters: filters({
      dnssec:
        /trust-anchor(-file)?:/.test(text) &&
        !/module-config:\s*"iterator"/.test(text) &&
        !isExempt('domain-insecure'),
      rebind: /private-address:/.test(text) && !isExempt('private-domain'),
      'no-loopback': !/do-not-query-localhost:\s*"?no/.test(text),
    }),
  };
}

function bind(written: string): Settings {
  const text = written.replace(/\/\*[\s\S]*?\*\/|(\/\/|#).*$/gm, '');
  return {
    routes: text.split(/(?=\bzone\s+"|\boptions\s*\{)/).flatMap((block) => {
      const [, shared = '53', servers = ''] =
        /forwarders\s*(?:port\s+(\d+)\s*)?\{([^}]*)\}/.exec(block) ?? [];
      return servers.split(';').flatMap((server) => {
        const [address, , port = shared] = words(server);
        return route(/^zone\s+"([^"]*)"/.exec(block)?.[1] ?? '', `${address}#${port}`);
      });
    }),
    filters: filters({ dnssec: !/dnssec-validation\s+no|validate-except/.test(text) }),
  };
}

function coreDns(text: string): Settings {
  const routes: Forwarder['routes'][number][] = [];
  let [zones, depth] = [[''], 0];
  for (const line of withoutComments(text).split('\n')) {
    if (depth === 0 && line.includes('{'))
      zones = words(line.slice(0, line.indexOf('{'))).map((zone) =>
        zone.replace(/^dns:\/\/|:\d+,?$|,$/g, ''),
      );
    const [, from, servers = ''] = /\b(?:forward|proxy)\s+(\S+)\s+([^{}]*)/.exec(line) ?? [];
    for (const domain of from === '.' ? zones : from === undefined ? [] : [from])
      routes.push(...words(servers).flatMap((server) => route(domain, server)));
    depth += line.split('{').length - line.split('}').length;
  }
  return { routes, filters: [] };
}

/** Returns the words of a systemd setting. Assignments add up, and an empty one resets the list. */
function listIn(text: string, key: string): string[] {
  const values = all(text, new RegExp(`^[ \\t]*${key}[ \\t]*=(.*)$`, 'gm'));
  return values.slice(values.lastIndexOf('') + 1).flatMap((value) => words(value.replaceAll('"', '')));
}

/** Reads the output of `resolvectl dns` and `resolvectl domain` if there is any, and otherwise the configuration files. */
function resolved(text: string): Settings {
  const live = [...text.matchAll(/^(dns|domain) (Global|Link \d+)[^:]*:(.*)$/gm)];
  const ofScope = (kind: string, scope: string): string[] =>
    live.flatMap(([, own, name, values = '']) => (own === kind && name === scope ? words(values) : []));
  const scopes =
    live.length === 0
      ? [
          {
            servers: listIn(text, 'DNS'),
            domains: listIn(text, 'Domains'),
          },
        ]
      : [...new Set(live.map(([, , scope = '']) => scope))].map((scope) => ({
          servers: ofScope('dns', scope),
          domains: ofScope('domain', scope),
        }));
  return {
    routes: scopes.flatMap(({ servers, domains }) =>
      [...new Set(['', ...domains.map(domainIn)])].flatMap((domain) =>
        servers.flatMap((server) => route(domain, server)),
      ),
    ),
    filters: filters({
      dnssec: /^(yes|true|allow-downgrade)$/.test(listIn(text, 'DNSSEC').at(-1) ?? ''),
    }),
  };
}

/** The forwarders by the name of their process, with their usual configuration files. */
export const FORWARDERS = {
  'systemd-resolve': {
    program: 'systemd-resolved',
    parse: resolved,
    files: [
      '/etc/systemd/resolved.conf',
      '/etc/systemd/resolved.conf.d/*.conf',
      '/run/systemd/resolved.conf.d/*.conf',
    ],
  },
  dnsmasq: {
    program: 'dnsmasq',
    parse: dnsmasq,
    files: ['/etc/dnsmasq.conf', '/etc/dnsmasq.d/*', '/etc/NetworkManager/dnsmasq.d/*'],
  },
  unbound: { program: 'Unbound', parse: unbound, files: ['/etc/unbound/*.conf', '/etc/unbound/*.d/*.conf'] },
  named: {
    program: 'BIND',
    parse: bind,
    files: ['/etc/named.conf', '/etc/named/*.conf', '/etc/bind/named.conf*', '/etc/bind/*.conf'],
  },
  coredns: { program: 'CoreDNS', parse: coreDns, files: ['/etc/coredns/Corefile', '/Corefile'] },
} as const;

/** Parses the rules of `iptables -t nat -S` that send port 53 elsewhere. */
export const parseRedirects = (rules: readonly string[]): Redirect[] =>
  rules.flatMap((rule) => {
    const option = (name: string): string | undefined => new RegExp(`(?<!!) ${name} (\\S+)`).exec(rule)?.[1];
    const chain = (['OUTPUT', 'PREROUTING'] as const).find((one) => rule.startsWith(`-A ${one} `));
    const to = parseEndpoint(option('--to-destination') ?? '');
    const port = Number(option('--to-ports') ?? to?.port);
    if (chain === undefined || option('--dport') !== '53' || !Number.isInteger(port) || port === 53)
      return [];
    return {
      chain,
      protocol: option('-p') === 'tcp' ? 'tcp' : 'udp',
      network: option('-d'),
      address: to?.address,
      port,
    };
  });
