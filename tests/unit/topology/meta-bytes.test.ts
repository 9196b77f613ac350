/** Consul limits metadata in bytes. */
import { expect, it } from 'vitest';
import { nodeMetaOption } from '../../../src/shared/topology/service-fields.js';
import { service } from '../../../src/shared/topology/services-shape.js';

it.each([
  ['a'.repeat(512), true],
  ['汉'.repeat(170), true],
  ['汉'.repeat(171), false],
])('limits a value to 512 bytes (%#)', (value, valid) => {
  expect(service.safeParse({ name: 'web', meta: { about: value } }).success).toBe(valid);
  expect(nodeMetaOption(`-node-meta=about:${value}`) === undefined).toBe(valid);
});
