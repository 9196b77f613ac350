/** Programs from conda-forge, kept in the cache directory. Needs micromamba. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cachePath } from '../../src/main/range/paths.js';

export const COMPOSE = 'docker-compose=5.5.1';
export const CADDY = 'caddy=2.11.2';

/**
 * Installs a package unless its file is already there; returns the path of that file.
 * @param spec `NAME=VERSION`
 * @param file path of a file in the package
 * @param platform conda's name of another platform, such as `win-64`
 */
export async function condaFile(spec: string, file: string, platform?: string): Promise<string> {
  const other = platform === undefined ? [] : [platform];
  const prefix = join(cachePath(), 'programs', [spec.replace('=', '-'), ...other].join('-'));
  const path = join(prefix, file);
  const options = ['--override-channels', '-c', 'conda-forge', ...other.map((name) => `--platform=${name}`)];
  if (!existsSync(path))
    await promisify(execFile)('micromamba', ['create', '-y', '-q', '-p', prefix, ...options, spec]);
  return path;
}
