/** When the tunnel is written by default, and when a plan demands a choice. */
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { joinHosts } from '../../../src/shared/features/inventory/join-hosts.js';
import { documentFromHosts } from '../../../src/shared/features/inventory/new-document.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import { readTopology } from '../../../src/shared/topology/index.js';
import { withNeededTunnel, withTunnelChoice } from '../../../src/shared/topology/tunnel-choice.js';
import { bareFacts } from './fixture.js';

const hostAt = (address: string) => ({ name: `host-${address.replaceAll('.', '-')}`, address });
const documentAt = (addresses: readonly string[], discovery = true): string =>
  documentFromHosts({ name: 'shop', hosts: addresses.map(hostAt), discovery });
const tunnelIn = (text: string) => readTopology(text).topology?.tunnel;
const PUBLIC = ['203.0.113.11', '203.0.113.12'];

describe('a new document', () => {
  it.each([
    [PUBLIC, true],
    [['203.0.113.11'], undefined],
    [['10.0.0.11', '10.0.0.12'], undefined],
    [Array.from({ length: 33 }, (_, index) => `203.0.113.${index + 1}`), undefined],
  ])('for %j has tunnel: %s', (addresses, expected) => {
    const text = withNeededTunnel(documentAt(addresses));
    expect(readTopology(text).topology).toBeDefined();
    expect(tunnelIn(text)).toBe(expected);
  });
});

describe('adding a host', () => {
  const added = (text: string) => tunnelIn(joinHosts(text, [hostAt('203.0.113.13')]));

  it('writes the tunnel when the second joins', () => expect(added(documentAt(['203.0.113.11']))).toBe(true));

  it('keeps a choice, and moves no cluster that already runs at public addresses', () => {
    expect(added(withTunnelChoice(documentAt(['203.0.113.11']), false))).toBe(false);
    expect(added(documentAt(PUBLIC))).toBeUndefined();
  });
});

describe('a plan', () => {
  function hintsOf(text: string): string[] {
    const { topology } = readTopology(text);
    if (topology === undefined) throw new Error(text);
    const { issues } = planApply(topology, bareFacts(topology));
    return issues.flatMap(({ severity, code, hint = '' }) =>
      severity === 'blocker' && code === 'tunnel-unchosen' ? english(hint) : [],
    );
  }

  it('is blocked by service discovery between public addresses, and prints both lines', () => {
    expect(hintsOf(documentAt(PUBLIC))).toEqual([expect.stringMatching(/tunnel: true.*tunnel: false/)]);
  });

  it.each([true, false])(
    'is blocked by public WAN addresses only if services use them: %s',
    (wanServices) => {
      const values = parse(documentAt(['10.0.0.11', '10.0.1.11']));
      const [{ nodes }] = values.datacenters;
      const text = stringify({
        ...values,
        wanServices,
        hosts: values.hosts.map((host: object, index: number) => ({ ...host, advertiseWan: PUBLIC[index] })),
        datacenters: nodes.map((node: object, index: number) => ({ name: `dc${index + 1}`, nodes: [node] })),
      });
      expect(hintsOf(text)).toHaveLength(wanServices ? 1 : 0);
    },
  );

  it.each([
    ['a tunnel', withTunnelChoice(documentAt(PUBLIC), true)],
    ['the choice of none', withTunnelChoice(documentAt(PUBLIC), false)],
    ['no service discovery', documentAt(PUBLIC, false)],
    ['private addresses', documentAt(['10.0.0.11', '10.0.0.12'])],
    ['a lone host', documentAt(['203.0.113.11'])],
  ])('is not blocked with %s', (_, text) => expect(hintsOf(text)).toEqual([]));
});
