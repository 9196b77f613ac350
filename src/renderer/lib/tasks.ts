/** Tracks long-running tasks of the main process. */
import { useCallback, useEffect, useRef, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../shared/errors.js';
import type { Events } from '../../shared/ipc/index.js';
import { call, listen, newTask } from './ipc.js';

export interface Task {
  readonly running: boolean;
  /** Last progress message. */
  readonly note: Events['task:note'] | null;
  /** Reason of the failure; null also if the task was cancelled. */
  readonly error: ErrorEnvelope | null;
  /** Runs one task at a time; resolves to null if it failed or was cancelled. */
  run<T>(work: (task: string) => Promise<T>): Promise<T | null>;
  cancel(): void;
}

/** @param kind prefix of each task's name */
export function useTask(kind: string): Task {
  const current = useRef<string | null>(null);
  const [running, setRunning] = useState(false);
  const [note, setNote] = useState<Events['task:note'] | null>(null);
  const [error, setError] = useState<ErrorEnvelope | null>(null);
  useEffect(
    () =>
      listen('task:note', (told) => {
        if (told.task === current.current) setNote(told);
      }),
    [],
  );
  const run = useCallback(
    async <T>(work: (task: string) => Promise<T>): Promise<T | null> => {
      if (current.current !== null) return null;
      const task = newTask(kind);
      current.current = task;
      setRunning(true);
      setNote(null);
      setError(null);
      try {
        return await work(task);
      } catch (cause) {
        const envelope = toEnvelope(cause);
        if (envelope.code !== 'cancelled') setError(envelope);
        return null;
      } finally {
        current.current = null;
        setRunning(false);
      }
    },
    [kind],
  );
  const cancel = useCallback(() => {
    if (current.current !== null) void call('task:cancel', { task: current.current }).catch(() => undefined);
  }, []);
  return { running, note, error, run, cancel };
}

/** Asks once, and whenever the question changes or `again` is called; neither answer nor error while it waits. */
export function useAnswer<T>(question: () => Promise<T>): {
  readonly answer?: T;
  readonly error?: ErrorEnvelope;
  again(): void;
} {
  const [state, setState] = useState<{ answer?: T; error?: ErrorEnvelope }>({});
  const turn = useRef(0);
  const again = useCallback(() => {
    const own = ++turn.current;
    setState({});
    void question()
      .then(
        (answer) => ({ answer }),
        (error: unknown) => ({ error: toEnvelope(error) }),
      )
      .then((next) => own === turn.current && setState(next));
  }, [question]);
  useEffect(again, [again]);
  return { ...state, again };
}

/** Interval between readings: a reading costs the agents more than the live view does. */
const AGAIN_MS = 3000;

/** Reads immediately, and again some time after each response, until the returned function is called. */
export function keepReading<T>(
  read: () => Promise<T>,
  onAnswer: (answer: T) => void,
  onError: (error: ErrorEnvelope) => void,
  againMs = AGAIN_MS,
): () => void {
  let gone = false;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const once = async (): Promise<void> => {
    try {
      const answer = await read();
      if (!gone) onAnswer(answer);
    } catch (error) {
      if (!gone) onError(toEnvelope(error));
    }
    if (!gone) timer = setTimeout(() => void once(), againMs);
  };
  void once();
  return () => {
    gone = true;
    clearTimeout(timer);
  };
}
