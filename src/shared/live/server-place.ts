/** Identifies servers, which may share an address: by the address, with the RPC port unless that is the default. */
import { addressOf, endpoint, parseEndpoint, RPC_PORT } from '../values/index.js';
import type { ObservedMember } from './observations.js';

/** Returns the place of a member. */
export const placeOf = ({
  address,
  rpcPort = RPC_PORT,
}: Pick<ObservedMember, 'address' | 'rpcPort'>): string =>
  rpcPort === RPC_PORT ? address : endpoint(address, rpcPort);

/** Returns the place of a Raft server, given as `address:port`. */
export const serverAt = (written: string): string =>
  placeOf({ address: addressOf(written), rpcPort: Number(parseEndpoint(written)?.port ?? RPC_PORT) });
