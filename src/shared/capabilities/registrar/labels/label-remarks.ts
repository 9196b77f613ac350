/** Finds `SERVICE_*` settings that do not do what they seem to. Remarks change no service, so the registrar does not import this file. */
import { closest, distance } from 'fastest-levenshtein';
import { type Message, msg } from '../../../text/index.js';
import { show } from '../../../topology/text.js';
import { checkType, turnsOff } from './checks.js';
import { type PortSettings, type Setting, sortedLabels } from './labels.js';
import type { InspectedContainer } from './types.js';

const PROBES = ['http', 'https', 'tcp', 'grpc'];

/**
 * The check types to which each setting applies. A check's new label also belongs in `CheckDefinition` and, unless it is a switch, in `RULES`
 * of checks.ts, which validates it and refuses credentials. A field that older agents refuse belongs in src/registrar/unknown-fields.ts.
 * Any other label belongs in `KNOWN` and mapping.ts. Each becomes metadata unless meta.ts excludes it, and needs a case in
 * tests/unit/container-labels and an entry in docs/reference/container-labels.md.
 */
const CHECK_SETTINGS: ReadonlyMap<string, readonly string[]> = new Map([
  ...[...PROBES, 'ttl'].map((type): [string, string[]] => [`check_${type}`, [type]]),
  ['check_http_method', ['http']],
  ['check_https_method', ['https']],
  ['check_http_host', ['http', 'https']],
  ['check_grpc_use_tls', ['grpc']],
  ['check_tls_skip_verify', ['https', 'grpc']],
  ['check_interval', PROBES],
  ['check_timeout', PROBES],
  ['check_failures_before_critical', PROBES],
  ['check_initial_status', [...PROBES, 'ttl']],
  ['check_deregister_after', [...PROBES, 'ttl']],
]);
const KNOWN = ['name', 'id', 'tags', 'ignore', 'check_script', 'check_cmd', ...CHECK_SETTINGS.keys()];

/** Fields of Consul's service definition, and settings of registrator's forks. */
const UNSUPPORTED =
  /^(checks?|health(check)?|meta|tags?|weights?|connect|proxy|sidecar|tagged|enabled?|disabled?|(de)?register)(_|$)|(^|_)check(_|$)|^(ip|ipv[46]|addr|address|host|ports?|internal|network|kind|namespace|partition)$/;

const wordsOf = (key: string): string[] =>
  key
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter(Boolean);
const sorted = (parts: Iterable<string>): string => [...parts].sort().join('');

/** A wrong letter or two, swapped letters, or swapped words. Anything looser would match metadata such as SERVICE_REGION. */
function isTypoOf(known: string, text: string): boolean {
  const limit = known.length < 4 ? 0 : known.length > 11 || sorted(known) === sorted(text) ? 2 : 1;
  return distance(known, text) <= limit || sorted(known.split('_')) === sorted(text.split('_'));
}

/** Returns the setting that a key resembles, whatever its case, its separators and the order of its words. */
function intended(key: string): string | undefined {
  const [prefix = '', ...words] = wordsOf(
    key.slice(0, 100).replace(/^(consul|registrator)[._-]|(?<=^service)(?!s)/i, '_'),
  );
  if (!isTypoOf('service', prefix)) return undefined;
  const at = words.findIndex((word) => /^\d+$/.test(word));
  const isPort = (word: string, index: number): boolean =>
    at >= 0 &&
    (index === at ||
      word === 'port' ||
      (index === at + 1 && /^(tcp|udp)$/.test(word) && words.at(-1) !== 'check'));
  const name = words
    .filter((word, index) => !isPort(word, index))
    .join('_')
    .replace(/health_?check/, 'check');
  const found = [closest(name, KNOWN), ...KNOWN].find(
    (known) => isTypoOf(known, name) || known === `check_${name}`,
  );
  return found && `SERVICE_${at < 0 ? '' : `${words[at]}_`}${found.toUpperCase()}`;
}

const withSuggestion = (sentence: Message, meant: string | undefined): Message =>
  meant === undefined ? sentence : msg`${sentence} ${msg`Did you mean ${meant}?`}`;

