/** Whether a document needs a tunnel: its hosts would otherwise call each other at public addresses. */
import { isPublicAddress } from '../values/index.js';
import { edit, TopologyDocument } from './document.js';
import type { Draft } from './draft.js';
import { readTopology } from './read.js';

/** Returns whether these advertise addresses of the nodes' hosts take traffic across the internet. A lone host calls nobody. */
export const crossInternet = (addresses: readonly string[]): boolean =>
  addresses.length > 1 && addresses.some(isPublicAddress);

/** A drawn node has no address yet, and a host name says nothing. */
function hasPublicCalls({ datacenters, hosts }: Draft): boolean {
  const placed = new Set(datacenters.flatMap(({ nodes }) => nodes.map(({ host }) => host)));
  const members = hosts.filter(({ name, address }) => placed.has(name) && address);
  return crossInternet(members.map(({ advertise, address = '' }) => advertise ?? address));
}

const errorsIn = (text: string): number =>
  readTopology(text).findings.filter(({ severity }) => severity === 'error').length;

const IMAGE_LINE = /^image: \S.*\n/m;

/** Adds `tunnel` among the settings. An edit would put it at the end, where users append hosts. */
export const withTunnelChoice = (text: string, isOn: boolean): string =>
  IMAGE_LINE.test(text)
    ? text.replace(IMAGE_LINE, (line) => `${line}tunnel: ${isOn}\n`)
    : edit(text, (document) => document.set(['tunnel'], isOn));

/**
 * Returns a document with `tunnel: true` if it needs one and has not chosen. One that cannot have a tunnel stays as it is.
 * @param before the document before hosts were added. If its hosts called each other at public addresses, adding another must not move them.
 */
export function withNeededTunnel(text: string, before?: string): string {
  const document = TopologyDocument.open(text);
  if (document.get(['tunnel']) !== undefined || !hasPublicCalls(document.draft)) return text;
  if (before !== undefined && hasPublicCalls(TopologyDocument.open(before).draft)) return text;
  const tunneled = withTunnelChoice(text, true);
  return errorsIn(tunneled) > errorsIn(text) ? text : tunneled;
}
