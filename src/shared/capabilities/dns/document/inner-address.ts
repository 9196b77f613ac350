/** The address on which the resolver asks itself. */
export const INNER_ADDRESS = '127.0.0.86';
