/** An app started from the Finder lacks the shell's PATH, so ssh would not find a ProxyCommand that Homebrew installed. */
import { execFile } from 'node:child_process';
import { delimiter } from 'node:path';

/** A slow or prompting shell profile must not block the app. */
const TIMEOUT_MS = 5000;

/** Returns the PATH of the user's login shell, followed by the current directories that it lacks. Never rejects. */
export function loginPath({ SHELL = '/bin/zsh', PATH = '' }: NodeJS.ProcessEnv): Promise<string> {
  return new Promise((resolve) => {
    // `env` prints the same in every shell. Interactive shells ignore SIGTERM.
    const options = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    const shell = execFile(SHELL, ['-i', '-l', '-c', '/usr/bin/env'], options, (_error, output) => {
      const found = /^PATH=(.*)$/m.exec(output)?.[1] ?? '';
      const directories = [found, PATH]
        .flatMap((path) => path.split(delimiter))
        .filter((name) => name !== '');
      resolve([...new Set(directories)].join(delimiter));
    });
    shell.stdin?.end();
  });
}
