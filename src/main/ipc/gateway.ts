/** The only entry point from the renderer to the main process: checks the sender, validates the request, and serializes errors. */

import { cleaned } from '../../shared/clean.js';
import { toEnvelope } from '../../shared/errors.js';
import {
  type Channel,
  channels,
  type Envelope,
  type EventName,
  type Events,
  PREFIX,
  type Request,
  type Response,
} from '../../shared/ipc/index.js';
import { type Message, msg } from '../../shared/text/index.js';
import type { OnDemand } from './on-demand.js';

/** The used part of Electron's ipcMain. */
export interface IpcMainLike {
  handle(channel: string, listener: (event: SenderLike, ...args: unknown[]) => unknown): void;
}
export interface SenderLike {
  /** The page's `WebContents`. */
  readonly sender?: unknown;
  readonly senderFrame: { readonly url: string; readonly parent: unknown } | null;
}

export type Handler<C extends Channel> = (request: Request<C>) => Promise<Response<C>> | Response<C>;
export type Handlers = { readonly [C in Channel]: Handler<C> };
/** Handlers of one area: `satisfies SomeHandlers` checks their types, and the compiler reports missing ones where all are combined. */
export type SomeHandlers = Partial<Handlers>;

/** Sends events to the window; does nothing if it is closed. */
export interface Outbox {
  send<E extends EventName>(event: E, payload: Events[E]): void;
}

export interface GatewayOptions {
  readonly ipc: IpcMainLike;
  /** The only origin whose top frame may send requests, e.g. `raftyard-app://app`. */
  readonly origin: string;
  readonly log: (level: 'warn' | 'error', text: string) => void;
}

const refused = (message: Message): Envelope<never> => ({
  ok: false,
  error: { code: 'usage', message, retryable: false },
});

/** Returns whether a message comes from the top frame of our own page, not from a frame in it or another page. */
export function isOurs(sender: SenderLike, origin: string): boolean {
  const frame = sender.senderFrame;
  return (
    frame !== null && frame.parent === null && (frame.url === origin || frame.url.startsWith(`${origin}/`))
  );
}

/** Channels whose text must stay unchanged: documents, KV values, settings; and log lines, which the page sanitizes itself. */
const EXACT = /^(?:document|kv|app|menu|logs|export):/;

/** Returns a value that is safe to display: hosts supply parts of it, and control or bidirectional characters could misrepresent them. */
export function sanitiseForDisplay<T>(channel: string, value: T): T {
  return EXACT.test(channel) ? value : cleaned(value);
}

/** Returns handlers for all channels: the given ones, and for the others those of a part that their first request loads. */
export function withRest<First extends SomeHandlers>(
  first: First,
  rest: Pick<OnDemand<{ readonly handlers: Omit<Handlers, keyof First> }>, 'use'>,
): Handlers {
  const later =
    <C extends Channel>(channel: C): Handler<C> =>
    (request) =>
      rest.use(({ handlers }) => (handlers as Handlers)[channel](request));
  const all = (Object.keys(channels) as Channel[]).map((channel) => [
    channel,
    first[channel] ?? later(channel),
  ]);
  return Object.fromEntries(all);
}

/** Registers all channels in the contract. @param handlersOf returns the handlers of a page; undefined if it is not one of the window's */
export function openGateway(
  options: GatewayOptions,
  handlersOf: (page: unknown) => Handlers | undefined,
): void {
  for (const channel of Object.keys(channels) as Channel[])
    options.ipc.handle(`${PREFIX}${channel}`, (event, payload) =>
      answer(options, handlersOf(event.sender)?.[channel], channel, event, payload),
    );
}

async function answer<C extends Channel>(
  { origin, log }: GatewayOptions,
  handler: Handler<C> | undefined,
  channel: C,
  event: SenderLike,
  payload: unknown,
): Promise<Envelope<Response<C>>> {
  if (handler === undefined || !isOurs(event, origin)) {
    log('warn', `${channel}: refused, untrusted sender`);
    return refused(msg`this page is not allowed to send requests`);
  }
  const request = channels[channel].request.safeParse(payload);
  if (!request.success) {
    log('warn', `${channel}: refused, the request does not match the contract`);
    return refused(msg`the request has an unexpected format`);
  }
  try {
    return { ok: true, value: sanitiseForDisplay(channel, await handler(request.data as Request<C>)) };
  } catch (error) {
    const envelope = toEnvelope(error);
    if (envelope.code === 'internal')
      log('error', `${channel}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
    return { ok: false, error: cleaned(envelope) };
  }
}
