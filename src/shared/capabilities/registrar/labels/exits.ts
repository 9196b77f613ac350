/** What the registrar records about the exits of containers. Docker keeps an exit code, but not whether anyone asked for the exit. */

/** A container's last exit. It is that of an earlier run if the container has started since. */
export interface ContainerExit {
  /** Milliseconds since 1970. For a shutdown of the host or of Docker, this is when the shutdown began. */
  readonly at: number;
  /** Whether the container was stopped on purpose, or with its host or Docker. */
  readonly requested: boolean;
  /** Absent if the registrar saw only the request. */
  readonly code?: number;
  /** How many times in quick succession it has exited without a request. A run that lasted, and ended with code 0, ends the streak. */
  readonly streak: number;
}

/** By full container ID. */
export type ContainerExits = Readonly<Record<string, ContainerExit>>;

/** Returns the valid entries of parsed JSON. */
export const exitsIn = (json: unknown): ContainerExits =>
  Object.fromEntries(
    Object.entries(json ?? {}).flatMap(([id, entry]) => {
      const { at, requested, code, streak }: Record<string, unknown> = Object(entry);
      if (typeof at !== 'number' || typeof requested !== 'boolean' || typeof streak !== 'number') return [];
      return [[id, { at, requested, ...(typeof code === 'number' && { code }), streak }]];
    }),
  );
