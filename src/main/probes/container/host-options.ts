/** Lists the `docker run` options in a container's HostConfig that differ from the engine's defaults (Docker 20.10 to 29). */
import type Docker from 'dockerode';

type HostConfig = Docker.ContainerInspectInfo['HostConfig'];

/** The engine's defaults for containers, from `docker info`. */
export interface EngineDefaults {
  readonly LoggingDriver?: string;
  readonly DefaultRuntime?: string;
}

/** Bytes of /dev/shm. */
const SHM_SIZE = 64 * 1024 * 1024;

const several = (name: string, values: readonly string[] | null | undefined): string[] =>
  (values ?? []).map((value) => `${name} ${value}`);
const positive = (name: string, value: number | null | undefined): string[] =>
  value === undefined || value === null || value <= 0 ? [] : [`${name} ${value}`];
const other = (name: string, value: string | null | undefined, usual: readonly string[]): string[] =>
  value === undefined || value === null || value === '' || usual.includes(value) ? [] : [`${name} ${value}`];
const isOn = (name: string, value: boolean | null | undefined): string[] => (value === true ? [name] : []);

interface DeviceLimit {
  readonly Path: string;
  readonly Rate?: number;
  readonly Weight?: number;
}

const deviceLimits = (name: string, limits: unknown): string[] =>
  ((limits ?? []) as readonly DeviceLimit[]).map(
    ({ Path, Rate, Weight }) => `${name} ${Path}:${Rate ?? Weight ?? 0}`,
  );

/** Without a swap option, the engine sets twice the memory limit. */
const swap = ({ Memory = 0, MemorySwap = 0 }: HostConfig): string[] =>
  Memory === 0 || MemorySwap === 0 || MemorySwap === 2 * Memory ? [] : [`--memory-swap ${MemorySwap}`];

const limits = (config: HostConfig): string[] => [
  ...positive('--memory', config.Memory),
  ...swap(config),
  ...positive('--memory-reservation', config.MemoryReservation),
  // Without the option, null or -1.
  ...((config.MemorySwappiness ?? -1) < 0 ? [] : [`--memory-swappiness ${config.MemorySwappiness}`]),
  ...positive('--cpus', (config.NanoCpus ?? 0) / 1e9),
  ...positive('--cpu-shares', config.CpuShares),
  ...positive('--cpu-period', config.CpuPeriod),
  ...positive('--cpu-quota', config.CpuQuota),
  ...other('--cpuset-cpus', config.CpusetCpus, []),
  ...other('--cpuset-mems', config.CpusetMems, []),
  ...positive('--pids-limit', config.PidsLimit),
  ...positive('--blkio-weight', config.BlkioWeight),
  ...deviceLimits('--blkio-weight-device', config.BlkioWeightDevice),
  ...deviceLimits('--device-read-bps', config.BlkioDeviceReadBps),
  ...deviceLimits('--device-write-bps', config.BlkioDeviceWriteBps),
  ...deviceLimits('--device-read-iops', config.BlkioDeviceReadIOps),
  ...deviceLimits('--device-write-iops', config.BlkioDeviceWriteIOps),
  ...(config.Ulimits ?? []).map(({ Name, Soft, Hard }) => `--ulimit ${Name}=${Soft}:${Hard}`),
  ...(config.ShmSize === SHM_SIZE ? [] : positive('--shm-size', config.ShmSize)),
  ...other('--cgroup-parent', config.CgroupParent, []),
  ...isOn('--oom-kill-disable', config.OomKillDisable),
  ...((config.OomScoreAdj ?? 0) === 0 ? [] : [`--oom-score-adj ${config.OomScoreAdj}`]),
];

/** Report only the names of logging options: some values are tokens. */
const logging = ({ LogConfig }: HostConfig, { LoggingDriver = '' }: EngineDefaults): string[] => [
  ...other(
    '--log-driver',
    LogConfig?.Type,
    LoggingDriver === '' ? ['json-file', 'local', 'journald'] : [LoggingDriver],
  ),
  ...Object.keys(LogConfig?.Config ?? {}).map((name) => `--log-opt ${name}`),
];

const rights = (config: HostConfig, { DefaultRuntime = 'runc' }: EngineDefaults): string[] => [
  ...isOn('--privileged', config.Privileged),
  ...isOn('--read-only', config.ReadonlyRootfs),
  ...isOn('--init', config.Init),
  ...several('--cap-add', config.CapAdd),
  ...several('--cap-drop', config.CapDrop),
  ...several('--security-opt', config.SecurityOpt),
  ...several('--group-add', config.GroupAdd),
  ...((config.Devices ?? []) as { PathOnHost: string }[]).map(({ PathOnHost }) => `--device ${PathOnHost}`),
  ...several('--device-cgroup-rule', config.DeviceCgroupRules),
  ...isOn('--gpus', (config.DeviceRequests ?? []).length > 0),
  ...other('--pid', config.PidMode, []),
  // Engines before 19.03 default to shareable, and later ones can be configured to.
  ...other('--ipc', config.IpcMode, ['private', 'shareable']),
  ...other('--uts', config.UTSMode, []),
  ...other('--runtime', config.Runtime, ['runc', DefaultRuntime]),
];

const network = (config: HostConfig): string[] => [
  ...other('--net', config.NetworkMode, ['host']),
  ...Object.entries((config.PortBindings ?? {}) as Record<string, { HostIp?: string; HostPort?: string }[]>)
    .flatMap(([inner, places]) =>
      (places ?? []).map(({ HostIp = '', HostPort = '' }) =>
        [HostIp, HostPort, inner].filter((part) => part !== '').join(':'),
      ),
    )
    .map((binding) => `-p ${binding}`),
  ...several('--dns', config.Dns),
  ...several('--dns-option', config.DnsOptions),
  ...several('--dns-search', config.DnsSearch),
  ...several('--add-host', config.ExtraHosts),
  ...Object.entries(config.Sysctls ?? {}).map(([name, value]) => `--sysctl ${name}=${value}`),
  ...Object.keys(config.Tmpfs ?? {}).map((path) => `--tmpfs ${path}`),
  ...Object.entries(config.StorageOpt ?? {}).map(([name, value]) => `--storage-opt ${name}=${value}`),
];

/** A new container is always restarted. `no` is also what Docker sets without the option. */
const restart = ({ RestartPolicy }: HostConfig): string[] => {
  const { Name = '', MaximumRetryCount: most = 0 } = RestartPolicy ?? {};
  return other('--restart', most > 0 ? `${Name}:${most}` : Name, ['always', 'no']);
};

/** Returns the options that a container created by Raftyard would lack; without the values of logging options, which may be secrets. */
export const hostOptions = (config: HostConfig, engine: EngineDefaults): string[] => [
  ...limits(config),
  ...logging(config, engine),
  ...rights(config, engine),
  ...network(config),
  ...restart(config),
];
