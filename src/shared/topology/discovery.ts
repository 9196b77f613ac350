/** Service discovery: the settings with which containers register themselves and find each other by name. */

import { stringify } from 'yaml';
import { type Message, msg } from '../text/message.js';
import { equal } from './compare.js';
import { defaultAt } from './defaults.js';
import { edit } from './document.js';
import { DOCUMENT_VERSION } from './format.js';
import { readTopology } from './read.js';
import type { Topology } from './types.js';

/** The settings as they are written in a document. */
export const DISCOVERY = { registerContainers: true, dns: { containers: true, resolver: true } } as const;

/** What the user gets, and what it costs. */
export const DISCOVERY_EXPLAINED: Message = msg`With service discovery, labeled containers register themselves, and others find them by names such as web.service.consul. Docker is restarted only on hosts without other containers; on the rest, a container opts in with its dns option. Each host runs a registrar with access to Docker’s socket, which amounts to root access to the host.`;

const COMMENT =
  `Uncomment these keys to let containers register themselves and find each other by name.\n${stringify(DISCOVERY)}`.replace(
    /^(?=.)/gm,
    '# ',
  );

export const hasDiscovery = ({ registerContainers, dns }: Topology): boolean =>
  registerContainers !== undefined && dns?.resolver === true;

/**
 * Returns a document with service discovery turned on. What it already has stays as it is, and what is added behaves as in a new document.
 * @throws RaftyardError `invalid-topology` when the text is not readable YAML
 */
export const withDiscovery = (text: string): string =>
  edit(text.replace(COMMENT, ''), (document) => {
    // Changing the format instead would also change settings that have nothing to do with service discovery.
    const setAsNew = (...path: string[]): void => {
      const [own, wanted] = [document.defaultAt(path), defaultAt({ raftyard: DOCUMENT_VERSION }, path)];
      if (wanted !== undefined && !equal(own, wanted) && document.get(path) === undefined)
        document.set(path, wanted);
    };
    // Keys cannot be added to `false`, or to a key without a value.
    for (const key of Object.keys(DISCOVERY)) if (!document.get([key])) document.delete([key]);
    if (!document.get(['registerContainers']))
      for (const key of ['variables', 'fastChecks']) setAsNew('registerContainers', key);
    if (!document.get(['registerContainers']))
      document.set(['registerContainers'], DISCOVERY.registerContainers);
    if (document.get(['dns', 'resolver']) === true) return;
    const hasSearchDomains = document.get(['dns', 'containers']) === true;
    for (const [key, value] of Object.entries(DISCOVERY.dns)) document.set(['dns', key], value);
    for (const key of ['localUpstream', 'shortNames']) setAsNew('dns', key);
    if (!hasSearchDomains) setAsNew('dns', 'search');
  });

/** Returns a newly written document with the keys of service discovery as comments, after its other settings. */
export const withDiscoveryComment = (text: string): string =>
  text.replace(/^datacenters:/m, (key) => `${COMMENT}${key}`);

/** Returns why a document cannot have service discovery: the first error that turning it on would add. */
export function discoveryObstacle(text: string): Message | undefined {
  const errorsOf = (document: string) =>
    readTopology(document).findings.filter(({ severity }) => severity === 'error');
  const existing = new Set(errorsOf(text).map(({ code }) => code));
  return errorsOf(withDiscovery(text)).find(({ code }) => !existing.has(code))?.message;
}
