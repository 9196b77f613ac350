/** Channels for pulling the applied document. The window merges it, and reports when the result is saved. */
import { z } from 'zod';
import type { Recovered } from '../features/pull/index.js';
import type { RevisionSummary } from '../features/pull/text.js';
import type { Text } from '../text/index.js';
import { ask } from './channel.js';
import { documentText, host, name, path, task } from './fields.js';

export const pullChannels = {
  /** Returns the latest revision, from `host` or else from the document's servers. */
  'pull:fetch': ask(z.strictObject({ task, text: documentText, host: host.optional() })).answers<{
    readonly revision: RevisionSummary;
    readonly theirs: string;
    readonly base: string | undefined;
    readonly notes: readonly Text[];
  }>(),
  /** Returns the document of each cluster that has a server on a host. */
  'pull:recover': ask(z.strictObject({ task, host, workdir: path.optional() })).answers<
    readonly (Recovered & { readonly revision: RevisionSummary })[]
  >(),
  /** Marks a revision of the last response as seen. */
  'pull:saved': ask(z.strictObject({ revision: name })),
};
