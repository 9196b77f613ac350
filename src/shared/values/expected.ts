/** The entries of the document's `expect`. Pure. */
import { matches } from './mutes.js';

export interface ExpectedService {
  /** A service, or an unlabeled container by the name that its mute would have. */
  readonly service: string;
  readonly tag?: string;
  /** How many instances must be healthy. Default: 1. */
  readonly instances?: number;
  /** Without it, the instances of all datacenters count. */
  readonly datacenter?: string;
}

/** An address that this computer requests, or a service. */
export type Expectation = string | ExpectedService;

export const expectedAddresses = (expect: readonly Expectation[] = []): string[] => [
  ...new Set(expect.filter((entry) => typeof entry === 'string')),
];

export const expectedServices = (expect: readonly Expectation[] = []): ExpectedService[] =>
  expect.filter((entry) => typeof entry !== 'string');

/**
 * Returns whether an entry names a service, with or without a tag.
 * @param name of a service, or the group of an unlabeled container
 */
export const isExpected = (
  expect: readonly Expectation[] | undefined,
  name: string,
  datacenter?: string,
): boolean =>
  expectedServices(expect).some(
    (entry) =>
      matches(entry.service, name) && (datacenter === undefined || matches(entry.datacenter, datacenter)),
  );

/** Returns a valid address as it was written, without its query, which may contain a secret. */
export const shownAddress = (address: string): string =>
  address.replace(/[?#].*/, '').replace(/^([^/]*\/\/[^/]+)\/$/, '$1');

/** Returns the ports that serve an address. One of the usual two often redirects to the other. */
export function portsOfSite(address: string): number[] {
  const port = URL.parse(address)?.port;
  return port ? [Number(port)] : [80, 443];
}

/** Returns the host and port of a shown address. */
export const siteName = (shown: string): string => shown.split('/')[2] ?? shown;
