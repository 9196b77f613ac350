/** Explains why the tags of a service give no route, or another one than with Traefik's Docker provider. */
import { groupBy } from '../../../group-by.js';
import { type Message, msg } from '../../../text/index.js';
import { DISABLED, DOCKER_SUFFIX, isTraefik, normalized, objectOf, pairOf, referredKind } from './traefik.js';
import { type Option, optionsOf, settingsOf } from './traefik-objects.js';
import { isTraefikOption } from './traefik-options.js';
import type { ServiceDefinition } from './types.js';

/** Service names, each with the tags of one or all of its instances. */
export type TaggedServices = readonly (readonly [name: string, tags: readonly string[]])[];

/** What the services of a datacenter define for Traefik. */
export interface TraefikCatalog {
  readonly options: ReadonlyMap<string, readonly Option[]>;
  /** Names of the services that Traefik creates for Consul services whose tags define none. */
  readonly implicit: ReadonlySet<string>;
  /** False if only the services of one host are known. */
  readonly isComplete: boolean;
}

export function traefikCatalog(services: TaggedServices, isComplete: boolean): TraefikCatalog {
  const enabled = services.filter(([, tags]) => !tags.some((tag) => DISABLED.test(tag)));
  return {
    isComplete,
    options: groupBy(
      enabled.flatMap(([name, tags]) => optionsOf(name, tags)),
      ({ object }) => object,
    ),
    implicit: new Set(
      enabled.flatMap(([name, tags]) =>
        ['http.services', 'tcp.services', 'udp.services']
          .filter((kind) => !tags.some((tag) => objectOf(tag)?.startsWith(kind)))
          .map((kind) => `${kind}.${normalized(name)}`),
      ),
    ),
  };
}

const VERSION_1 =
  /^traefik\.(?!(http|tcp|udp)\.)([^.]+\.)?((frontends?|backend)(\.|$)|(port|protocol|weight|domain)$)/i;
const SWITCH = /^traefik\.(enable|.+\.(passthrough|passhostheader|permanent)|\w+\.routers\.[^.]+\.tls)$/i;
const NUMBER =
  /^traefik\.\w+\.\w+\.[^.]+\.(priority|retry\.attempts|ratelimit\.(average|burst)|loadbalancer\.server\.weight)$/i;

function tagRemark(tag: string): Message | undefined {
  const [key, value] = pairOf(tag);
  if (VERSION_1.test(key)) return undefined;
  if (!tag.includes('=')) return msg`Traefik ignores ${key}: write it as KEY=VALUE.`;
  if (
    /^traefik\.(\w+\.serverstransports|tls\.(options|certificates)|\w+\.services\.[^.]+\.(weighted|mirroring|failover|loadbalancer\.servers))\b/i.test(
      key,
    )
  )
    return msg`${key} cannot be set through the catalog. Use Traefik's file provider.`;
  if (!isTraefikOption(key))
    return /^traefik\.(http|tcp|udp)\./i.test(key)
      ? msg`${key} is not an option of Traefik 3.7, which then skips the whole instance.`
      : msg`Traefik does not read ${key} from the catalog.`;
  if (SWITCH.test(key) && !/^(true|false|[tf01])$/i.test(value)) return msg`${key} must be true or false.`;
  if (NUMBER.test(key) && !/^-?\d+$/.test(value)) return msg`${key} must be a number.`;
  if (/\.consulcatalog\.connect=true$/i.test(tag))
    return msg`${key} needs a service mesh proxy, which labels cannot register.`;
  if (/\.server\.url$/i.test(key))
    return msg`${key} replaces the registered address, and container names do not resolve on other hosts. Use server.port instead.`;
  return /\.routers\.[^.]+\.rule$/i.test(key) ? ruleRemark(key, value) : undefined;
}

