/** Parses a client configuration with OpenSSH itself, as the reference implementation. */
import { spawnSync } from 'node:child_process';
import { homedir, userInfo } from 'node:os';
import { evaluate, readBlocks } from '../../../../src/main/store/ssh-config/index.js';

/** Returns the output of `ssh -G` for a host: values by keyword. null: ssh rejects the file. */
function openssh(path: string, name: string): ReadonlyMap<string, readonly string[]> | null {
  const { status, stdout } = spawnSync('ssh', ['-G', '-F', path, name], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  if (status !== 0) return null;
  const values = new Map<string, string[]>();
  for (const line of stdout.split('\n')) {
    const at = line.indexOf(' ');
    if (at < 0) continue;
    const key = line.slice(0, at);
    values.set(key, [...(values.get(key) ?? []), line.slice(at + 1)]);
  }
  return values;
}

const home = (value: string): string => value.replace(/^~(?=\/)/, homedir());

interface Readings {
  readonly ours: object;
  readonly theirs: object;
}

/** Returns both readings of a configuration in the same form; null if ssh rejects the file, and so all hosts. */
export function readings(path: string, name: string): Readings | null {
  const given = openssh(path, name);
  if (given === null) return null;
  const found = evaluate(readBlocks([path]).blocks, name);
  const first = (key: string): string | undefined => given.get(key)?.[0];
  return {
    ours: {
      address: found.address,
      user: found.user ?? userInfo().username,
      port: found.port ?? 22,
      identitiesOnly: found.identitiesOnly,
      jump: found.jump.map((hop) => hop.replace(/^ssh:\/\//, '')).join(','),
      proxyCommand: found.proxyCommand,
      // Without IdentityFile, ssh prints its defaults, which differ between versions.
      identities: (found.identities ?? given.get('identityfile') ?? []).map(home),
      agent: home(found.agent ?? ''),
      certificate: home(found.certificate ?? ''),
    },
    theirs: {
      address: first('hostname'),
      user: first('user'),
      port: Number(first('port')),
      identitiesOnly: first('identitiesonly') === 'yes',
      jump: (first('proxyjump') ?? '').replaceAll('ssh://', ''),
      proxyCommand: given.has('proxycommand'),
      identities: (given.get('identityfile') ?? []).filter((file) => file !== 'none').map(home),
      agent: home(first('identityagent') ?? ''),
      certificate: home(first('certificatefile') ?? ''),
    },
  };
}
