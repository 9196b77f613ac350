/** Commands of containers as people start them: which run an agent, and with which options. */
import { describe, expect, it } from 'vitest';
import {
  carriedOptions,
  consulCommand,
  droppedOptions,
  parseAgentCommand,
} from '../../../src/shared/consul/index.js';

describe('the command of a container', () => {
  it.each([
    [['docker-entrypoint.sh', 'agent', '-server'], 'agent', ['-server']],
    [['/bin/consul', 'agent', '-dev'], 'agent', ['-dev']],
    [['/sbin/tini', '--', 'consul', 'agent', '-ui'], 'agent', ['-ui']],
    [['docker-entrypoint.sh', 'consul', 'agent', '-ui'], 'agent', ['-ui']],
    [
      ['/bin/sh', '-c', `exec consul agent -server -advertise '{{ GetInterfaceIP "eth0" }}' -node "a b"`],
      'agent',
      ['-server', '-advertise', '{{ GetInterfaceIP "eth0" }}', '-node', 'a b'],
    ],
    [
      ['docker-entrypoint.sh', 'watch', '-type=key', 'sh', '-c', 'consul agent'],
      'watch',
      ['-type=key', 'sh', '-c', 'consul agent'],
    ],
    [['docker-entrypoint.sh', 'connect', 'proxy'], 'connect', ['proxy']],
    // progrium/consul's entrypoint takes the options at once; a directory named consul is no program.
    [
      ['/bin/start', '-config-dir', '/etc/consul', '-server'],
      undefined,
      ['-config-dir', '/etc/consul', '-server'],
    ],
    [['/usr/local/bin/containerpilot'], undefined, []],
  ])('%j', (argv, command, options) => {
    expect(consulCommand(argv)).toEqual({ ...(command === undefined ? {} : { command }), options });
  });
});

describe('agent options of a container', () => {
  const options = parseAgentCommand([
    ...['-server', '-advertise', '192.0.2.1', '-encrypt=c2VjcmV0', '-hcl', 'acl { tokens { agent = "x" } }'],
    ...[
      '-data-dir=/consul/data',
      '-config-dir=/consul/config',
      '-config-dir=/etc/consul',
      '-log-level',
      'debug',
      '-rejoin',
    ],
    ...['-retry-join', 'provider=aws secret_access_key=x', '-retry-join-wan=192.0.2.9'],
  ]);
  it('are copied to the document if it accepts them', () => {
    expect(carriedOptions(options)).toEqual(['-log-level=debug', '-rejoin']);
  });
  it('are otherwise reported, without secrets', () => {
    expect(droppedOptions(options, 'hashicorp/consul:1.22')).toEqual([
      '-encrypt',
      '-hcl',
      '-config-dir=/etc/consul',
    ]);
  });
});
