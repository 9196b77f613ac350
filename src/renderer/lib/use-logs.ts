/** Follows the logs of nodes or containers. */

import { useEffect, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import { call, listen, newTask } from './ipc.js';
import { type MergedLog, mergeLines, type NodeLine } from './merge-logs.js';

export const TAIL = 500;
const EMPTY: MergedLog = { lines: [], received: 0 };

interface Logs {
  readonly lines: readonly NodeLine[];
  readonly paused: boolean;
  /** Number of lines received while paused. */
  readonly held: number;
  /** The places whose log has ended, each with its error if it failed. */
  readonly ended: ReadonlyMap<string, ErrorEnvelope | undefined>;
  pause(on: boolean): void;
  clear(): void;
  /** Reads the logs again. @param tail number of past lines of each node; default: as before */
  reload(tail?: number): void;
}

/** Follows the logs while the component is mounted. @param places `datacenter/node` or `host/container` of each */
export function useLogs(places: readonly string[], kind: 'agent' | 'container', firstTail = TAIL): Logs {
  const [all, setAll] = useState(EMPTY);
  const [frozen, setFrozen] = useState<MergedLog | null>(null);
  const [ended, setEnded] = useState<Logs['ended']>(new Map());
  // A new object starts the streams again.
  const [request, setRequest] = useState({ tail: firstTail });
  const wanted = places.join();
  useEffect(() => {
    setAll(EMPTY);
    setFrozen(null);
    setEnded(new Map());
    const streams = new Map<string, string>();
    const end = (stream: string, error: ErrorEnvelope | undefined): void => {
      const node = streams.get(stream);
      if (node !== undefined) setEnded((before) => new Map(before).set(node, error));
    };
    const stopLines = listen('logs:lines', ({ stream, lines }) => {
      const node = streams.get(stream);
      if (node !== undefined) setAll((before) => mergeLines(before, node, lines));
    });
    const stopEnd = listen('logs:ended', ({ stream, error }) => end(stream, error));
    for (const place of wanted === '' ? [] : wanted.split(',')) {
      const [within = '', name = ''] = place.split('/');
      const stream = newTask('logs');
      streams.set(stream, place);
      const started =
        kind === 'agent'
          ? call('logs:start', { stream, datacenter: within, node: name, ...request })
          : call('logs:container', { stream, host: within, container: name, ...request });
      started.catch((cause: unknown) => end(stream, toEnvelope(cause)));
    }
    return () => {
      stopLines();
      stopEnd();
      for (const stream of streams.keys()) void call('logs:stop', { stream });
      streams.clear();
    };
  }, [wanted, kind, request]);
  const cleared = (log: MergedLog): MergedLog => ({ ...log, lines: [] });
  return {
    lines: (frozen ?? all).lines,
    paused: frozen !== null,
    held: all.received - (frozen ?? all).received,
    ended,
    pause: (on) => setFrozen(on ? all : null),
    clear: () => {
      setAll(cleared);
      setFrozen(frozen && cleared(all));
    },
    reload: (tail = request.tail) => setRequest({ tail }),
  };
}
