import { describe, expect, it } from 'vitest';
import { offersOf, sourceKey } from '../../../../src/renderer/features/topology/inspector/image-offers.js';
import { offeredImages } from '../../../../src/shared/versions/index.js';

describe('the suggested images', () => {
  const table = offeredImages().map(({ image }) => image);

  it('come from the built-in table until the registry responds', () => {
    expect(offersOf('hashicorp/consul:1.22', undefined)).toEqual({
      listed: [],
      known: [...table, 'progrium/consul'],
    });
  });

  it('then list the registry’s versions under the document’s image name, followed by other images', () => {
    const digest = `@sha256:${'a'.repeat(64)}`;
    expect(offersOf(`hashicorp/consul:1.22${digest}`, ['2.0.3', '1.8.7'])).toEqual({
      listed: ['hashicorp/consul:2.0.3', 'hashicorp/consul:1.8.7'],
      known: ['progrium/consul'],
    });
    const own = offersOf('registry.example:5000/consul', ['1.21.4']);
    expect(own.listed).toEqual(['registry.example:5000/consul:1.21.4']);
    expect(own.known).toEqual(expect.arrayContaining(table));
  });

  it('are filtered by the typed text, but never to an empty list', () => {
    const versions = ['2.0.3', '1.22.7', '1.21.4'];
    expect(offersOf('hashicorp/consul:1.2', versions, 'hashicorp/consul:1.2').listed).toEqual([
      'hashicorp/consul:1.22.7',
      'hashicorp/consul:1.21.4',
    ]);
    expect(offersOf('hashicorp/consul:7', versions, 'hashicorp/consul:7').listed).toHaveLength(3);
  });
});

describe('a list of versions', () => {
  it('is keyed by repository, mirror and user, but not by tag', () => {
    const place = sourceKey('hashicorp/consul:1.22', '', '');
    expect(sourceKey('docker.io/hashicorp/consul:2.0.3', '', '')).toBe(place);
    for (const other of [
      sourceKey('hashicorp/consul', 'registry.example', ''),
      sourceKey('hashicorp/consul', '', 'puller'),
      sourceKey('hashicorp/consul-enterprise', '', ''),
    ])
      expect(other).not.toBe(place);
    // While it is typed it may be anything.
    for (const text of ['', ':', '/', 'a/b/', '@', 'x:y:z'])
      expect(() => sourceKey(text, text, text)).not.toThrow();
  });
});
