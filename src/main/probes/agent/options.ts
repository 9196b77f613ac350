/** Reads the flags with which an agent is started. */
import type Docker from 'dockerode';
import {
  type AgentOption,
  consulCommand,
  imageFamily,
  parseAgentCommand,
} from '../../../shared/consul/index.js';

/** Returns the agent's options in a container's command. */
export const agentOptionsOf = ({
  Path,
  Args,
}: Pick<Docker.ContainerInspectInfo, 'Path' | 'Args'>): readonly AgentOption[] =>
  parseAgentCommand(consulCommand([Path, ...Args]).options);

export const valuesOf = (options: readonly AgentOption[], ...names: string[]): string[] =>
  options.flatMap(({ name, value }) => (names.includes(name) ? (value ?? []) : []));

/** Returns the files and directories that the flags name, as they are written. */
export const configPaths = (options: readonly AgentOption[]): string[] =>
  valuesOf(options, 'config-dir', 'config-file');

/** Returns whether the agent keeps its data in memory. Go reads `0`, `f` and `false` as off. */
export const isDevMode = (options: readonly AgentOption[]): boolean =>
  options.some(({ name, value = 'true' }) => name === 'dev' && !/^(0|f|false)$/i.test(value));

/** Returns the directory of the agent's data in its container; a configuration file may set another one. */
export const usualDataDir = (info: Docker.ContainerInspectInfo): string =>
  valuesOf(agentOptionsOf(info), 'data-dir').at(-1) ?? imageFamily(info.Config.Image).dataDir;
