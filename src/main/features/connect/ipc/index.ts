/** Request handlers for connecting to a cluster by address. */
import { connectionFrom } from '../../../../shared/features/connect/settings.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { promptsFor } from '../../../ipc/entered.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Questions } from '../../../ipc/questions.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import { connectByAddress, reviewCluster, topologyAt } from '../operations.js';

export function connectHandlers(cluster: ClusterOperations, tasks: Tasks, questions: Questions) {
  return {
    'connect:defaults': () => {
      // The first document takes far longer than later ones, so read one while the user types.
      setImmediate(() => topologyAt({ address: 'https://consul.example.com' }));
      return connectionFrom({}, process.env);
    },
    'connect:accept-cluster': ({ text }) =>
      reviewCluster(cluster, topologyOf(text), questions.confirmCluster),
    'connect:open': ({ task, text, keep = false, ...entered }) =>
      tasks.run(task, async (signal) => {
        const { prompts, used } = promptsFor(entered, questions);
        const existing = text === undefined ? undefined : { text, confirm: questions.confirmCluster };
        const opened = await connectByAddress(cluster, entered.connection, prompts, signal, { existing });
        for (const [question, secret] of used) await questions.remember(question, { secret, keep });
        return { text: opened.text };
      }),
  } satisfies SomeHandlers;
}
