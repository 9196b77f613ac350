/** Channels for the practice range. */
import { z } from 'zod';
import type { ErrorEnvelope } from '../errors.js';
import { MAX_PRACTICE_HOSTS } from '../range.js';
import { ask } from './channel.js';
import { consul, nothing, task } from './fields.js';

/** Whether practice hosts can work on this computer; rehearsals, drills and the lab need them too. */
export type RangeAvailability =
  | {
      readonly available: true;
      /** A Consul binary can be given as a file. Images and `docker save` archives always can. */
      readonly binaries: boolean;
    }
  | { readonly available: false; readonly problem: ErrorEnvelope };

export const rangeChannels = {
  /** Starts nothing. Takes up to 20 seconds if Docker has to wait for a registry. */
  'range:availability': ask(nothing).answers<RangeAvailability>(),
  /** `consul`: the Consul image on the range's hosts. */
  'range:status': ask(nothing).answers<{
    readonly up: boolean;
    readonly hosts: number;
    readonly text: string | null;
    readonly consul: string | null;
  }>(),
  'range:choose-consul': ask(nothing).answers<{ readonly paths: readonly string[] } | null>(),
  /** `consul`: selected image files; `consulImages`: registry references; default: the current images. Returns the hosts' document. */
  'range:up': ask(
    z.strictObject({
      task,
      hosts: z.number().int().min(1).max(MAX_PRACTICE_HOSTS).optional(),
      consul,
      consulImages: z.array(z.string().min(1).max(512)).max(8).optional(),
    }),
  ).answers<{ readonly text: string }>(),
  'range:down': ask(z.strictObject({ task })).answers<{ readonly removed: boolean }>(),
};
