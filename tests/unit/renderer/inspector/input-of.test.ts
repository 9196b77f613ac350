import { describe, expect, it } from 'vitest';
import { hostInputOf } from '../../../../src/renderer/features/topology/inspector/fields.js';
import { channels } from '../../../../src/shared/ipc/index.js';

describe('the connection test input for a host', () => {
  it('has the document’s values, and passes request validation', () => {
    const ssh = {
      client: 'openssh',
      user: 'admin',
      port: 2222,
      identity: '~/.ssh/k',
      agent: false,
      password: 'prompt',
      passphrase: 'env:KEY',
      sudoPassword: 'file:~/sudo',
      hostKeys: ['ssh-ed25519 AAAA'],
      jump: ['gate'],
    };
    const made = hostInputOf({ name: 'docker01', address: '192.0.2.1', advertise: '10.0.0.1', ssh });
    expect(made).toEqual({ name: 'docker01', address: '192.0.2.1', ...ssh });
    expect(channels['hosts:test'].request.safeParse({ task: 'test-1', host: made }).success).toBe(true);
  });

  it('is absent without a name or address, and omits an invalid port', () => {
    expect(hostInputOf({ name: 'a', address: '' })).toBeUndefined();
    expect(hostInputOf({ address: 'a' })).toBeUndefined();
    expect(hostInputOf('docker01')).toBeUndefined();
    expect(hostInputOf({ name: 'a', address: 'b', ssh: { port: 70_000 } })).toEqual({
      name: 'a',
      address: 'b',
    });
  });
});
