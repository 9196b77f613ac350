/** Rotates the built-in Connect CA. Servers accept its certificates for RPC, and every snapshot contains its key. */
import { generateKeyPairSync } from 'node:crypto';
import { WRITE_TOKEN } from '../../../../shared/desired/index.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { type Message, msg, utcText } from '../../../../shared/text/index.js';
import { durationMs } from '../../../../shared/values/duration.js';
import type { ConsulApi, OtherDatacenter } from '../../../consul/client.js';
import { type ConnectCaConfiguration, unlessConnectIsOff } from '../../../consul/connect-ca.js';
import { Absent } from '../../../consul/refusals.js';
import { errorText } from '../../agents/servers.js';
import { type Action, agentWith, pollInStep, retryUntilReady, type StepContext } from '../context.js';
import type { StepResult } from '../scheduler.js';

type Config = ConnectCaConfiguration['Config'];

const HOUR_MS = 3_600_000;
const DEFAULT_LEAF_MS = 72 * HOUR_MS;
/** A secondary datacenter retries its request for a new intermediate certificate with a growing delay. */
const NEW_ROOT = { everyMs: 500, withinMs: 120_000 };

/** Consul reads these keys regardless of their case. */
const isKey = (name: string, wanted: string): boolean => name.toLowerCase() === wanted.toLowerCase();
const setting = (config: Config, wanted: string): unknown =>
  Object.entries(config).find(([name]) => isKey(name, wanted))?.[1];

/** Returns the configuration with a new key of the type that it names. */
export function withNewKey(config: Config): Config {
  const bits = Number(setting(config, 'PrivateKeyBits'));
  const PrivateKey =
    setting(config, 'PrivateKeyType') === 'rsa'
      ? generateKeyPairSync('rsa', { modulusLength: bits || 2048 }).privateKey.export({
          type: 'pkcs1',
          format: 'pem',
        })
      : generateKeyPairSync('ec', { namedCurve: `P-${bits || 256}` }).privateKey.export({
          type: 'sec1',
          format: 'pem',
        });
  const kept = Object.entries(config).filter(([name]) => !isKey(name, 'PrivateKey'));
  return { ...Object.fromEntries(kept), PrivateKey };
}

/**
 * Returns when Consul removes a root that was replaced at `now`: its hourly check does so after twice the lifetime of leaf certificates.
 * The API neither reports that time nor removes a root. Source: pruneCARoots in agent/consul/leader_connect.go of Consul 1.16.
 */
export function oldRootEnds(config: Config, now: number): Date {
  const ttl = setting(config, 'LeafCertTTL');
  const leafMs = typeof ttl === 'number' ? ttl / 1e6 : durationMs(String(ttl));
  return new Date(now + 2 * (leafMs ?? DEFAULT_LEAF_MS) + HOUR_MS);
}

/** Returns why a CA is not Raftyard's to rotate; undefined if it is. */
export function whyKept(
  datacenter: string,
  { Provider, Config }: ConnectCaConfiguration,
): Message | undefined {
  if (Provider !== 'consul')
    return msg`The Connect CA of ${datacenter} was not replaced, because it uses the provider ${Provider}. Rotate it there if it may be exposed.`;
  return setting(Config, 'RootCert')
    ? msg`The Connect CA of ${datacenter} was not replaced, because it has a root certificate of your own. Its key is in snapshots: replace both with consul connect ca set-config.`
    : undefined;
}

/** Reads the active root; null if Connect is off, or this Consul has none. */
const activeRoot = (api: ConsulApi, from?: OtherDatacenter) =>
  unlessConnectIsOff(api.activeConnectRoot(from), null).catch((error: unknown) => {
    if (error instanceof Absent && error.status === 404) return null;
    throw error;
  });

/** Reads a datacenter's CA, and the primary's root if it follows that; null if Connect is off. */
async function readCa(api: ConsulApi, { datacenter, primary }: Action<'connect-ca'>) {
  const root = await activeRoot(api);
  if (root === null) return null;
  const first = datacenter === primary ? null : await activeRoot(api, { datacenter: primary });
  const followed = first?.trustDomain === root.trustDomain ? first : undefined;
  return { root, followed, configuration: await api.connectCa() };
}

/**
 * Gives the CA a new key, which Raftyard does not keep; a resumed run therefore rotates again. The new root is cross-signed, so that mesh
 * proxies keep working. That does not prolong the trust in the old one, and ForceWithoutCrossSigning would not shorten it.
 * @throws RaftyardError consul-api
 */
export async function rotateConnectCa(
  action: Action<'connect-ca'>,
  context: StepContext,
): Promise<StepResult> {
  const { datacenter, primary } = action;
  const { connectRotated, notes } = context.apply;
  const api = agentWith(context, WRITE_TOKEN);
  let found = null as Awaited<ReturnType<typeof readCa>>;
  // A leader that was just elected sets up its CA first.
  await retryUntilReady(context, async () => {
    found = await readCa(api, action);
  });
  if (found === null) return 'skipped';
  const { root, followed, configuration } = found;
  if (followed === undefined) {
    const kept = whyKept(datacenter, configuration);
    if (kept !== undefined) {
      notes?.push(kept);
      return 'skipped';
    }
    const wanted = { ...configuration, Config: withNewKey(configuration.Config) };
    await retryUntilReady(context, () => api.setConnectCa(wanted));
  } else if (connectRotated?.has(primary) !== true) {
    notes?.push(
      msg`The Connect CA of ${datacenter} was not replaced, because it follows that of ${primary}.`,
    );
    return 'skipped';
  }
  const late = await pollInStep(context, NEW_ROOT, () =>
    api.activeConnectRoot().then(({ id }) => {
      const isNew = followed === undefined ? id !== root.id : id === followed.id;
      return isNew ? null : msg`the previous root still signs`;
    }, errorText),
  );
  if (late !== null)
    throw new RaftyardError('consul-api', msg`the Connect CA of ${datacenter} has no new root: ${late}`, {
      host: context.connection.host.name,
      hint: msg`Check the log of its leader, then apply again.`,
      retryable: true,
    });
  connectRotated?.add(datacenter);
  const ends = utcText(oldRootEnds(configuration.Config, Date.now()).toISOString());
  notes?.push(
    msg`Consul trusts the old Connect root in ${datacenter} until about ${ends}. Until then, its certificates can call RPC, limited only by ACLs.`,
  );
  return 'done';
}
