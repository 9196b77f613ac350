/** How the registrar reaches the containers that it registers. */
import { connects } from './connects.js';
import { requestCheck } from './redeploy/check-request.js';

export const NETWORK = { requestCheck, connects };

export type Network = typeof NETWORK;
