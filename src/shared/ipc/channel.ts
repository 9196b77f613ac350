import type { z } from 'zod';

/** A channel: request schema and response type. */
export interface ChannelSpec<S extends z.ZodType, A> {
  readonly request: S;
  /** Type only: never has a value. */
  readonly answer?: readonly [A];
}

/** Defines a channel by its request schema; the response is undefined unless `answers` sets its type. */
export const ask = <S extends z.ZodType>(
  request: S,
): ChannelSpec<S, undefined> & { answers<A>(): ChannelSpec<S, A> } => ({
  request,
  answers: () => ({ request }),
});
