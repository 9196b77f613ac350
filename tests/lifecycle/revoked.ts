/** Verifies that the cluster refuses secrets that were replaced. */
import { once } from 'node:events';
import { connect } from 'node:tls';
import {
  CA_CERTIFICATE,
  GOSSIP_KEY,
  MANAGEMENT_TOKEN,
  type SecretValues,
} from '../../src/shared/desired/index.js';
import { certificateNames } from '../../src/shared/desired/tls.js';
import { Agent } from './agent.js';
import type { Node, Operator } from './operator.js';
import { eventually, expectSame } from './verifier.js';

const RPC_PORT = 8300;
/** The first byte of an RPC connection that continues with TLS. */
const RPC_TLS = 3;

/** @param tokens the name of each token, by its secret @throws Error unless every server refuses all of them */
export async function expectTokensRefused(
  operator: Operator,
  tokens: ReadonlyMap<string, string>,
): Promise<void> {
  for (const { name, machine } of operator.withRole('server'))
    for (const [secret, token] of tokens)
      await eventually(`${name} refuses the revoked value of ${token}`, async () => {
        const answer = await new Agent(machine, secret)
          .get('acl/token/self')
          .then(() => 'it is valid', String);
        if (!answer.includes('answered 403')) throw new Error(answer);
      });
}

/** Returns whether a server accepts an RPC connection from someone who has its certificate in these secrets. */
async function acceptsCertificate({ name, machine }: Node, secrets: SecretValues): Promise<boolean> {
  const { certificate, key } = certificateNames(name);
  if (secrets[key] === undefined) throw new Error(`the vault has no ${key}`);
  const socket = await machine.dial(RPC_PORT, machine.address);
  socket.write(Buffer.of(RPC_TLS));
  // In TLS 1.3, the client's handshake ends before the server has checked its certificate.
  const tls = connect({
    socket,
    cert: secrets[certificate],
    key: secrets[key],
    maxVersion: 'TLSv1.2',
    rejectUnauthorized: false,
  });
  try {
    await once(tls, 'secureConnect', { signal: AbortSignal.timeout(30_000) });
    return true;
  } catch (error) {
    if (/alert (bad certificate|unknown ca)/.test(String(error))) return false;
    throw error;
  } finally {
    tls.destroy();
    socket.resume().destroy();
  }
}

/** @throws Error unless the agents trust only the operator's gossip key and CA, and those are not the old ones */
export async function expectKeysReplaced(operator: Operator, old: SecretValues): Promise<void> {
  const now = await operator.secrets();
  for (const name of [GOSSIP_KEY, CA_CERTIFICATE])
    if (now[name] === old[name]) throw new Error(`${name} was not replaced`);
  for (const { name, machine } of operator.nodes)
    if ((await machine.run('cat /opt/consul/.secret/agent/ca.pem')) !== now[CA_CERTIFICATE]?.trim())
      throw new Error(`${name} trusts another CA than the current one`);
  for (const server of operator.withRole('server')) {
    const agent = new Agent(server.machine, now[MANAGEMENT_TOKEN] ?? '');
    await eventually('the keyrings', async () => {
      for (const { Keys } of await agent.get<{ Keys: object }[]>('operator/keyring'))
        expectSame('gossip keys', Object.keys(Keys), [now[GOSSIP_KEY] ?? '']);
    });
    if (!(await acceptsCertificate(server, now)))
      throw new Error(`${server.name} refuses its current certificate`);
    if (await acceptsCertificate(server, old))
      throw new Error(`${server.name} accepts a certificate of the old CA`);
  }
}
