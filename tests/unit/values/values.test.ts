import { describe, expect, it } from 'vitest';
import { durationText } from '../../../src/shared/text/index.js';
import {
  addressOf,
  compareVersions,
  durationMs,
  endpoint,
  isImageReference,
  isPort,
  isSecretReference,
  isSshAddress,
  isUserName,
  measuredMs,
  parseEndpoint,
  parseImage,
  parseLogin,
  parseSecretReference,
  parseVersion,
  versionNamed,
} from '../../../src/shared/values/index.js';

describe('an endpoint', () => {
  it('returns its address, for IPv4 and IPv6', () => {
    for (const address of ['10.0.0.1', 'fd00::11', 'consul.example'])
      expect(addressOf(endpoint(address, 8300))).toBe(address);
    expect(['[FD00:0::11]:8300', 'fd00::11', '10.0.0.1', ''].map(addressOf)).toEqual([
      'fd00::11',
      'fd00::11',
      '10.0.0.1',
      '',
    ]);
  });

  it('is refused if the port cannot be distinguished from the address', () => {
    expect(['::1', 'a b', '[web]', '[::1]x', 'h:', ''].map(parseEndpoint)).toEqual(Array(6).fill(undefined));
    expect(['1', '65535', '0', '65536', '-1', '1e3', ''].map(isPort)).toEqual([
      true,
      true,
      ...Array(5).fill(false),
    ]);
  });
});

describe('a login', () => {
  it('is read as ssh reads it', () => {
    expect(parseLogin('root@gate.example:2222')).toEqual({
      user: 'root',
      address: 'gate.example',
      port: '2222',
    });
    expect(parseLogin('ssh://root@10.0.0.1:22')).toEqual({ user: 'root', address: '10.0.0.1', port: '22' });
    expect(parseLogin('ssh://bob%40corp@gate/')).toEqual({ user: 'bob@corp', address: 'gate' });
    expect(parseLogin('bob@corp@gate')).toEqual({ user: 'bob@corp', address: 'gate' });
    expect(parseLogin('ops@web1#22@bastion')).toEqual({ user: 'ops@web1#22', address: 'bastion' });
    expect(parseLogin('fd00::1')).toEqual({ address: 'fd00::1' });
    expect(parseLogin('root@[fd00::1]:2222')).toEqual({ user: 'root', address: 'fd00::1', port: '2222' });
    expect(['@gate', 'a b@gate', '[servers]', 'gate:ssh', ''].map(parseLogin)).toEqual(
      Array(5).fill(undefined),
    );
  });

  it('accepts Linux and directory service user names', () => {
    expect(['root', 'ACME\\bob', 'bob@acme', 'svc$', '_x', 'ops@web1#22', 'a'].every(isUserName)).toBe(true);
    expect(['', '-x', '#x', 'a b', 'a;b', 'root:pw', 'a$(id)', 'a\\', '%h'].some(isUserName)).toBe(false);
  });

  it('accepts an address, a host name, or an alias from ~/.ssh/config', () => {
    const aliases = [
      'host_a',
      'diag-pv_navi21_001',
      '_gateway',
      '生产1',
      'prod/web1',
      '01.prod.example',
      'i-0a+b',
    ];
    expect([...aliases, '10.0.0.1', 'fd00::1', 'web1.'].every(isSshAddress)).toBe(true);
    const others = [
      '',
      '-oProxyCommand=id',
      '*',
      'web?',
      '!web',
      'a,b',
      'a b',
      '$(id)',
      'a;b',
      '`id`',
      '%h',
      'a..b',
    ];
    expect([...others, '10.0.0', '256.1.1.1', '10.0.0.0/24', 'a@b', 'a:b'].some(isSshAddress)).toBe(false);
  });
});

describe('an image reference', () => {
  const digest = `sha256:${'a'.repeat(64)}`;

  it('is parsed as Docker parses it', () => {
    expect(parseImage('localhost:5000/a/b:1.2')).toEqual({
      registry: 'localhost:5000',
      path: 'a/b',
      tag: '1.2',
    });
    expect(parseImage('docker.io/library/consul')).toEqual({ registry: '', path: 'consul' });
    // Only Docker Hub omits it.
    expect(parseImage('registry.example/library/consul').path).toBe('library/consul');
    expect(parseImage(`c:t@${digest}`)).toEqual({ registry: '', path: 'c', tag: 't', digest });
  });

  it('is refused where Docker refuses it', () => {
    expect(['consul', `r.example:5000/a/b:1@${digest}`].every(isImageReference)).toBe(true);
    expect(['', 'Consul', 'a b', 'consul:', 'a'.repeat(256), 'a'.repeat(64)].some(isImageReference)).toBe(
      false,
    );
  });

  it('names a version by its tag, and progrium/consul without one', () => {
    expect(
      [
        'hashicorp/consul:1.22',
        'acme/consul:1.21.4-criteo3',
        'hashicorp/consul-enterprise:1.21.4-ent',
        'progrium/consul',
        'progrium/consul:consul-0.4',
        'hashicorp/consul',
        'acme/consul:prod',
      ].map(versionNamed),
    ).toEqual(['1.22', '1.21.4', '1.21.4', '0.5.2', '0.4', undefined, undefined]);
  });
});

describe('a version', () => {
  const compared = (a: string, b: string): number | undefined => {
    const [one, other] = [parseVersion(a), parseVersion(b)];
    return one === undefined || other === undefined ? undefined : Math.sign(compareVersions(one, other));
  };

  it('of a custom build is the release that it was built from', () => {
    for (const own of ['1.21.4+ent', '1.21.4-ent', '1.21.4-criteo3', 'v1.21.4', '1.21'])
      expect(compared(own, '1.21.4'), own).toBe(0);
    expect(compared('1.21.4-criteo3', '1.21.5')).toBe(-1);
    expect(compared('2.0.3', '1.22.7')).toBe(1);
    expect(compared('1.10.0', '1.9.17')).toBe(1);
    expect(compared('latest', '1.9')).toBeUndefined();
  });
});

describe('a duration', () => {
  it('is read as Go reads it', () => {
    expect(
      ['1m30s', '1.5h', '.5s', '0', '0s', '15.5ms', '1m2.5s', '1h0m0s', '250µs'].map(durationMs),
    ).toEqual([90_000, 5_400_000, 500, 0, 0, 15.5, 62_500, 3_600_000, 0.25]);
    for (const wrong of ['', '10', 's', '10 s', '-1s', '1d', '1s2', 'never'])
      expect(durationMs(wrong), wrong).toBeUndefined();
    expect(['15.3456ms', 'never'].map(measuredMs)).toEqual([15.3, null]);
  });

  it('is formatted for display', () => {
    expect([4, 949, 950, 2140, 59_499, 59_960, 72_000].map(durationText)).toEqual([
      '4 ms',
      '949 ms',
      '0.9 s',
      '2.1 s',
      '59.5 s',
      '1 min 0 s',
      '1 min 12 s',
    ]);
  });
});

describe('a reference to a secret', () => {
  it('is never the secret', () => {
    expect(['prompt', 'env:SSH_PASSWORD', 'file:~/a b'].every(isSecretReference)).toBe(true);
    expect(['hunter2', 'env:', 'env:A-B', 'file:', 'file: x', 'Prompt', ''].some(isSecretReference)).toBe(
      false,
    );
    expect(parseSecretReference('file:C:\\keys:x')).toEqual({ kind: 'file', target: 'C:\\keys:x' });
    expect(parseSecretReference('hunter2')).toBeUndefined();
  });
});
