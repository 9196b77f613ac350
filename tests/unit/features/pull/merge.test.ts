import { describe, expect, it } from 'vitest';
import { diffLines, mergeDocuments, recoverDocument } from '../../../../src/shared/features/pull/index.js';
import { sshSettings } from '../../../../src/shared/topology/index.js';
import {
  ADD_HOST,
  ADD_NODE,
  changed,
  expanded,
  ID,
  SCRIPT_CHECK,
  SHOP,
  topologyOf,
  UPGRADE,
} from './documents.js';

type Edits = readonly (readonly [string, string])[];

const BOB: Edits = [
  ['user: alice', 'user: bob'],
  ['.ssh/alice', '.ssh/bob'],
];

describe.each([
  ['as written', (text: string) => text],
  ['expanded', expanded],
])('merging a revision that is %s', (_, stored) => {
  const merge = (theirs: Edits, ours: Edits = [], side?: 'ours' | 'theirs') =>
    mergeDocuments(
      { base: stored(SHOP), ours: changed(SHOP, ...ours), theirs: stored(changed(SHOP, ...BOB, ...theirs)) },
      () => side,
    );

  it.each<[string, Edits]>([
    ['nothing but their SSH settings', []],
    ['a value in quotes', [UPGRADE]],
    ['a new node and host', [ADD_NODE, ADD_HOST]],
    ['a new setting', [['.ssh/alice\n', '.ssh/alice\nprometheus: true\n']]],
    ['a key in brackets', [['acl: true}', 'acl: true, tls: true}']]],
    ['a removed key in brackets', [['gossip: true, ', '']]],
    ['a role', [['host: b}', 'host: b, role: client}']]],
    ['a new application', [['[a, b]\n', '[a, b]\n  - name: api\n']]],
    ['a removed application', [['\napplications:\n  - name: web\n    hosts: [a, b]', '']]],
    ['a client of a group', [['17]"]', '17]", 192.0.2.30]']]],
    ['an option of a group', [['17]"]\n', '17]"]\n        agentOptions:\n          - -log-level=debug\n']]],
  ])('changes only the lines for %s', (__, edits) => {
    const ours = edits.map(([old, text]) => [old, text] as const);
    const theirs = edits.map(
      ([old, text]) => [old.replace('alice', 'bob'), text.replace('alice', 'bob')] as const,
    );
    const { text, conflicts, sensitive, kept } = merge(theirs);
    expect(text.replace(/\n+/g, '\n')).toBe(changed(SHOP, ...ours).replace(/\n+/g, '\n'));
    expect({ conflicts, sensitive, kept }).toEqual({ conflicts: [], sensitive: [], kept: [] });
  });

  it('keeps our edits, and names them', () => {
    const ours: Edits = [
      ['name: shop', 'name: store # renamed'],
      ['[a, b]', '[a]'],
    ];
    const { text, kept } = merge([UPGRADE, ['[a, b]', '[a, b, c]']], ours);
    expect(text).toBe(changed(SHOP, ...ours, UPGRADE, ['[a]', '[a, c]']));
    expect(kept.map(({ key }) => key)).toEqual(['name', 'applications[web].hosts']);
  });

  it('takes a client out of a range when it leaves or changes', () => {
    const { text } = merge([['"192.0.2.[11:17]"', '"192.0.2.[11:13]", "192.0.2.[15:17]"']]);
    expect(text).toContain('addresses: ["192.0.2.[11:13]", "192.0.2.[15:17]"]');
  });

  it('lets both sides add clients to one group', () => {
    const { text } = merge([['11:17', '11:18']], [['17]"]', '17]", 192.0.2.40]']]);
    expect(text).toContain('["192.0.2.[11:17]", 192.0.2.40, 192.0.2.18]');
  });

  it('stops at a conflict with both values, and continues once one is chosen', () => {
    const ours: Edits = [['consul:1.21', 'consul:1.20']];
    const theirs = [UPGRADE, ADD_NODE, ADD_HOST];
    expect(merge(theirs, ours)).toMatchObject({
      text: changed(SHOP, ...ours),
      open: [{ key: 'image', ours: 'hashicorp/consul:1.20', theirs: 'hashicorp/consul:1.22' }],
    });
    expect(merge(theirs, ours, 'ours').text).toBe(changed(SHOP, ...ours, ADD_NODE, ADD_HOST));
    expect(merge(theirs, ours, 'theirs').text).toBe(changed(SHOP, ...theirs));
  });

  it('reports an entry that they removed and we changed', () => {
    const { open } = merge([['applications:\n  - name: web\n    hosts: [a, b]\n', '']], [['[a, b]', '[a]']]);
    expect(open).toEqual([{ key: 'applications[web]', ours: '{"name":"web","hosts":["a"]}', theirs: null }]);
  });

  it('refuses a result that is not valid', () => {
    const ours: Edits = [[ADD_NODE[0], ADD_NODE[1].replace('n4', 'n5')], ADD_HOST];
    expect(() => merge([ADD_NODE, ADD_HOST], ours)).toThrow(/do not fit together/);
  });

  it('keeps our address for SSH, and our jump host', () => {
    const ours: Edits = [
      [
        'address: 192.0.2.1\n',
        'address: alias\n    advertise: 192.0.2.1\n    ssh: {jump: [gate]}\n  - {name: gate, address: gate.example}\n',
      ],
    ];
    const mine = changed(SHOP, ...ours);
    const { text } = mergeDocuments({
      base: stored(mine),
      ours: mine,
      theirs: stored(changed(SHOP, UPGRADE)),
    });
    expect(text).toBe(changed(mine, UPGRADE));
  });

  it.each<[string, Edits, string[]]>([
    [
      'a login to a new host',
      [ADD_NODE, [ADD_HOST[0], `${ADD_HOST[1]}    ssh: {client: openssh, password: env:KEY}\n`]],
      ['ssh hosts[d].ssh.client', 'secret-reference hosts[d].ssh.password'],
    ],
    ['another address', [['192.0.2.3', '192.0.2.33']], ['ssh hosts[c].address']],
    [
      'a token',
      [
        ['192.0.2.3\n', '192.0.2.3\n    token: file:/etc/token\n'],
        ['secure: {gossip: true, acl: true}\n', ''],
        ['applications:\n  - name: web\n    hosts: [a, b]\n', ''],
      ],
      ['secret-reference hosts[c].token'],
    ],
    [
      'a registry login',
      [['name: shop\n', 'name: shop\npull: {user: u, password: env:KEY}\n']],
      ['secret-reference pull'],
    ],
    [
      'a script check',
      SCRIPT_CHECK,
      ['command scriptChecks', 'command datacenters[dc1].nodes[n1].services[db].checks'],
    ],
    [
      'a watch',
      [
        [
          'name: shop\n',
          'name: shop\nscriptChecks: true\nconfig: {watches: [{type: nodes, args: [/bin/true]}]}\n',
        ],
      ],
      ['command config', 'command scriptChecks'],
    ],
    [
      'an option that allows commands',
      [['name: shop\n', 'name: shop\nagentOptions: [-enable-script-checks]\n']],
      ['command agentOptions'],
    ],
    ['an image from elsewhere', [['hashicorp/', 'other/']], ['command image']],
  ])('needs consent for %s', (__, theirs, expected) => {
    expect(merge(theirs).sensitive.map(({ kind, key }) => `${kind} ${key}`)).toEqual(expected);
  });

  it('ignores their SSH settings for our hosts', () => {
    expect(merge([['{port: 2222}', '{port: 1, password: env:KEY}']])).toMatchObject({
      text: SHOP,
      sensitive: [],
    });
  });

  it('without a base, adds what only they have, and asks about the rest', () => {
    const theirs = stored(changed(SHOP, ADD_NODE, ADD_HOST));
    expect(mergeDocuments({ base: undefined, ours: SHOP, theirs }).text).toBe(
      changed(SHOP, ADD_NODE, ADD_HOST),
    );
    const ours = changed(SHOP, UPGRADE, ['[a, b]\n', '[a, b]\n  - name: revoked\n']);
    const { open } = mergeDocuments({ base: undefined, ours, theirs });
    expect(open.map(({ key }) => key)).toEqual(['image', 'applications[revoked]']);
  });
});

