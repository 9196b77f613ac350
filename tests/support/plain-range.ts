/** The document of practice hosts for tests that pay only for what they turn on. The stories use the documents that users get. */
import { inFormatOne } from '../../scripts/lib/format-one.mjs';
import * as product from '../../src/main/range/topology.js';

export interface RangeTopologyOptions extends product.RangeTopologyOptions {
  /** The set of defaults of format 1. */
  readonly defaults?: number;
}

/** Returns a range's document in format 1: without private ports, daily snapshots or any other default of a new document. */
export const rangeTopology = (name: string, { defaults, ...options }: RangeTopologyOptions = {}): string =>
  inFormatOne(product.rangeTopology(name, options), defaults);
