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
  /** Present if it ran until the host or Docker stopped, and nobody had asked it to stop. Earlier registrars record none of these three. */
  readonly shutdown?: true;
  /** When Docker was back after that shutdown. */
  readonly backAt?: number;
  /** An earlier crash, if it has since exited only with code 0, as a queue worker does after each batch. */
  readonly lastCrash?: { readonly at: number; readonly code: number };
}

/** Returns a container's last crash, unless it was asked to stop since. */
export function crashIn(exit: ContainerExit | undefined): ContainerExit['lastCrash'] {
  if (exit?.code === undefined || exit.requested) return undefined;
  return exit.code === 0 ? exit.lastCrash : { at: exit.at, code: exit.code };
}

/** By full container ID. */
export type ContainerExits = Readonly<Record<string, ContainerExit>>;

/** Returns the valid entries of parsed JSON. */
export const exitsIn = (json: unknown): ContainerExits =>
  Object.fromEntries(
    Object.entries(json ?? {}).flatMap(([id, entry]) => {
      const { at, requested, code, streak, shutdown, backAt, lastCrash }: Record<string, unknown> =
        Object(entry);
      if (typeof at !== 'number' || typeof requested !== 'boolean' || typeof streak !== 'number') return [];
      const crash: Record<string, unknown> = Object(lastCrash);
      const exit: ContainerExit = {
        at,
        requested,
        ...(typeof code === 'number' && { code }),
        streak,
        ...(shutdown === true && { shutdown }),
        ...(typeof backAt === 'number' && { backAt }),
        ...(typeof crash.at === 'number' &&
          typeof crash.code === 'number' && { lastCrash: { at: crash.at, code: crash.code } }),
      };
      return [[id, exit]];
    }),
  );
