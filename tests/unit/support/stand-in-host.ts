/** One host of a stand-in cluster: its files, its engine, and the agent that runs there. */
import type Docker from 'dockerode';
import { parseRestartDue } from '../../../src/main/engine/preflight/parse.js';
import { parseState } from '../../../src/main/engine/state/state-file.js';
import type { ExecResult, HostConnection } from '../../../src/main/host/types.js';
import type { DesiredNode } from '../../../src/shared/desired/index.js';
import { statePath } from '../../../src/shared/desired/paths.js';
import type {
  ContainerFacts,
  HostState,
  ReachableFacts,
  RestartDue,
} from '../../../src/shared/plan/facts.js';
import { restartDuePath } from '../../../src/shared/plan/security/restart-due.js';
import { StandInEngine } from './stand-in-engine.js';

export interface Settings {
  readonly encrypt?: string;
  readonly encrypt_verify_outgoing?: boolean;
  readonly encrypt_verify_incoming?: boolean;
  readonly acl?: { readonly enabled?: boolean; readonly default_policy?: string };
  readonly ca_file?: string;
  readonly verify_outgoing?: boolean;
  readonly verify_incoming_rpc?: boolean;
  readonly verify_server_hostname?: boolean;
  readonly tls?: {
    readonly defaults?: { readonly ca_file?: string; readonly verify_outgoing?: boolean };
    readonly internal_rpc?: {
      readonly verify_incoming?: boolean;
      readonly verify_server_hostname?: boolean;
    };
  };
}

interface Running {
  readonly info: ContainerFacts;
  readonly inForce: Settings;
  readonly shown: Settings;
}

/** What an inspection of a container made with these options tells a plan. */
function factsOf(options: Docker.ContainerCreateOptions): Omit<ContainerFacts, 'id' | 'startedAt'> {
  const { name = '', Image = '', Hostname = '', Cmd = [], Env = [], Labels = {}, HostConfig = {} } = options;
  const [secretCheck] = [options.Entrypoint ?? []].flat();
  return {
    name,
    ...(secretCheck && { secretCheck }),
    image: Image,
    imageId: 'sha256:1',
    running: true,
    restarting: false,
    labels: Labels,
    hostname: Hostname,
    command: Cmd,
    env: Env,
    networkMode: HostConfig.NetworkMode ?? '',
    restart: HostConfig.RestartPolicy?.Name ?? '',
    mounts: (HostConfig.Binds ?? []).map((bind) => {
      const [source = '', target = '', mode = ''] = bind.split(':');
      const readOnly = mode.split(',').includes('ro');
      return { type: source.startsWith('/') ? 'bind' : 'volume', source, target, readOnly };
    }),
  };
}

export class StandInHost {
  readonly files = new Map<string, { readonly mode: number; readonly content: string }>();
  container: Running | undefined;
  rules: readonly string[] = [];
  volume: ReachableFacts['volume'];
  state: HostState | undefined;
  due: RestartDue | undefined;
  hasImage = false;
  readonly engine = new StandInEngine();
  /** Raftyard's own marker files, which preflight reports separately. */
  readonly #notes = new Map<string, string>();

  constructor(readonly node: DesiredNode) {
    this.engine.onStart = (id, startedAt, options) => this.start({ ...factsOf(options), id, startedAt });
  }

  /** What its configuration says now. */
  get settings(): Settings {
    const found = [...this.files].find(([path]) => path.endsWith('/agent/secret.json'));
    return found === undefined ? {} : (JSON.parse(found[1].content) as Settings);
  }

  /** The agent starts, with what its files say. */
  start(info: ContainerFacts): void {
    const { settings } = this;
    this.container = { info, inForce: settings, shown: settings };
  }

  #exec([program, ...args]: readonly string[]): ExecResult {
    const path = args.at(-1) ?? '';
    if (program === 'rm') this.files.delete(path);
    const stdout = program === 'stat' ? (this.files.get(path)?.mode ?? 0o644).toString(8) : '';
    return { code: 0, stdout, stderr: '', truncated: false, as: 'root' };
  }

  #docker(): Docker {
    const createVolume = async ({ Name = '', Labels = {} }: Docker.VolumeCreateOptions): Promise<void> => {
      this.volume = { name: Name, labels: Labels };
    };
    return { ...this.engine.docker, createVolume } as unknown as Docker;
  }

  /** What a connection does there, as far as an apply to a cluster needs it. */
  get access(): Pick<HostConnection, 'exec' | 'script' | 'readFile' | 'writeFile' | 'docker'> {
    return {
      exec: async (argv) => this.#exec(argv),
      readFile: async (path) => {
        const content = this.files.get(path)?.content ?? this.#notes.get(path);
        return content === undefined ? null : Buffer.from(content);
      },
      writeFile: async (path, content, mode) => {
        const text = content.toString();
        const base64 = Buffer.from(text).toString('base64');
        const { workdir } = this.node;
        if (path === statePath(workdir)) this.state = parseState(base64);
        else if (path === restartDuePath(workdir)) this.due = parseRestartDue(base64);
        else {
          this.files.set(path, { mode, content: text });
          return;
        }
        this.#notes.set(path, text);
      },
      docker: async () => this.#docker(),
      // No docker program and no data directory.
      script: async () => ({ code: 127, stdout: '', stderr: '', truncated: false, as: 'root' }),
    };
  }
}
