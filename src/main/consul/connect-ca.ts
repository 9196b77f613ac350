/** Reads and configures the Connect CA. Source: https://developer.hashicorp.com/consul/api-docs/connect/ca */
import { z } from 'zod';
import { datacenterQuery, type OtherDatacenter } from './other-datacenter.js';
import type { Requester } from './requester.js';

const configurationAnswer = z.object({
  Provider: z.string(),
  Config: z
    .record(z.string(), z.unknown())
    .nullish()
    .transform((config) => config ?? {}),
});

export type ConnectCaConfiguration = z.output<typeof configurationAnswer>;

const activeRootAnswer = z
  .object({ ActiveRootID: z.string(), TrustDomain: z.string() })
  .transform(({ ActiveRootID, TrustDomain }) => ({ id: ActiveRootID, trustDomain: TrustDomain }));

const intermediatesAnswer = z
  .object({
    Roots: z
      .array(z.object({ Active: z.boolean(), IntermediateCerts: z.array(z.string()).nullish() }))
      .nullish(),
  })
  .transform(({ Roots }) =>
    (Roots ?? []).some(({ Active, IntermediateCerts }) => Active && (IntermediateCerts?.length ?? 0) > 0),
  );

/** All methods fail if Connect is off: see {@link unlessConnectIsOff}. */
export interface ConnectCaApi {
  /** Returns the root that signs now. Datacenters with the same trust domain share their roots. */
  activeConnectRoot(from?: OtherDatacenter): Promise<z.output<typeof activeRootAnswer>>;
  /** Returns whether a secondary datacenter has the certificate with which it signs. It gets that from the primary one. */
  hasIntermediateCa(): Promise<boolean>;
  /** Needs operator:write, because the answer may contain the CA's key. */
  connectCa(): Promise<ConnectCaConfiguration>;
  /** Another key makes Consul create a new root, which the old one cross-signs. Needs operator:write. */
  setConnectCa(configuration: ConnectCaConfiguration): Promise<void>;
}

/** Resolves to the result of a request, or to `otherwise` if Connect is off. */
export const unlessConnectIsOff = <T>(request: Promise<T>, otherwise: T): Promise<T> =>
  request.catch((error: unknown) => {
    if (error instanceof Error && error.message.includes('Connect must be enabled')) return otherwise;
    throw error;
  });

/** Returns the client's methods for the Connect CA. */
export function connectCaMethods({ get, put }: Requester): ConnectCaApi {
  return {
    activeConnectRoot: (from) => get(activeRootAnswer, `/v1/connect/ca/roots${datacenterQuery(from)}`),
    hasIntermediateCa: () => get(intermediatesAnswer, '/v1/connect/ca/roots'),
    connectCa: () => get(configurationAnswer, '/v1/connect/ca/configuration'),
    async setConnectCa(configuration) {
      await put('/v1/connect/ca/configuration', JSON.stringify(configuration), { secret: true });
    },
  };
}
