/** The evidence that is read only for the document's `expect`. */
import { z } from 'zod';
import { date, flag, line, list, name, number, sentence } from '../fields.js';

export const expectedService = z.object({
  service: name,
  tag: name.exactOptional(),
  instances: number.exactOptional(),
  datacenter: name.exactOptional(),
});

/** A container that has an expected name: as a service in its labels, or else as its group. */
export const expectedContainer = z.object({
  service: name,
  name,
  isLabeled: flag,
  state: z.enum(['running', 'unhealthy', 'stopped']),
});
export type ExpectedContainer = z.output<typeof expectedContainer>;

/** An instance to which other hosts cannot connect. */
export const blockedInstance = z.object({
  service: name,
  node: name,
  host: name,
  id: name,
  port: number,
  /** The hosts that have failed. */
  from: list(name, 10_000),
  /** Another host has connected. */
  isReached: flag,
});
export type BlockedInstance = z.output<typeof blockedInstance>;

/** What came of requesting an address from this computer. */
export const siteVisit = z.object({
  /** Without its query, which may contain a secret. */
  url: line,
  /** `silent`: nothing responded. `barred`: this computer cannot see the site. `withheld`: it is not public, and waits for a login. */
  outcome: z.enum(['pending', 'up', 'failed', 'silent', 'barred', 'withheld']),
  /** Why it is not up. */
  message: sentence.exactOptional(),
  /** The first to expire of the certificates on the way that are about to. */
  expiring: z.object({ host: name, ends: date }).exactOptional(),
});
export type SiteVisit = z.output<typeof siteVisit>;
