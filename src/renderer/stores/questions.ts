/** Questions that connections ask the user: host keys, passwords. They are shown in order. */
import { create } from 'zustand';
import type { Answer, Question } from '../../shared/ipc/index.js';
import { call, listen } from '../lib/ipc.js';

/** A request to close the tab or the window while work is running. */
export interface Closing {
  readonly what: 'tab' | 'window';
  next(): void;
}

interface QuestionStore {
  /** It is asked above the open dialog, which may belong to that work. */
  readonly closing: Closing | null;
  readonly queue: readonly Question[];
  answer(id: string, answer: Answer): Promise<void>;
}

export const useQuestions = create<QuestionStore>((set, get) => ({
  closing: null,
  queue: [],
  answer: async (id, answer) => {
    set({ queue: get().queue.filter((q) => q.id !== id) });
    await call('question:answer', { id, answer });
  },
}));

/** Queues questions from the main process, and removes those that it withdraws. */
export function listenToQuestions(): void {
  const { setState, getState } = useQuestions;
  listen('question', (question) => setState({ queue: [...getState().queue, question] }));
  listen('question:withdrawn', ({ id }) =>
    setState({ queue: getState().queue.filter((question) => question.id !== id) }),
  );
}

/** Position of the displayed question; questions that were open together are counted together. */
export interface Position {
  /** All questions since the queue was last empty, in order of arrival. */
  readonly ids: readonly string[];
  /** 1-based. */
  readonly number: number;
  readonly all: number;
}

/**
 * Returns the position of the displayed question. Pure.
 *
 * @param queue ids of the open questions, the displayed one first
 * @returns null if no question is open; counting then restarts
 */
export function positionIn(before: Position | null, queue: readonly string[]): Position | null {
  const [current] = queue;
  if (current === undefined) return null;
  const known = before?.ids ?? [];
  const ids = [...known, ...queue.filter((id) => !known.includes(id))];
  return { ids, number: ids.indexOf(current) + 1, all: ids.length };
}

/** Returns whether a question is open. */
export const useIsAsking = (): boolean =>
  useQuestions(({ queue, closing }) => queue.length > 0 || closing !== null);
