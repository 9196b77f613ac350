import { describe, expect, it } from 'vitest';
import { planImages } from '../../../src/shared/operations/copy-images/plan.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planUpgradePath, type UpgradePath } from '../../../src/shared/plan/index.js';
import { imageAt } from '../../../src/shared/plan/upgrade.js';
import { renderMessages } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from './fixture.js';

const FULL = { gossip: true, tls: true, acl: true };

const running = (...versions: readonly string[]): readonly string[] => versions;

const stopsOf = ({ stops }: UpgradePath): readonly string[] => stops.map(({ version }) => version);

describe('the upgrade path', () => {
  it('includes every intermediate version that Consul requires, from the document’s repository', () => {
    const topology = threeServers({ image: 'registry.example:5000/hashicorp/consul:1.8.7' });
    const upgradePath = planUpgradePath(topology, running('1.8.7'), '1.14.11');
    expect(stopsOf(upgradePath)).toEqual(['1.10.12', '1.12.9', '1.14.11']);
    expect(upgradePath.stops[1]?.image).toBe('registry.example:5000/hashicorp/consul:1.12.9');
  });

  it('lists the changes that affect this cluster at the version that introduces them', () => {
    const topology = threeServers({
      image: 'hashicorp/consul:1.8.7',
      agentOptions: ['-join=192.0.2.1', '-log-level=debug'],
      secure: FULL,
    });
    const { stops } = planUpgradePath(topology, running('1.8.7'), '1.16.6', { tokens: ['old app'] });
    const reportedVersions = Object.fromEntries(
      stops.map(({ version, changes }) => [version, renderMessages(changes).join('\n')]),
    );
    expect(reportedVersions['1.12.9']).toContain('stop working with 1.11: old app');
    expect(reportedVersions['1.14.11']).toContain('port 8503');
    expect(reportedVersions['1.16.6']).toContain('-join is deprecated: use -retry-join');
    expect(JSON.stringify(reportedVersions)).not.toContain('log-level');
    for (const legacy of [undefined, { tokens: [] }]) {
      const without = planUpgradePath(topology, running('1.8.7'), '1.12.9', legacy);
      expect(JSON.stringify(renderMessages(without))).not.toContain('stop working');
    }
  });

  it('continues an interrupted upgrade, and is empty when it is complete', () => {
    const between = threeServers({ image: 'hashicorp/consul:1.10.12' });
    expect(stopsOf(planUpgradePath(between, running('1.10.12', '1.8.7', '1.8.7'), '1.12.9'))).toEqual([
      '1.10.12',
      '1.12.9',
    ]);
    expect(stopsOf(planUpgradePath(between, running('1.10.12'), '1.10.12'))).toEqual([]);
    // No agent has reached the intermediate version that the document names.
    const mirrored = threeServers({ image: 'registry.example/library/consul:1.10.12' });
    expect(planUpgradePath(mirrored, running('1.8.7'), '1.12.9').stops).toMatchObject([
      { image: 'registry.example/library/consul:1.10.12' },
      { image: 'registry.example/library/consul:1.12.9' },
    ]);
    // Only the document is behind.
    expect(stopsOf(planUpgradePath(between, running('1.12.9'), '1.12.9'))).toEqual(['1.12.9']);
  });

  it.each([
    ['1.8.7', 'hashicorp/consul:1.20.1', 'does not support downgrades'],
    ['1.22', 'hashicorp/consul:1.20.1', 'not a full Consul version'],
    ['latest', 'hashicorp/consul:1.20.1', 'not a full Consul version'],
    ['1.22.7', 'registry.example/tools:7', 'is not its Consul version'],
  ])('refuses %s from %s', (to, image, why) => {
    expect(() => planUpgradePath(threeServers({ image }), running('1.20.1'), to)).toThrow(why);
  });

  it('refuses a Consul whose data no later version can read', () => {
    const old = threeServers({ image: 'progrium/consul' });
    expect(() => planUpgradePath(old, running('0.5.2'), '1.8.19')).toThrow('create a new cluster');
  });

  it('keeps the rest of the tag around the version', () => {
    expect(imageAt('hashicorp/consul-enterprise:1.18.1-ent', '1.21.7')).toBe(
      'hashicorp/consul-enterprise:1.21.7-ent',
    );
    expect(imageAt('hashicorp/consul:latest', '1.21.4')).toBe('hashicorp/consul:1.21.4');
    expect(imageAt(`hashicorp/consul:1.20.1@sha256:${'a'.repeat(64)}`, '1.21.4')).toBe(
      'hashicorp/consul:1.21.4',
    );
    expect(imageAt('consul:1.14.11', '1.15.4')).toBe('consul:1.15.4');
    expect(imageAt('consul:1.14.11', '1.16.6')).toBe('hashicorp/consul:1.16.6');
  });
});

describe('images before an upgrade', () => {
  const topology = threeServers();
  const bare = bareFacts(topology);

  it('are planned for the hosts that lack them, and nothing else is', () => {
    const [first = ''] = Object.keys(bare);
    const facts = {
      ...bare,
      [first]: { ...bare[first], image: { reference: topology.image, present: true } },
    };
    const plan = planImages(topology, facts as Facts);
    expect(plan.steps.map(({ host, action }) => [host, action.kind])).toEqual([
      ['docker02', 'image-pull'],
      ['docker03', 'image-pull'],
    ]);
  });

  it('are refused for all where one host cannot get them', () => {
    const { docker03: _away, ...facts } = bare;
    expect(planImages(topology, facts).issues).toContainEqual(
      expect.objectContaining({ severity: 'blocker', code: 'image-nowhere', host: 'docker03' }),
    );
  });
});