describe('mergeDocuments', () => {
  it.each(['\r\n', '\r'])('keeps the line ending %j', (eol) => {
    const theirs = changed(
      SHOP,
      ADD_NODE,
      ADD_HOST,
      ['      - {name: n2, host: b}\n', ''],
      ['[a, b]', '[a]'],
    );
    const { text } = mergeDocuments({ base: SHOP, ours: SHOP.replaceAll('\n', eol), theirs });
    expect(text).toBe(theirs.replaceAll('\n', eol));
  });

  it('follows a new primary datacenter', () => {
    const second = '  - name: dc0\n    nodes:\n      - name: m1\n        host: d\n        role: server\n';
    const theirs = changed(SHOP, ['datacenters:\n', `datacenters:\n${second}`], ADD_HOST);
    expect(mergeDocuments({ base: SHOP, ours: SHOP, theirs }).text).toBe(theirs);
  });

  it.each([
    ['another ID', changed(SHOP, ['5b0d', '6b0d']), /has the ID 6b0d/],
    ['no ID', changed(SHOP, [`id: ${ID}\n`, '']), /id is missing/],
    ['too much text', `${SHOP}#${'x'.repeat(5_000_000)}`, /larger than/],
  ])('refuses a document with %s', (_, theirs, message) => {
    expect(() => mergeDocuments({ base: SHOP, ours: SHOP, theirs })).toThrow(message);
    expect(() => recoverDocument(theirs, ID, sshSettings())).toThrow(message);
  });
});

describe('recoverDocument', () => {
  it('uses our key, and asks about the other SSH settings', () => {
    const { text, sensitive } = recoverDocument(
      SHOP,
      ID,
      sshSettings({ user: 'alice', identity: '/new/key' }),
    );
    expect(text).toBe(changed(SHOP, ['~/.ssh/alice', '/new/key']));
    expect(sensitive).toEqual([{ kind: 'ssh', key: 'hosts[b].ssh.port', value: '2222' }]);
  });

  it('removes control characters from comments', () => {
    const { text } = recoverDocument(changed(SHOP, ['# end', '# \x1b[2Jend\u202e']), ID, sshSettings());
    expect(text).toBe(SHOP);
    expect(topologyOf(text).id).toBe(ID);
    expect(diffLines('', '# \x1b[2Ja\n')).toEqual(['@@ -1,0 +1,1 @@', '+# a']);
  });
});
