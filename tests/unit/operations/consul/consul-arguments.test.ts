import { describe, expect, it } from 'vitest';
import { consulCall } from '../../../../src/shared/operations/consul/consul-arguments.js';

const call = (line: string) => consulCall(line.split(' '));

describe('consulCall', () => {
  it.each([
    'members -wan',
    'kv get -recurse config/',
    'operator raft list-peers -stale',
    'kv',
    'kv put -h',
    'leave -help',
    '--version',
    'maint',
    'watch -type=key -key=a',
    'watch -stale -type key -key a',
  ])('treats %j as read-only', (line) => {
    expect(call(line).readOnly).toBe(true);
  });

  it.each([
    'kv put a b',
    'kv put get',
    'kv delete a -h',
    'maint -enable',
    'watch -type=key -key=a ./handler',
    'watch -stale ./handler',
    'watch -type=key -- ./handler',
    'lock a true',
    'operator raft remove-peer -id=1',
    'acl token list',
    'resource apply -f -',
    'kv later-subcommand',
    '-v kv put a b',
  ])('does not treat %j as read-only', (line) => {
    expect(call(line).readOnly).toBe(false);
  });

  it('knows the commands whose token the agent keeps', () => {
    const keeping = ['services register web.json', 'maint -service=web -enable', 'maint --enable=true'];
    const others = [
      'services register -h',
      'services deregister -id web',
      'maint -disable',
      'kv put -enable',
    ];
    expect([...keeping, ...others].filter((line) => call(line).leavesToken)).toEqual(keeping);
  });

  it('does not split one argument into two words', () => {
    expect(consulCall(['kv get', 'a'])).toMatchObject({ name: '', readOnly: false });
  });

  it.each([
    ['kv put password hunter2', 'kv put'],
    ['acl set-agent-token agent hunter2', 'acl set-agent-token'],
    ['acl token create -secret=hunter2', 'acl token create'],
    ['kv hunter2', 'kv'],
    ['hunter2', ''],
  ])('names %j without its arguments', (line, name) => {
    expect(call(line).name).toBe(name);
  });

  it.each([
    'members -token=hunter2',
    'members --token hunter2',
    'kv get -token-file=/a b',
    'info -http-addr=a:1',
  ])('refuses the flag of %j without repeating its value', (line) => {
    expect(() => call(line)).toThrow(/^-(token|token-file|http-addr) is not passed on to Consul$/);
  });

  it.each(['leave', 'agent -dev', 'snapshot restore /tmp/a'])('refuses %j', (line) => {
    expect(() => call(line)).toThrow('Raftyard does not run consul');
  });

  it.each([
    ['kv put a -', true],
    ['acl policy create -name=a -rules=-', true],
    ['services register /dev/stdin', true],
    ['lock -pass-stdin a cat', true],
    ['resource apply', true],
    ['kv put a b', false],
    ['kv get a', false],
  ])('%j reads standard input: %j', (line, reads) => {
    expect(call(line).readsInput).toBe(reads);
  });
});
