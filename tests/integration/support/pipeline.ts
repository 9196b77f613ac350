/** A CI system that ships with the guide's script: a login on the hosts, Compose there, and a registry with the release. */
import { createReadStream, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ARCHITECTURE } from '../../../src/main/range/given-files.js';
import { nodeStandIn } from '../../../src/main/range/node-image.js';
import { REGISTRAR_IMAGE } from '../../../src/shared/capabilities/registrar/desired/image.js';
import { commandLine } from '../../../src/shared/shell/quote.js';
import { guideScript } from '../../compatibility/applications/guide.js';
import { shell } from '../../compatibility/applications/reader.js';
import { temporaryFolder } from '../../support/temporary.js';
import { type CommandResult, run } from './exported.js';
import { fetched } from './packages.js';
import { range } from './range.js';
import { tinyRegistry } from './tiny-registry.js';

/** The hosts that the script names. */
export const WEB_HOSTS = ['docker01', 'docker02'] as const;
/** Each SSH session forwards this address of its host to the registry. Docker requires no TLS on loopback. */
export const REGISTRY = '127.0.0.1:5000';

const PLUGIN = '/usr/local/lib/docker/cli-plugins/docker-compose';

const ADD_LOGIN = `id deploy || useradd -m -G docker deploy
install -d -o deploy /home/deploy/.ssh
install -o deploy -m 600 /root/.ssh/authorized_keys /home/deploy/.ssh`;

interface ShipOptions {
  /** The hosts that can reach the registry; by default all. */
  readonly pulling?: readonly string[];
  /** Replaces the two minutes for which `redeploy` waits for a broken release. */
  readonly timeoutSeconds?: number;
}

async function mustRun(program: string, ...argv: string[]): Promise<void> {
  const { code, output } = await run(program, argv);
  if (code !== 0) throw new Error(`${program}: ${output}`);
}

/** Returns the file of Compose's plugin. Debian 12 has only the older program `docker-compose`, but runs the plugin of Debian 13. */
async function composePlugin(): Promise<string> {
  const folder = temporaryFolder('raftyard-compose-');
  for (const file of await fetched(['docker-compose'], 'trixie'))
    await mustRun('dpkg-deb', '-x', file, folder);
  return join(folder, 'usr/libexec/docker/cli-plugins/docker-compose');
}

interface BaseImage {
  readonly layers: readonly string[];
  /** Tells the loader where the libraries are. */
  readonly environment: readonly string[];
}

/** Returns the image of Node.js. The hosts have its layers for the registrar, so a pull is quick. */
async function nodeImage(): Promise<BaseImage> {
  const folder = temporaryFolder('raftyard-layers-');
  await mustRun(
    'tar',
    '-xf',
    await nodeStandIn(REGISTRAR_IMAGE, { onDetail: () => undefined }),
    '-C',
    folder,
  );
  const read = (name: string) => JSON.parse(readFileSync(join(folder, name), 'utf8'));
  const [{ Layers, Config }]: [{ Layers: string[]; Config: string }] = read('manifest.json');
  return { layers: Layers.map((layer) => join(folder, layer)), environment: read(Config).config.Env };
}

export class Pipeline {
  readonly #folder = temporaryFolder('raftyard-pipeline-');
  readonly #sshConfig = join(this.#folder, 'ssh_config');
  readonly #knownHosts = join(this.#folder, 'known_hosts');

  private constructor(private readonly base: BaseImage) {
    const keys = range.hosts.map(({ sshPort, hostKey }) => `[127.0.0.1]:${sshPort} ${hostKey}\n`);
    writeFileSync(this.#knownHosts, keys.join(''));
    // OpenSSH reads its default configuration from the home in /etc/passwd, so only an option can name another.
    const ssh = `#!/bin/sh\nPATH=\${PATH#*:} exec ${commandLine(['ssh', '-F', this.#sshConfig])} "$@"\n`;
    mkdirSync(join(this.#folder, 'bin'));
    writeFileSync(join(this.#folder, 'bin/ssh'), ssh, { mode: 0o755 });
  }

  /** Gives the hosts Compose and the user `deploy`, who may use Docker but not sudo. */
  static async start(): Promise<Pipeline> {
    const [plugin, base] = await Promise.all([composePlugin(), nodeImage()]);
    const equip = `${ADD_LOGIN}\ninstall -D /dev/stdin ${PLUGIN}`;
    await Promise.all(WEB_HOSTS.map((host) => shell(host, equip, createReadStream(plugin))));
    return new Pipeline(base);
  }

  static async remove(): Promise<void> {
    const remove = `rm -f ${PLUGIN}; userdel -rf deploy || true
      docker images --format '{{.Repository}} {{.ID}}' | sed -n 's|^${REGISTRY}/.* ||p' | xargs -r docker rmi -f`;
    await Promise.all(WEB_HOSTS.map((host) => shell(host, remove)));
  }

  /** Runs a script in which `ssh` knows the hosts by name. @param forwarding returns a host's option for the way to the registry */
  async run(script: string, forwarding: (host: string) => string = () => ''): Promise<CommandResult> {
    const entries = range.hosts.map(
      ({ name, sshPort }) => `Host ${name}
  HostName 127.0.0.1
  Port ${sshPort}
  IdentityFile ${range.identity}
  UserKnownHostsFile ${this.#knownHosts}
  BatchMode yes
  ${forwarding(name)}\n`,
    );
    writeFileSync(this.#sshConfig, entries.join(''));
    const env = { PATH: `${join(this.#folder, 'bin')}:${process.env['PATH']}` };
    return await run('sh', ['-c', script], { cwd: this.#folder, env });
  }

  /** Publishes an image that runs this program for Node.js, and runs the guide's script. */
  async ship(
    program: string,
    { pulling = WEB_HOSTS, timeoutSeconds }: ShipOptions = {},
  ): Promise<CommandResult> {
    const entrypoint = [realpathSync(process.execPath), '-e', program];
    const { layers, environment } = this.base;
    const { server, at } = await tinyRegistry(layers, ARCHITECTURE, entrypoint, environment);
    const timeout = timeoutSeconds === undefined ? '' : `--timeout ${timeoutSeconds} `;
    const script = guideScript('containers').replace('/redeploy ', `/redeploy ${timeout}`);
    try {
      return await this.run(script, (host) =>
        pulling.includes(host) ? `RemoteForward ${REGISTRY} ${at}` : '',
      );
    } finally {
      server.close();
    }
  }
}
