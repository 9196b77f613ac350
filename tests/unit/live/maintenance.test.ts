import { describe, expect, it } from 'vitest';
import { updateDatacenter } from '../../../src/shared/live/evidence.js';
import {
  diffLive,
  isMaintenanceCheck,
  type LiveState,
  maintenanceEffect,
  maintenanceOf,
  type ObservedCheck,
} from '../../../src/shared/live/index.js';
import { complete } from '../../../src/shared/reading.js';
import { healthy, liveStateOf } from './fixture.js';

const seen = (node: string, id: string, output: string, serviceId = ''): ObservedCheck => ({
  node,
  id,
  name: id,
  status: 'critical',
  output,
  serviceId,
  service: serviceId === '' ? '' : 'web',
});

function cluster(checks: readonly ObservedCheck[]): LiveState {
  const instances = ['node1', 'node2'].map((node) => ({
    service: 'web',
    node,
    id: 'web',
    address: '',
    port: 80,
    tags: [],
  }));
  return liveStateOf(
    updateDatacenter(healthy(), 'dc1', (datacenter) => ({
      ...datacenter,
      checks: complete(checks),
      instances: complete(instances),
    })),
  );
}

const nodeCheck = seen('node2', '_node_maintenance', 'disk change');
const serviceCheck = seen('node1', '_service_maintenance:web', 'new version', 'web');
const node2 = (liveState: LiveState) => liveState.datacenters[0]?.nodes.find(({ name }) => name === 'node2');

describe('maintenance', () => {
  it('of a node is shown with its reason, not as a failed check', () => {
    const liveState = cluster([nodeCheck]);
    expect(node2(liveState)).toMatchObject({ maintenance: 'disk change', checks: { critical: 0 } });
    expect(liveState.problems).toMatchObject([
      { code: 'node-maintenance', severity: 'note', datacenter: 'dc1', node: 'node2' },
    ]);
  });

  it('of a service affects only that instance, and excuses its failing check', () => {
    const liveState = cluster([serviceCheck, seen('node1', 'alive', 'refused', 'web')]);
    const [service] = liveState.services;
    expect(service?.instances.map(({ maintenance }) => maintenance)).toEqual(['new version', undefined]);
    expect(liveState.datacenters[0]?.nodes[0]?.checks.critical).toBe(1);
    expect(liveState.problems.map(({ code }) => code).sort()).toEqual(['service-maintenance']);
  });

  it('goes into the timeline when it begins and when it ends, with its reason', () => {
    const [before, during] = [cluster([]), cluster([nodeCheck, serviceCheck])];
    expect(diffLive(before, during)).toMatchObject([
      { kind: 'maintenance-on', node: 'node2', reason: 'disk change' },
      { kind: 'maintenance-on', node: 'node1', service: 'web', reason: 'new version' },
    ]);
    const after = diffLive(during, before);
    expect(after.map(({ kind }) => kind)).toEqual(['maintenance-off', 'maintenance-off']);
    expect(after[0]).not.toHaveProperty('reason');
  });

  it('without a reason ignores Consul’s default text', () => {
    const text =
      'Maintenance mode is enabled for this node, but no reason was provided. This is a default message.';
    expect(maintenanceOf([{ id: '_node_maintenance', status: 'critical', output: text }])).toBe('');
    expect(maintenanceOf([{ id: 'alive', status: 'critical', output: 'x' }])).toBeUndefined();
    expect(isMaintenanceCheck('_service_maintenance:web')).toBe(true);
    expect(isMaintenanceCheck('serfHealth')).toBe(false);
  });
});

describe('the impact of maintenance', () => {
  const web = (node: string, status: ObservedCheck['status'] = 'passing', id = 'web') => ({
    service: 'web',
    node,
    id,
    tags: [],
    checks: [{ status }],
  });

  it('is none while other instances are available', () => {
    const effect = { instances: [{ service: 'web', id: 'web' }], emptied: [] };
    expect(maintenanceEffect([web('node1'), web('node2', 'warning')], 'node1')).toEqual(effect);
    expect(maintenanceEffect([web('node1'), web('node1', 'passing', 'second')], 'node1', 'web')).toEqual(
      effect,
    );
  });

  it('is the loss of the service if no other instance is available', () => {
    expect(maintenanceEffect([web('node1'), web('node2', 'critical')], 'node1').emptied).toEqual(['web']);
    expect(maintenanceEffect([web('node1')], 'node1', 'web').emptied).toEqual(['web']);
  });

  it('is the loss of a role tag that no other instance has, but not of a version', () => {
    const primary = { ...web('node1'), tags: ['Primary', 'v2'] };
    expect(maintenanceEffect([primary, web('node2')], 'node1').emptied).toEqual(['primary.web']);
    expect(maintenanceEffect([primary], 'node1').emptied).toEqual(['web']);
  });

  it('is none for an instance that is already unavailable', () => {
    expect(maintenanceEffect([web('node1', 'critical')], 'node1')).toEqual({ instances: [], emptied: [] });
  });
});
