import { describe, expect, it } from 'vitest';
import { mergeVersions } from '../../../../src/shared/features/pull/file.js';
import { changed, ID, SHOP } from './documents.js';

type Edit = readonly [string, string];
const merge = (base: string, ours: Edit[], theirs: Edit[]) =>
  mergeVersions(base, changed(base, ...ours), changed(base, ...theirs));

const LABEL: Edit = ['name: shop', 'name: shop\nlabel: staging'];
const IMAGE: Edit = ['consul:1.21', 'consul:1.20'];
const PORT: Edit = ['port: 2222', 'port: 2200'];
const USER: Edit = ['user: alice', 'user: bob'];
const COMMENT: Edit = ['# rack 1', '# rack 7'];
const EXPECT: Edit = ['applications:', 'expect: [https://shop.example/]\napplications:'];

describe('merging two versions of a file', () => {
  it('merges services of different nodes on one line', () => {
    const base = `raftyard: 1\nid: ${ID}\nname: shop\nimage: hashicorp/consul:1.21\ndatacenters:
  - name: dc1
    nodes: [ { name: n1, host: a, services: [ { name: web, port: 80 } ] }, { name: n3, host: b, services: [ { name: api, port: 90 } ] } ]
hosts: [ { name: a, address: 192.0.2.1 }, { name: b, address: 192.0.2.2 } ]\n`;
    const [web, api]: [Edit, Edit] = [
      ['port: 80', 'port: 81'],
      ['port: 90', 'port: 91'],
    ];
    expect(merge(base, [web], [api])).toBe(changed(base, web, api));
  });

  it.each([[PORT], [USER], [COMMENT], [EXPECT]])('keeps %j from either side', (edit) => {
    for (const merged of [merge(SHOP, [LABEL, edit], [IMAGE]), merge(SHOP, [LABEL], [IMAGE, edit])])
      for (const [, text] of [edit, IMAGE, ['', 'label: staging']]) expect(merged).toContain(text);
  });

  it('gives no result instead of losing a value, an SSH setting or a comment', () => {
    expect(merge(SHOP, [IMAGE], [['consul:1.21', 'consul:1.19']])).toBeNull();
    expect(merge(SHOP, [PORT], [USER])).toBeNull();
    expect(
      merge(SHOP, [EXPECT], [['applications:', 'expect: [{ service: web }]\napplications:']]),
    ).toBeNull();
    expect(merge(SHOP, [COMMENT], [['# end', '# the end']])).toBeNull();
    expect(merge(SHOP, [['host: c', 'host: missing']], [IMAGE])).toBeNull();
  });
});
