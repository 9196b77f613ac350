/** Differences between Consul images: the entrypoint determines which arguments a container needs. */
import { familyOf, type ImageFamilyName, versionNamed } from '../values/consul-image.js';
import { has, mayBeConsul } from '../versions/index.js';

export interface ImageFamily {
  readonly family: ImageFamilyName;
  /** Consul version found on a host, else from a tag that can be one (`1.22`, `1.22.1`, not `2024.1`); absent if unknown. */
  readonly version?: string;
  /** The agent's data directory in the container. */
  readonly dataDir: string;
  /** Configuration directory that the entrypoint passes to the agent. */
  readonly configDir?: string;
  /** Arguments before the agent's own options. */
  readonly commandPrefix: readonly string[];
  /** Whether `-data-dir` is required. */
  readonly needsDataDir: boolean;
  /** Whether HTTP and DNS listen on every address by default. */
  readonly listensEverywhere: boolean;
  /** Whether the web UI is enabled by default. */
  readonly hasUi: boolean;
  /** The option that sets the datacenter. */
  readonly datacenterFlag: '-dc' | '-datacenter';
  /** Whether this Consul supports the `performance` block (since 0.7). */
  readonly readsPerformance: boolean;
}

/**
 * Returns the family of an image, derived from its name, and its version.
 *
 * - `progrium`: `progrium/consul` in any registry. Its entrypoint runs `consul agent -config-dir=/config "$@"` with data in /data, UI and
 *   DNS (port 53) on every address.
 * - `hashicorp`: `hashicorp/consul` in any registry (also `consul-enterprise`), and Docker Hub's former official image `consul`. With
 *   `agent` as first argument, its entrypoint adds the data and configuration directories.
 * - `plain`: any other image; its entrypoint is assumed to be the consul binary.
 *
 * @param found Version found on a host; the tag is only the fallback. Ignored for progrium/consul, which is frozen: its version follows
 *   from its name.
 */
export function imageFamily(reference: string, found?: string): ImageFamily {
  const family = familyOf(reference);
  const tag = versionNamed(reference);
  // Tags of other repositories are not necessarily Consul versions.
  const named = family === 'plain' && tag !== undefined && !mayBeConsul(tag) ? undefined : tag;
  const version = found ?? named;
  if (family === 'progrium')
    return {
      family: 'progrium',
      ...(named === undefined ? {} : { version: named }),
      dataDir: '/data',
      configDir: '/config',
      commandPrefix: [],
      needsDataDir: false,
      listensEverywhere: true,
      hasUi: true,
      datacenterFlag: '-dc',
      readsPerformance: false,
    };
  const hashicorp = family === 'hashicorp';
  return {
    family,
    ...(version === undefined ? {} : { version }),
    dataDir: '/consul/data',
    ...(hashicorp ? { configDir: '/consul/config' } : {}),
    commandPrefix: ['agent'],
    needsDataDir: !hashicorp,
    listensEverywhere: false,
    hasUi: false,
    datacenterFlag: has(version, 'flag', 'datacenter') ? '-datacenter' : '-dc',
    readsPerformance: has(version, 'key', 'performance'),
  };
}
