/** Reads the options of an unmanaged container that a document cannot represent. */

import type Docker from 'dockerode';
import { droppedOptions } from '../../../shared/consul/index.js';
import { isSecretCheck } from '../../../shared/desired/entrypoint.js';
import { CLUSTER_LABEL } from '../../../shared/desired/labels.js';
import type { ContainerFacts } from '../../../shared/plan/facts.js';
import { orNull } from '../../host/docker/errors.js';
import { agentOptionsOf, usualDataDir } from '../agent/options.js';
import { type EngineDefaults, hostOptions } from './host-options.js';
import { dataLocation, isAnonymous } from './mounts.js';

type Info = Docker.ContainerInspectInfo;
type Config = Info['Config'] & {
  readonly StopSignal?: string;
  /** Seconds. */
  readonly StopTimeout?: number | null;
};
type Image = {
  readonly Config: Pick<Config, 'Env' | 'Entrypoint' | 'User' | 'Labels'> &
    Partial<Pick<Config, 'Healthcheck' | 'StopSignal' | 'WorkingDir'>>;
};

const sameWords = (a: readonly string[], b: readonly string[]): boolean => a.join('\n') === b.join('\n');
const words = (value: string | readonly string[] | null | undefined): readonly string[] =>
  [value ?? []].flat();

/** Variables that the image does not set. Their values may be secrets. */
function variables(info: Info, image: Image | null): string[] {
  const own = new Set(image?.Config.Env ?? []);
  return (info.Config.Env ?? [])
    .filter((entry) => !own.has(entry))
    .map((entry) => `-e ${entry.split('=')[0] ?? ''}`);
}

/** Labels that neither the image nor the container's manager sets. */
const labels = (info: Info, image: Image | null): string[] =>
  Object.entries(info.Config.Labels ?? {})
    .filter(
      ([name, value]) => image?.Config.Labels?.[name] !== value && !/^(com\.docker|raftyard)\./.test(name),
    )
    .map(([name]) => `--label ${name}`);

/** Mounts other than the data directory and the volumes that Docker creates for the image. */
const mounts = (info: Info, dataDir: string): string[] =>
  (info.Mounts ?? [])
    .filter((mount) => mount.Destination !== dataDir && !isAnonymous(mount))
    .map(({ Type, Name, Source, Destination, RW }) =>
      Type === 'tmpfs' ? `--tmpfs ${Destination}` : `-v ${Name ?? Source}:${Destination}${RW ? '' : ':ro'}`,
    );

/** The health check's own parts. Its command may contain a token; times are in nanoseconds. */
function healthCheck({ Healthcheck: own }: Config, image: Image | null): string[] {
  if (own === undefined || own === null) return [];
  const usual = image?.Config.Healthcheck;
  const time = (name: string, key: 'Interval' | 'Timeout' | 'StartPeriod' | 'StartInterval'): string[] =>
    (own[key] ?? 0) === (usual?.[key] ?? 0) ? [] : [`${name} ${(own[key] ?? 0) / 1e9}s`];
  if (own.Test?.[0] === 'NONE') return usual?.Test?.[0] === 'NONE' ? [] : ['--no-healthcheck'];
  return [
    ...(sameWords(words(own.Test), words(usual?.Test)) ? [] : ['--health-cmd']),
    ...time('--health-interval', 'Interval'),
    ...time('--health-timeout', 'Timeout'),
    ...time('--health-start-period', 'StartPeriod'),
    ...time('--health-start-interval', 'StartInterval'),
    ...((own.Retries ?? 0) === (usual?.Retries ?? 0) ? [] : [`--health-retries ${own.Retries ?? 0}`]),
  ];
}

/** `15`, `TERM` and `SIGTERM` are one signal, which Docker sends without the option. */
const signalOf = (written = ''): string =>
  written === '' || written === '15' ? 'TERM' : written.toUpperCase().replace(/^SIG/, '');

/** Options that start, check and stop the process, where they differ from the image's. */
function processOptions(config: Config, image: Image | null): string[] {
  const { User = '', WorkingDir = '', StopSignal, StopTimeout } = config;
  const entrypoint = words(config.Entrypoint);
  return [
    ...(User === '' || User === image?.Config.User ? [] : [`--user ${User}`]),
    ...(image === null ||
    isSecretCheck(entrypoint[0]) ||
    sameWords(entrypoint, words(image.Config.Entrypoint))
      ? []
      : // Its arguments may contain a gossip key; those that are options of the agent are above.
        [`--entrypoint ${entrypoint[0] ?? "''"}`]),
    ...((WorkingDir || '/') === (image?.Config.WorkingDir || '/') ? [] : [`--workdir ${WorkingDir || '/'}`]),
    ...healthCheck(config, image),
    ...(signalOf(StopSignal) === signalOf(image?.Config.StopSignal)
      ? []
      : [`--stop-signal ${StopSignal ?? ''}`]),
    ...(StopTimeout === undefined || StopTimeout === null ? [] : [`--stop-timeout ${StopTimeout}`]),
  ];
}

/** Returns what a container inherits from its image; null if the image was removed. */
export async function imageOfContainer(
  docker: Docker,
  { Image }: Info,
): Promise<Docker.ImageInspectInfo | null> {
  return await orNull(docker.getImage(Image).inspect());
}

/**
 * Returns the agent and `docker run` options that a document cannot represent, without the values of variables and logging options, which
 * may be secrets.
 * @param image see {@link imageOfContainer}
 * @param engine the response to `docker info`
 */
export function unsupportedOptions(
  info: Info,
  image: Image | null,
  engine: EngineDefaults,
  dataDir = usualDataDir(info),
): string[] {
  return [
    ...droppedOptions(agentOptionsOf(info), info.Config.Image),
    // The docker program shuffles variables, and the engine shuffles mounts in each answer: a plan must not depend on either.
    ...variables(info, image).sort(),
    ...labels(info, image),
    ...mounts(info, dataDir).sort(),
    // Raftyard sets the limit of open files on its own containers.
    ...hostOptions(info.HostConfig, engine).filter(
      (option) => info.Config.Labels?.[CLUSTER_LABEL] === undefined || !option.startsWith('--ulimit nofile='),
    ),
    ...processOptions(info.Config, image),
  ];
}

/** Returns the settings of a container that a replacement would lack; for containers that a node may adopt. */
export function adoptionFacts(
  info: Info,
  image: Image | null,
  engine: EngineDefaults,
): Pick<ContainerFacts, 'beyond' | 'dataIn'> {
  const beyond = unsupportedOptions(info, image, engine);
  const dataIn = dataLocation(info, usualDataDir(info));
  return { ...(beyond.length === 0 ? {} : { beyond }), ...(dataIn === undefined ? {} : { dataIn }) };
}
