/** Observes the rounds that replace a cluster's CA, and ends the replacement in the secret store. */
import { certificateNames } from '../../../../shared/desired/index.js';
import { CA_CERTIFICATE_NEXT, nextNameOf } from '../../../../shared/desired/next-ca.js';
import { RaftyardError, toEnvelope } from '../../../../shared/errors.js';
import { msg, type Text } from '../../../../shared/text/index.js';
import { allNodes } from '../../../../shared/topology/index.js';
import { keptSettingsOf } from '../../../../shared/topology/kept-security.js';
import type { KeyPair } from '../../../consul/certificates.js';
import { probeRpc } from '../../../consul/rpc-probe.js';
import { certificatesIn, isTrusted } from '../../../probes/certificates/pem.js';
import { errorText } from '../../agents/servers.js';
import { type Action, pollInStep, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';
import { secretsOf } from './secrets.js';

const OBSERVED = { everyMs: 1000, withinMs: 30_000 };

/** Returns the server's certificate from the old CA; undefined if there is none, or the server has no reason to refuse it. */
function refusedPair(context: StepContext, node: string): KeyPair | undefined {
  const { topology, apply } = context;
  const secrets = secretsOf(context);
  const { certificate, key } = certificateNames(node);
  const own = allNodes(topology).find((one) => one.node.name === node)?.node;
  const isOpen = own && topology.keptSecurity && keptSettingsOf(topology, own).verifyIncoming === false;
  if (isOpen || !secrets.has(certificate) || !secrets.has(key)) return undefined;
  const pair = { certificate: secrets.value(certificate), key: secrets.value(key) };
  const next = certificatesIn(secrets.value(CA_CERTIFICATE_NEXT));
  if (!isTrusted(certificatesIn(pair.certificate), next)) return pair;
  apply.notes?.push(
    msg`The previous certificate of ${node} stays valid, because the new CA has the key that signed it.`,
  );
  return undefined;
}

/** Waits until a server's RPC port shows the result of a round. @throws RaftyardError consul-api */
export async function checkCa({ round }: Action<'ca-check'>, context: StepContext): Promise<StepResult> {
  const { connection, step, apply } = context;
  const node = step.node ?? '';
  const secrets = secretsOf(context);
  const names = certificateNames(node);
  const nextOf = (name: string): string => secrets.value(nextNameOf(name) ?? name);
  const next = { certificate: nextOf(names.certificate), key: nextOf(names.key) };
  const old = round === 3 ? refusedPair(context, node) : undefined;
  let forwards = true as boolean;
  const lacking = async (): Promise<Text | null> => {
    // The answer to the new certificate, asked for last, shows that the server did not close the connection for another reason.
    if (old !== undefined && (await probeRpc(connection, old)).answered)
      return msg`it still accepts a certificate of the old CA`;
    const { answered, presented } = await probeRpc(connection, next);
    if (!answered) return msg`it refuses a certificate of the new CA`;
    const isNew = presented?.fingerprint256 === certificatesIn(next.certificate)[0]?.fingerprint256;
    return round === 1 || isNew ? null : msg`the previous certificate is still in use`;
  };
  const reason = await pollInStep(context, OBSERVED, () =>
    lacking().catch((error: unknown) => {
      forwards = toEnvelope(error).code !== 'forwarding-refused';
      return forwards ? errorText(error) : null;
    }),
  );
  if (reason !== null)
    throw new RaftyardError('consul-api', msg`${node} has not completed round ${round}: ${reason}`, {
      host: connection.host.name,
      hint: msg`Check the agent’s log, and restart it if it has not read its files. Then apply again.`,
      retryable: true,
    });
  if (forwards) return 'done';
  if (round === 3)
    apply.notes?.push(
      msg`The RPC port of ${node} was not checked, because its host’s sshd refuses TCP forwarding.`,
    );
  return 'skipped';
}

/** Makes the next CA the current one in the store. */
export async function promoteCa(_action: Action<'ca-promote'>, context: StepContext): Promise<StepResult> {
  await secretsOf(context).promoteCa();
  return 'done';
}