const STRING = /`[^`]+`|"(?:[^"\\]|\\.)+"/g;
const MATCHER =
  /(?:Host(?:SNI)?(?:Regexp)?|HostHeader|Path(?:Prefix|Regexp)?|Method|(?:Headers?|Query)(?:Regexp)?|ClientIP|ALPN)\(\$(?:,\$)*\)/gi;

/** Returns a rule without spaces, and with `$` for each string. */
const outlineOf = (rule: string): string => rule.replace(STRING, '$').replace(/\s/g, '');

function ruleRemark(key: string, rule: string): Message | undefined {
  const outline = outlineOf(rule).replace(MATCHER, '#');
  const isValid =
    /^[!(]*#\)*((&&|\|\|)[!(]*#\)*)*$/.test(outline) &&
    outline.split('(').length === outline.split(')').length;
  return isValid
    ? undefined
    : msg`${key} is not a valid rule. Check its matchers and parentheses, and put each value in backticks.`;
}

const isVersion2Rule = (rule: string): boolean =>
  /(Host(SNI)?(Regexp)?|Path(Prefix)?|Method|ClientIP)\(\$,|(Headers(Regexp)?|HostHeader)\(/i.test(
    outlineOf(rule),
  ) || /(?<!\\p)\{[a-z]\w*[:}]/i.test(rule);

function referenceRemarks(
  { key, value }: Option,
  { options, implicit, isComplete }: TraefikCatalog,
): Message[] {
  const kind = referredKind(key) ?? (/\.(serverstransport|tls\.options)$/i.test(key) ? 'file' : undefined);
  if (kind === undefined) return [];
  return value.split(',').flatMap((part) => {
    const reference = part.trim();
    const name = reference.replace(/@(docker|swarm|consulcatalog)$/, '');
    if (name === '' || name.includes('@')) return [];
    if (kind === 'file')
      return name === 'default'
        ? []
        : msg`${key} refers to ${reference}, which the catalog cannot define. Use ${name}@file.`;
    const exists = options.has(`${kind}.${name}`) || implicit.has(`${kind}.${name}`);
    if (!DOCKER_SUFFIX.test(reference))
      return exists || !isComplete
        ? []
        : msg`${key} refers to ${reference}, which no registered service defines.`;
    return exists
      ? msg`${reference} exists only for Traefik's Docker provider. Use ${name}@consulcatalog.`
      : msg`${reference} exists only for Traefik's Docker provider. Register the container that defines it, and use ${name}@consulcatalog.`;
  });
}

/** Returns a service that defines the same object differently. */
function rivalOf(
  own: readonly [Option, ...Option[]],
  isLinked: boolean,
  { options }: TraefikCatalog,
): string | undefined {
  const [{ object, service }] = own;
  return [...groupBy(options.get(object) ?? [], (option) => option.service)].find(
    ([name, theirs]) => settingsOf(theirs) !== settingsOf(own) || (name !== service && !isLinked),
  )?.[0];
}

function objectRemarks(
  own: readonly [Option, ...Option[]],
  objects: readonly string[],
  catalog: TraefikCatalog,
): Message[] {
  const [{ object, service }] = own;
  const [protocol, kind, name = ''] = object.split('.');
  const value = (wanted: string): string | undefined => own.find(({ path }) => path === wanted)?.value;
  const services = objects.filter((one) => one.startsWith(`${protocol}.services.`)).length;
  const rival = rivalOf(own, kind !== 'routers' || value('service') !== undefined || services > 0, catalog);
  const remarks =
    rival === undefined
      ? []
      : [
          msg`An instance of ${rival} defines traefik.${object} differently. Traefik drops it while both are healthy.`,
        ];
  if (kind !== 'routers') return remarks;
  const rule = value('rule');
  if (services > 1 && value('service') === undefined)
    remarks.push(msg`The router ${name} has several services to choose from. Set traefik.${object}.service.`);
  if (rule === undefined && protocol === 'http')
    remarks.push(
      msg`The router ${name} has no rule. By default, it matches the host name ${normalized(service)}.`,
    );
  if (
    protocol === 'tcp' &&
    (rule === undefined || (/HostSNI\(.[^*]/i.test(rule) && !own.some(({ path }) => path.startsWith('tls'))))
  )
    remarks.push(msg`The TCP router ${name} needs a rule, and TLS if the rule names a host.`);
  if (isVersion2Rule(rule ?? '') && value('rulesyntax') !== 'v2')
    remarks.push(
      msg`The rule of ${name} has the syntax of Traefik 2. For Traefik 3, rewrite it or set traefik.${object}.ruleSyntax=v2.`,
    );
  return remarks;
}

/** @param catalog includes the service itself */
export function traefikRemarks({ Name, Tags }: ServiceDefinition, catalog: TraefikCatalog): Message[] {
  const tags = Tags.filter(isTraefik);
  if (tags.length === 0 || tags.some((tag) => DISABLED.test(tag))) return [];
  const keys = tags.map((tag) => pairOf(tag)[0]);
  const old = keys.filter((key) => VERSION_1.test(key));
  const options = optionsOf(Name, tags);
  const objects = groupBy(options, ({ object }) => object);
  return [
    ...(old.length === 0 ? [] : [msg`Only Traefik 1 reads ${old}.`]),
    ...tags.flatMap((tag) => tagRemark(tag) ?? []),
    ...options.flatMap((option) => referenceRemarks(option, catalog)),
    ...[...objects.values()].flatMap((own) => objectRemarks(own, [...objects.keys()], catalog)),
    ...(keys.some((key) => /^traefik\.enable$/i.test(key))
      ? []
      : [msg`Without traefik.enable=true, Traefik skips it unless exposedByDefault is on.`]),
  ];
}
