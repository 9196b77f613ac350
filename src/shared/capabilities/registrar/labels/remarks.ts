/** Collects what `raftyard containers` and the window say about labels that are unused, or do not work as they seem to. */
import { english, type Message, msg } from '../../../text/index.js';
import { checkType, withDefaultTcp, withoutRefusedTcp } from './checks.js';
import { labelRemarks } from './label-remarks.js';
import {
  type PortSettings,
  readSettings,
  type Setting,
  settingsOfPort,
  sortedLabels,
  splitTags,
} from './labels.js';
import { reasonSeverity } from './messages.js';
import { containerPorts, hasOwnNetwork } from './ports.js';
import { socketOf } from './shared-ports.js';
import { DISABLED, isTraefik, PROVIDER_LABEL, pairOf, traefikLabels } from './traefik.js';
import { type TaggedServices, traefikCatalog, traefikRemarks } from './traefik-remarks.js';
import type { ContainerMapping, HostOptions, InspectedContainer, ServiceDefinition } from './types.js';

const MAX_REMARKS = 20;
const LIST_OPTION =
  /^traefik\.[^=]+\.(middlewares|entrypoints|sans|prefixes|sourcerange|status|\w+(headers|methods|list))=/i;

function tagRemarks({ key, value }: Setting): Message[] {
  const tags = splitTags(value);
  const cut = tags.find((tag, index) => LIST_OPTION.test(tag) && tags[index + 1]?.includes('=') === false);
  const isOdd = (tag: string): boolean =>
    /^(["'[]|- )|;traefik\./.test(tag) || (tag.includes('\n') && !/\.rule=/i.test(tag));
  return [
    ...(tags.some(isOdd)
      ? [msg`Only commas separate the tags of ${key}. Quotes, brackets and line breaks become part of a tag.`]
      : []),
    ...(cut === undefined
      ? []
      : [
          msg`In ${key}, a comma ends the list of ${pairOf(cut)[0]}. Write ${'\\,'} within a list, and put plain tags first.`,
        ]),
  ];
}

/** Returns remarks on the ports of a container that publishes none itself, where nothing proves that it is the one listening. */
function portRemarks(mapping: ContainerMapping, all: readonly ContainerMapping[]): Message[] {
  return mapping.services.flatMap((service) => {
    const port = String(service.Port);
    const other = all.find(
      (one) => one !== mapping && one.services.some((its) => socketOf(its) === socketOf(service)),
    );
    if (other !== undefined)
      return msg`Container ${other.name} registers port ${port} too, so a check may test the wrong container.`;
    return service.Checks.length > 0
      ? []
      : msg`No check confirms that it listens on port ${port}. Add one, or a HEALTHCHECK.`;
  });
}

function unusedTraefik(container: InspectedContainer, { services, reasons }: ContainerMapping): Message[] {
  const labels = traefikLabels(container);
  if (labels.some((tag) => DISABLED.test(tag))) return [];
  if (labels.length > 0 && reasons.some(({ code }) => code.endsWith('not-labelled')))
    return [msg`Its traefik.* labels reach the catalog only with a SERVICE_NAME.`];
  const omitted = sortedLabels(container).flatMap(([key]) => (PROVIDER_LABEL.test(key) ? key : []));
  return services.length === 0 || omitted.length === 0
    ? []
    : [msg`Omitted ${omitted}: through the catalog, Traefik uses the published port.`];
}

/** Returns a service's settings with the TCP check that it really has. */
function inEffect(written: PortSettings, { Checks }: ServiceDefinition): PortSettings {
  const settings = withoutRefusedTcp(written);
  const hasDefaultCheck = checkType(settings) === undefined && Checks.some(({ TCP }) => TCP !== undefined);
  return hasDefaultCheck ? withDefaultTcp(settings) : settings;
}

/** Returns whether remarks on these containers depend on the catalog. */
export const usesTraefik = (mappings: readonly ContainerMapping[]): boolean =>
  mappings.some(({ services }) => services.some(({ Tags }) => Tags.some(isTraefik)));

/**
 * Returns the remarks on each running container of a host.
 * @param mappings of the containers, in the same order
 * @param registered the services of the datacenter's catalog; undefined if it cannot be read
 */
export function remarksOn(
  containers: readonly InspectedContainer[],
  mappings: readonly ContainerMapping[],
  options: HostOptions,
  registered: TaggedServices | undefined,
): Message[][] {
  const local = mappings.flatMap(({ services }) => services.map(({ Name, Tags }) => [Name, Tags] as const));
  const catalog = traefikCatalog([...local, ...(registered ?? [])], registered !== undefined);
  return containers.map((container, index) => {
    const mapping = mappings[index];
    if (mapping === undefined || container.State?.Running !== true) return [];
    const written = readSettings(container, options);
    const sockets = new Map(mapping.services.map((service) => [socketOf(service), service]));
    const served = containerPorts(container, containers, options).ports.flatMap(
      ({ number, protocol, reached }) => {
        const service =
          typeof reached === 'string'
            ? undefined
            : sockets.get(`${reached.address} ${reached.port} ${protocol}`);
        return service === undefined
          ? []
          : { number, protocol, settings: inEffect(settingsOfPort(written, number), service) };
      },
    );
    const isRefused = mapping.reasons.some((reason) => reasonSeverity(reason) === 'error');
    const remarks = [
      ...labelRemarks(
        container,
        written,
        // Of two protocols with one number, TCP comes first, and has the check.
        new Map([...served].reverse().map(({ number, settings }) => [number, settings])),
        isRefused,
      ),
      ...served.flatMap(({ settings }) => settings.get('tags') ?? []).flatMap(tagRemarks),
      ...served
        .filter(({ protocol, settings }) => protocol !== 'tcp' && (checkType(settings) ?? 'ttl') !== 'ttl')
        .map(
          ({ number, protocol }) =>
            msg`The check of ${`${number}/${protocol}`} tests the container's TCP port of the same number.`,
        ),
      ...(hasOwnNetwork(container) ? [] : portRemarks(mapping, mappings)),
      ...mapping.services.flatMap((service) => traefikRemarks(service, catalog)),
      ...unusedTraefik(container, mapping),
    ];
    const distinct = [...new Map(remarks.map((remark) => [english(remark), remark])).values()];
    const more = distinct.length - MAX_REMARKS;
    return more > 0 ? [...distinct.slice(0, MAX_REMARKS), msg`… and ${more} more`] : distinct;
  });
}
