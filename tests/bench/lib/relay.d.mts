/** Types for tests in TypeScript; the code and its explanations are in relay.mjs. */
export class Relay {
  roundTripMs: number;
  to(port: number): Promise<number>;
  close(): void;
}
