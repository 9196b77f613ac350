import { describe, expect, it } from 'vitest';
import { english, format } from '../../../src/shared/text/index.js';
import { fromTemplate, readTopology, setField } from '../../../src/shared/topology/index.js';
import { documentSchema } from '../../../src/shared/topology/schema.js';
import { GOOD, spoil } from './documents.js';

const NODES = ['datacenters', 0, 'nodes'] as const;

/** The one finding of a code, in both languages. */
function both(text: string, code: string): readonly string[] {
  const found = readTopology(text).findings.filter((finding) => finding.code === code);
  return found.flatMap(({ message }) => [format(message, 'en'), format(message, 'zh')]);
}

describe('the message of a finding', () => {
  it('has the names and numbers of the document, in the quotes of each language', () => {
    expect(both(spoil([...NODES, 1, 'host'], 'a'), 'host-shared')).toEqual([
      '"a" already runs "node1": two agents cannot use the same ports',
      '“a”上已运行“node1”：两个 agent 不能使用相同的端口',
    ]);
    expect(both(spoil([...NODES, 2, 'role'], 'client'), 'few-servers')).toEqual([
      '"dc1" has 2 servers: the cluster stops if one fails; with 3 it tolerates one failure',
      '“dc1”只有 2 台 server，任一台故障集群即停止；3 台允许 1 台故障',
    ]);
    expect(both(spoil(['raftMultiplier'], 20), 'out-of-range')).toEqual([
      'must be at most 10',
      '不能大于 10',
    ]);
    expect(both(spoil(['hosts', 0, 'name'], undefined), 'missing')).toEqual(['name is missing', '缺少 name']);
    expect(both(spoil(['agentOptions'], ['-server']), 'owned-option')).toEqual([
      '-server is set by Raftyard from the document',
      '-server 由 Raftyard 根据文档设置',
    ]);
  });

  it('ends with a suggested correction', () => {
    expect(both(`${GOOD}firewal: open\n`, 'unknown-key')).toEqual([
      'unknown key "firewal" (did you mean "firewall"?)',
      '未知的键“firewal”（是否指“firewall”？）',
    ]);
    expect(both(spoil(['bootstrap'], 'robst'), 'bad-choice')).toEqual([
      'must be one of: robust, classic (did you mean "robust"?)',
      '只能是以下之一：robust、classic（是否指“robust”？）',
    ]);
    expect(both(`${GOOD}zzz: 1\n`, 'unknown-key')).toEqual(['unknown key "zzz"', '未知的键“zzz”']);
  });

  it('says what a value must be, also of an entry and a mapping', () => {
    const service = (value: object): string => spoil([...NODES, 0, 'services'], [{ name: 'web', ...value }]);
    expect(both(spoil(['name'], 5), 'wrong-type')[0]).toBe('must be text; put it in quotes');
    expect(both(service({ meta: ['a'] }), 'wrong-type')[0]).toBe('must be a mapping (key: value)');
    expect(both(service({ tags: [null] }), 'missing')[0]).toBe('this entry is empty');
    expect(both(service({ tags: Array.from({ length: 1001 }, (_, i) => `t${i}`) }), 'too-many')[0]).toBe(
      'must not have more than 1000 entries',
    );
  });

  it('reaches zod as text', () => {
    const { error } = documentSchema.safeParse({ name: ' ' });
    expect(error?.issues.find(({ path }) => path[0] === 'name')?.message).toMatch(/^" " is not a valid/);
  });

  it('is all in Chinese for the findings of real documents', () => {
    const valid = setField(
      fromTemplate('three', { name: 'x', addresses: ['192.0.2.1', '192.0.2.1', 'h.example'], secure: false }),
      ['bootstrap'],
      'classic',
    );
    const texts = [
      '',
      'a: [',
      '- 1',
      valid,
      setField(valid, ['bootstrap'], 'robst'),
      setField(valid, ['hosts', 0, 'ssh', 'jump'], ['docker01', 'nowhere']),
      setField(valid, ['datacenters', 0, 'nodes', 1, 'role'], 'client'),
      setField(valid, ['workdir'], '/etc'),
    ];
    const messages = texts.flatMap((text) => readTopology(text).findings.map(({ message }) => message));
    expect(messages.length).toBeGreaterThan(15);
    for (const message of messages) {
      expect(format(message, 'zh'), english(message)).toMatch(/[\u4e00-\u9fff]/);
      expect(format(message, 'zh'), english(message)).not.toMatch(/\{\d|“”|^\s|\s{2}|undefined/);
    }
  });
});
