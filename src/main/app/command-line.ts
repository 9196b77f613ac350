/** The `raftyard` command of the desktop packages. It runs in the main process, because the fuses prevent running Electron as Node. */
import { app } from 'electron';
import { twinServices } from '../features/range/ipc/index.js';
import type { SecretStore } from '../store/secrets/types.js';
import { clusterKeyring, openKeyring } from './keyring.js';
import { useSystemNetwork } from './web-client.js';

/** Loaded as a file: if one entry point imports the other, the bundler moves modules that both use into the app's, which Node cannot load. */
const CLI = new URL('cli.js', import.meta.url).href;

const flushed = (stream: NodeJS.WriteStream): Promise<unknown> =>
  new Promise((done) => stream.write('', done));

/**
 * Runs one command and exits. It uses the app's keyring, unless there is none, an option or variable selects the vault, or only the vault has the cluster.
 * @param folder the app's data folder
 */
export async function runCommandLine(argv: readonly string[], folder: string): Promise<void> {
  if (process.platform === 'darwin') app.setActivationPolicy('prohibited');
  // Electron installs its signal handlers until it is ready; those of the command must come after them.
  await app.whenReady();
  // The fuses disable NODE_EXTRA_CA_CERTS, so a private CA must come from the system.
  useSystemNetwork();
  const usesVault =
    argv.some((word) => word.startsWith('--vault')) ||
    Object.entries(process.env).some(
      ([name, value]) => /^RAFTYARD_VAULT(_PASSPHRASE_(FILE|FD|COMMAND))?$/.test(name) && value !== '',
    );
  let keyring: SecretStore | null = null;
  const { main }: typeof import('../cli/main.js') = await import(/* @vite-ignore */ CLI);
  await main(argv, (services) => ({
    ...services,
    tidyCommand: twinServices.tidyCommand,
    usesKeyring: () => keyring !== null,
    cluster: async (caller) => {
      if (!usesVault && (await openKeyring()) !== null) keyring = clusterKeyring(folder);
      return await services.cluster({
        ...caller,
        secrets: { ...caller.secrets, keyring, searchVault: true },
      });
    },
  }));
  await Promise.all([process.stdout, process.stderr].map(flushed));
  app.exit(Number(process.exitCode));
}