/** Returns remarks on keys that are almost those of the registrar or of Traefik. */
function lookalikes(container: InspectedContainer): Message[] {
  const labels = sortedLabels(container).map(([key]) => key);
  const variables = (container.Config?.Env ?? []).map((entry) => entry.split('=', 1).join());
  const misplaced = variables.find((key) => key.startsWith('traefik.'));
  // Programs have variables such as CONSUL_SERVICE_NAME for their own purposes.
  const unread = [...labels, ...variables.filter((key) => /^s/i.test(key))]
    .filter((key) => !/^SERVICE_./.test(key) && !/^traefik\./i.test(key))
    .flatMap((key) => {
      // A list item written as `KEY: value` has its value in the key.
      const name = key.replace(/:.*/s, ':…');
      const [first = '', ...rest] = wordsOf(name);
      const meant =
        isTypoOf('traefik', first) && rest.length > 0 ? ['traefik', ...rest].join('.') : intended(name);
      return meant === undefined ? [] : [withSuggestion(msg`"${show(name)}" is not read.`, meant)];
    });
  return misplaced === undefined
    ? unread
    : [...unread, msg`${show(misplaced)} is a variable. Traefik's settings must be labels.`];
}

function unknownSettings(unknown: readonly Setting[], isRegistered: boolean): Message[] {
  const unused: string[] = [];
  const remarks = unknown.flatMap(({ key: whole, name, source }) => {
    const key = show(whole.replace(/: .*/s, ':…'));
    const meant = intended(key);
    const isLabel = source === 'label';
    const isMeantForUs =
      isLabel || isRegistered || /_(NAME|TAGS)$/.test(meant ?? '') || name.includes('check');
    if (isMeantForUs && (meant !== undefined || UNSUPPORTED.test(wordsOf(name).join('_'))))
      return withSuggestion(
        isLabel && isRegistered
          ? msg`${key} is not a setting of the registrar, so it is treated as metadata.`
          : msg`${key} is not a setting of the registrar.`,
        meant,
      );
    if (!isLabel && isRegistered) unused.push(key);
    return [];
  });
  return unused.length === 0
    ? remarks
    : [...remarks, msg`Only labels become metadata, not variables: ${unused.slice(0, 5)}.`];
}

/** Returns why a known setting has no effect on any service. */
function ineffective(setting: Setting, services: readonly PortSettings[]): Message[] {
  const { key, name } = setting;
  const types = services.filter((one) => one.get(name)?.key === key).map((one) => checkType(one) ?? '');
  const wanted = CHECK_SETTINGS.get(name);
  if (wanted === undefined || types.length === 0 || types.some((type) => wanted.includes(type))) return [];
  const type = types.find(Boolean)?.toUpperCase();
  return [
    type === undefined
      ? msg`${key} has no effect without a check such as SERVICE_CHECK_HTTP.`
      : msg`${key} has no effect: a service gets one check from labels, here ${type}.`,
  ];
}

/**
 * Returns remarks on a container's labels and variables.
 * @param services the settings of each of its services, by the container's port
 * @param isExplained whether the mapping already reports a port that it refused
 */
export function labelRemarks(
  container: InspectedContainer,
  written: readonly Setting[],
  services: ReadonlyMap<number, PortSettings>,
  isExplained: boolean,
): Message[] {
  const all = [...new Map(written.map((setting) => [setting.key, setting])).values()];
  const known = all.filter(({ name, value }) => KNOWN.includes(name) && value !== '');
  const ignored = known.filter(({ name }) => name === 'ignore').map(({ port }) => port);
  const isStray = ({ port, value }: Setting): boolean =>
    port !== undefined && value !== '' && !services.has(port) && !ignored.includes(port);
  return [
    ...lookalikes(container),
    ...unknownSettings(
      all.filter(({ name }) => !KNOWN.includes(name)),
      services.size > 0,
    ),
    ...known.flatMap((setting) => ineffective(setting, [...services.values()])),
    ...(isExplained || services.size === 0 ? [] : all.filter(isStray)).map(
      ({ key, port }) =>
        msg`${show(key)} has no effect: the container's port ${String(port)} has no service.`,
    ),
    ...known
      .filter((setting) => /^(ignore|check_grpc)$/.test(setting.name) && turnsOff(setting))
      .map(({ key }) => msg`${key} is on with any value. To turn it off, remove it or leave it empty.`),
    ...known
      .filter(({ name, value }) => /^check_(tcp|grpc)$/.test(name) && /[:/]|^\d{2,}$/.test(value))
      .map(({ key }) => msg`The value of ${key} is ignored: the check uses the service's address and port.`),
  ];
}
