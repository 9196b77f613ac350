/** Checks the result of replacing all secrets, and ends the replacement. */
import { currentOverlappingToken } from '../../../shared/desired/acl.js';
import {
  CA_CERTIFICATE,
  GOSSIP_KEY,
  MANAGEMENT_TOKEN,
  PROMETHEUS_POLICY,
} from '../../../shared/desired/index.js';
import { RaftyardError } from '../../../shared/errors.js';
import { notReplaced } from '../../../shared/plan/security/exposed-access.js';
import { type Message, msg, suggest } from '../../../shared/text/index.js';
import { readExposedAccess } from '../../engine/acl/exposed.js';
import { readInventory } from '../../engine/acl/inventory.js';
import { type Action, agentWith, retryUntilReady, type StepContext } from '../../engine/apply/context.js';
import type { StepResult } from '../../engine/apply/scheduler.js';
import { secretsOf } from '../../engine/apply/steps/secrets.js';
import { isPending } from '../../engine/secrets/exposure.js';

/** Returns the names of Raftyard's tokens that Consul still has with an exposed secret, and notes on what else is valid. */
async function checkTokens(context: StepContext) {
  const secrets = secretsOf(context);
  const api = agentWith(context, MANAGEMENT_TOKEN);
  const { tokens, earlier } = await readInventory(api, secrets, (await api.aclSelf())?.accessor ?? '');
  const isPrevious = (name: string): boolean => (currentOverlappingToken(name) ?? name) !== name;
  const old = [...tokens].flatMap(([name, { secret }]) => {
    // The store does not have the token of Prometheus; the reset replaced it.
    if (name === PROMETHEUS_POLICY.name || isPrevious(name)) return [];
    return secret !== secrets.token(name) || secrets.isExposed(name) ? name : [];
  });
  const handovers = [...tokens.keys()].filter(isPrevious).map((name): Message => {
    const application = name.split('/')[1] ?? name;
    return msg`The old token of ${application} still works. Recreate its containers, then finish the rotation${suggest('app-finish', application)}.`;
  });
  const prometheus = tokens.has(PROMETHEUS_POLICY.name)
    ? [msg`Prometheus needs its new token${suggest('prometheus-credentials')}.`]
    : [];
  return {
    old: [...old, ...earlier, ...(secrets.isExposed(MANAGEMENT_TOKEN) ? [MANAGEMENT_TOKEN] : [])],
    notes: [...handovers, ...prometheus],
    access: await readExposedAccess(api, secrets),
  };
}

/** @throws RaftyardError conflict if an exposed secret of Raftyard is still in use */
export async function checkExposure(_: Action<'exposure-check'>, context: StepContext): Promise<StepResult> {
  const secrets = secretsOf(context);
  const { gossip, tls, acl } = secrets.topology.secure;
  let tokens: Awaited<ReturnType<typeof checkTokens>> | undefined;
  if (acl)
    await retryUntilReady(context, async () => {
      tokens = await checkTokens(context);
    });
  const keys = [...(gossip ? [GOSSIP_KEY] : []), ...(tls ? [CA_CERTIFICATE] : [])];
  const left = [
    ...(tokens?.old ?? []),
    ...keys.filter((name) => secrets.isExposed(name)),
    ...secrets.names.filter(isPending),
  ];
  // Otherwise every later plan would end with this failure, and none would begin a new replacement.
  if (!secrets.names.some(isPending)) await secrets.recordExposure(null);
  if (left.length > 0)
    throw new RaftyardError('conflict', msg`these secrets were not replaced: ${left}`, {
      host: context.connection.host.name,
      hint: msg`Replace all secrets again${suggest('rotate-all')}.`,
    });
  const rest = notReplaced(tokens?.access).map(({ message, hint }) => msg`${message}. ${hint}`);
  context.apply.notes?.push(...(tokens?.notes ?? []), ...rest);
  return 'done';
}
