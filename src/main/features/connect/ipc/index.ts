/** Request handlers for connecting to a cluster by address. */
import { connectionFrom } from '../../../../shared/features/connect/settings.js';
import type { ClusterOperations } from '../../../cluster/index.js';
import { anyTopologyOf } from '../../../cluster/topology-of.js';
import type { ConnectorPrompts, SecretQuestion } from '../../../host/types.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Questions } from '../../../ipc/questions.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { connectByAddress, reviewCluster } from '../operations.js';

export function connectHandlers(cluster: ClusterOperations, tasks: Tasks, questions: Questions) {
  return {
    'connect:defaults': () => connectionFrom({}, process.env),
    'connect:accept-cluster': ({ text }) =>
      reviewCluster(cluster, anyTopologyOf(text), questions.confirmCluster),
    'connect:open': ({ task, text, connection, typed, plainHttp }) =>
      tasks.run(task, async (signal) => {
        let asked: SecretQuestion | undefined;
        const prompts: ConnectorPrompts = {
          hostKey: async () => false,
          consent: async (question) => (plainHttp === true ? 'given' : await questions.consent(question)),
          secret: async (question) => {
            asked = question;
            return typed?.secret ?? (await questions.secret(question));
          },
        };
        const given = typed === undefined ? connection : { ...connection, token: 'prompt' };
        const existing = text === undefined ? undefined : { text, confirm: questions.confirmCluster };
        const opened = await connectByAddress(cluster, given, prompts, signal, existing);
        if (typed !== undefined && asked !== undefined) await questions.remember(asked, typed);
        return opened;
      }),
  } satisfies SomeHandlers;
}
