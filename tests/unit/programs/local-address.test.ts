/** The decisions of the guard about the routes that keep an address local. */
import { describe, expect, it } from 'vitest';
import { guardFiles, guardLayout } from '../../../src/shared/capabilities/port-guard/desired/guard.js';
import { POSIX_SHELLS, StubbedHost } from './stubbed-host.js';

const LAYOUT = guardLayout('0a1b2c3d-0000-4000-8000-000000000000', '/opt/consul');
const [OLD, NEW, IPV6] = ['203.0.113.1', '203.0.113.2', '2001:db8::2'];
const OF_OTHERS = [
  'local 127.0.0.1 proto kernel scope host src 127.0.0.1',
  'local 203.0.113.9 scope host metric 7',
];

/** Keeps the routes as `ip` lists them. */
const IP = `case "$1 $2" in
  '-4 route') grep -v : /run/routes ;;
  '-6 route') grep : /run/routes | sed 's/$/ pref medium/' ;;
  'route replace') grep -q "^local $4 " /run/routes || echo "local $4 scope host metric $8" >>/run/routes ;;
  'route del') sed -i "/^local $4 scope host metric $8$/d" /run/routes ;;
esac`;

describe.each(POSIX_SHELLS)('under %s, the guard', (shell) => {
  // biome-ignore format: one case per line
  it.each<[string, string[], string[], string[], string, number, string[]]>([
    ['adds a route for each address', [], [NEW, IPV6], [], IP, 0, [NEW, IPV6]],
    ['changes nothing in a second run', [NEW], [NEW], [], IP, 0, [NEW]],
    ['replaces the route of a former address', [OLD, IPV6], [NEW], [], IP, 0, [NEW]],
    ['fails if it cannot add a route, and keeps the former one', [OLD], [NEW], [], `[ $2 != replace ] && ${IP}`, 1, [OLD]],
    ['finds its route', [NEW], [NEW], ['--check'], IP, 0, [NEW]],
    ['misses one of its routes', [OLD], [OLD, NEW], ['--check'], IP, 1, [OLD]],
    ['removes its routes', [OLD, IPV6], [NEW], ['--remove'], IP, 0, []],
    ['fails if it cannot remove a route', [NEW], [NEW], ['--remove'], `[ $2 != del ] && ${IP}`, 1, [NEW]],
  ])('%s', async (_, before, local, args, ip, code, after) => {
    const host = new StubbedHost(shell);
    const run = (addresses: string[], words: string[]) => {
      host.write(LAYOUT.script, guardFiles(LAYOUT, { bridge: 'docker0', api: false, local: addresses })[0].content);
      return host.run(LAYOUT.script, words);
    };
    host.write('/var/lib/started', '');
    host.write('/run/routes', OF_OTHERS.map((line) => `${line}\n`).join(''));
    host.stub({ ip: IP });
    await run(before, []);
    host.stub({ ip });
    expect((await run(local, args)).code).toBe(code);
    const routes = host.read('/run/routes')?.trim().split('\n') ?? [];
    expect(routes.slice(0, OF_OTHERS.length)).toEqual(OF_OTHERS);
    expect(routes.slice(OF_OTHERS.length).map((line) => line.split(' ')[1])).toEqual(after);
  });
});
