import { readFileSync } from 'node:fs';
import { transformWithOxc } from 'vite';

/** Returns a program of this folder as JavaScript, for Node in a container. */
export async function programText(name: 'application' | 'caller'): Promise<string> {
  const file = `tests/bench/proxies/${name}.ts`;
  return (await transformWithOxc(readFileSync(file, 'utf8'), file)).code;
}
