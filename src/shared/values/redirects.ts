/** The HTTP statuses that send a client to another address. */
export const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];
