import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';

/** By default, Node abandons each address of a name but the last within half a second, which is too soon for another continent. */
export const waitForDistantPeers = (): void => setDefaultAutoSelectFamilyAttemptTimeout(2500);
