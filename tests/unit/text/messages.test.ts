import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { hasWords, messagesIn, valuesOf } from '../../../scripts/lib/messages.mjs';
import { zh } from '../../../src/shared/text/chinese.js';
import {
  english,
  format,
  mergeTexts,
  msg,
  plural,
  renderMessages,
  strong,
} from '../../../src/shared/text/index.js';

const source = join(import.meta.dirname, '../../../src');

const sourceOf = (file: string): ts.SourceFile =>
  ts.createSourceFile(file, readFileSync(join(source, file), 'utf8'), ts.ScriptTarget.Latest, true);

const TEMPLATES = readdirSync(source, { recursive: true, encoding: 'utf8' })
  .filter((name) => /\.tsx?$/.test(name))
  .flatMap((name) => messagesIn(sourceOf(name)))
  .map(({ template }) => template);
const CHINESE = new Map(zh);

describe('messages', () => {
  it('all have a Chinese translation', () => {
    expect(TEMPLATES.length).toBeGreaterThan(0);
    expect([...new Set(TEMPLATES)].filter((one) => hasWords(one) && !CHINESE.has(one))).toEqual([]);
  });

  it('have exactly one Chinese entry per source message, and no unused entries', () => {
    const used = new Set(TEMPLATES);
    expect(zh.map(([template]) => template).filter((template) => !used.has(template))).toEqual([]);
  });

  it('have the same values in both languages', () => {
    for (const [template, words] of zh) expect(valuesOf(words), template).toEqual(valuesOf(template));
  });

  it('are English when converted to a string', () => {
    const message = msg`${'root'} could not log in; tried: ${['key a', msg`password`]}`;
    expect(message).toEqual({
      template: '{0} could not log in; tried: {1}',
      values: ['root', ['key a', { template: 'password', values: [] }]],
    });
    expect(`${message}`).toBe('root could not log in; tried: key a, password');
    expect(english('as it is')).toBe('as it is');
  });

  it('list all their subjects when merged', () => {
    const reported = ['node1', 'node2'].map((own) => ({
      text: msg`this restarts ${[own, 'web']}`,
      own: [own],
    }));
    expect(english(mergeTexts(reported))).toBe('this restarts node1, node2, web');
  });

  it('remain translatable when sent to another process', () => {
    const message = structuredClone(msg`${2} of ${3}`);
    expect(english(message)).toBe('2 of 3');
    expect(renderMessages({ hosts: [{ message }], at: 1, none: null })).toEqual({
      hosts: [{ message: '2 of 3' }],
      at: 1,
      none: null,
    });
  });

  it('use the singular only for one', () => {
    const hosts = (n: number) => english(plural(n, msg`1 host`, msg`${n} hosts`));
    expect([0, 1, 2].map(hosts)).toEqual(['0 hosts', '1 host', '2 hosts']);
  });

  it('select a translation by context, and never display the context', () => {
    const catalogue = new Map([
      ['Plan', '计划'],
      ['Plan{#verb}', '生成计划'],
    ]);
    expect(renderMessages([msg`Plan`, msg`Plan{#verb}`], catalogue)).toEqual(['计划', '生成计划']);
    expect(english(msg`Plan{#verb}`)).toBe('Plan');
    expect(english(msg`Plan ${'{#verb}'}`)).toBe('Plan {#verb}');
  });

  it('have no space between Chinese words, but keep it beside names', () => {
    const catalogue = new Map([
      ['{0} on {1}', '{1} 上的 {0}'],
      ['catalog sync', '服务目录同步'],
      ['Done.', '完成。'],
    ]);
    const sync = msg`catalog sync`;
    const texts = [
      msg`${sync} on ${'node1'}`,
      msg`${[sync, 'DNS']} on ${sync}`,
      msg`${'商店'} on ${'node1'}`,
      msg`${msg`Done.`} ${msg`Done.`}`,
    ];
    expect(renderMessages(texts, catalogue)).toEqual([
      'node1 上的服务目录同步',
      '服务目录同步上的服务目录同步、DNS',
      'node1 上的 商店',
      '完成。完成。',
    ]);
  });

  it('use the Chinese terms that operators use', () => {
    const textbook = /领导者|跟随者|法定人数|(?<!主)机密|套接字|您/;
    expect(
      zh.filter(([template, words]) => !template.endsWith('{#synonyms}') && textbook.test(words)),
    ).toEqual([]);
  });

  it('ignore emphasis in plain text', () => {
    expect(english(msg`${strong('node1')} joined`)).toBe('node1 joined');
  });

  it('fall back to English without a translation', () => {
    expect(format({ template: 'a sentence of tomorrow about {0}', values: ['node1'] }, 'zh')).toBe(
      'a sentence of tomorrow about node1',
    );
    expect(format({ template: 'constructor', values: [] }, 'zh')).toBe('constructor');
  });

  it('do not expand placeholders inside a value', () => {
    expect(format(msg`${'{1}'} and ${'{0}'}`, 'en')).toBe('{1} and {0}');
  });
});
