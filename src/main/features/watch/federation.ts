/** Polls what spans datacenters. */
import PQueue from 'p-queue';
import { lastKnown } from '../../../shared/live/evidence.js';
import { mapReading } from '../../../shared/reading.js';
import {
  readDatacenter,
  readFederation,
  readInstances,
  responding,
} from '../../engine/observe/datacenter.js';
import { FORWARDED_AT_ONCE } from '../../engine/observe/index.js';
import type { Observer, Source } from '../../engine/observe/observer.js';
import { newRound } from '../../engine/observe/round.js';
import { Poller } from './poller.js';

const POLL_MS = { links: 5000, forwarded: 10_000, alone: 30_000 };
/** Until a server answers. */
const NO_READER_MS = 200;
const MS_PER_INSTANCE = 10;

/** Queries one server of each datacenter for its links to the others; the coordinates are the same everywhere. */
export const linkPoller = (observer: Observer): Poller =>
  new Poller(
    async (signal) => {
      const { datacenters } = observer.evidence;
      const sources = datacenters.flatMap(({ name }) => responding(observer, name)[0] ?? []);
      if (sources[0] === undefined) return NO_READER_MS;
      await Promise.all(sources.map((source) => readFederation(observer, source, signal)));
      if (datacenters.length === 1) return POLL_MS.alone;
      const all = await observer.read(sources[0], signal, (api) => api.wanCoordinates());
      observer.update({
        wanCoordinates: mapReading(all, (pools) => (pools ?? []).filter(({ area }) => area === 'wan')),
      });
      return POLL_MS.links;
    },
    { longestBackoffMs: POLL_MS.links },
  );

async function readCatalog(observer: Observer, source: Source, signal: AbortSignal) {
  observer.set(source.datacenter, {
    coordinates: await observer.read(source, signal, async (api) => (await api.coordinates())?.value ?? []),
  });
  return await readInstances(
    observer,
    source,
    await observer.read(source, signal, async (api) => Object.keys((await api.catalogServices()).value)),
    signal,
  );
}

/** Reads the datacenters that have no agent of their own here. They get no blocking queries, which bounds the connections. */
export const forwardedPoller = (observer: Observer): Poller =>
  new Poller(
    async (signal) => {
      const { selfOf } = newRound(observer, signal);
      const forwarded = observer.evidence.datacenters.filter((seen) => seen.forwarded);
      await new PQueue({ concurrency: FORWARDED_AT_ONCE }).addAll(
        forwarded.map(
          ({ name }) =>
            () =>
              readDatacenter(observer, name, selfOf, signal, readCatalog),
        ),
      );
      const instances = forwarded.flatMap((seen) => lastKnown(seen.instances) ?? []);
      return POLL_MS.forwarded + instances.length * MS_PER_INSTANCE;
    },
    { longestBackoffMs: POLL_MS.forwarded },
  );
