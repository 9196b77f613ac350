/** Validates a configuration with the image's Consul binary. Source: https://developer.hashicorp.com/consul/commands/validate */
import type { ImageFamily } from '../../consul/index.js';
import { has } from '../../versions/index.js';

/** Checks an agent's future configuration in a temporary container; changes nothing on the host. */
export interface ValidateAction {
  readonly kind: 'config-validate';
  readonly image: string;
  /** Consul version of the image; absent if unknown. */
  readonly version?: string;
  /** Hostname of the agent's container. */
  readonly hostname: string;
  readonly command: readonly string[];
  /** Folder on the host whose other files the agent reads too. */
  readonly directory: string;
  /** Raftyard's files, with placeholders for secrets. */
  readonly files: readonly { readonly path: string; readonly template: string }[];
}

/** Returns the arguments of `consul` that check these directories: `configtest` before there was `validate`. */
export const validateArguments = ({ version }: ImageFamily, directories: readonly string[]): string[] =>
  has(version, 'command', 'consul validate')
    ? ['validate', ...directories]
    : ['configtest', ...directories.map((directory) => `-config-dir=${directory}`)];
