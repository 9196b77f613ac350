/**
 * What host and app tests leave out to save processor time; `take-shortcuts.ts` sets this before each of their files. Stories, compatibility
 * stories and the lifecycle runs take no shortcut.
 */
export const shortcuts = {
  /** A wiped host has firewalld stopped, which halves its work in an apply or a destroy. */
  stopFirewalld: false,
  /** `raftyard()` runs commands in the test's process. Loading the bundle costs more than most commands. */
  cliInProcess: false,
};

/** Call at the top of a test file whose subject includes the firewall. Such files run first, so that hosts rarely have to switch. */
export function withFirewalld(): void {
  shortcuts.stopFirewalld = false;
}
