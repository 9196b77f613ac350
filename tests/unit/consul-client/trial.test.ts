import { expect, it } from 'vitest';
import { checksAnswer } from '../../../src/main/consul/schemas.js';
import { newTrialId } from '../../../src/main/consul/trial.js';
import { readServices } from '../../../src/main/engine/agents/answers.js';

it('leaves the instance of an access check out of the live state', async () => {
  const ids = [newTrialId(), 'raftyard-check-orders'];
  const check = {
    Node: 'node1',
    Name: 'ttl',
    Status: 'critical',
    ServiceName: 'orders',
    Output: '',
    Notes: '',
  };
  const checks = checksAnswer.parse(ids.map((id) => ({ ...check, CheckID: `service:${id}`, ServiceID: id })));
  const instances = await readServices(['orders'], async (service) =>
    ids.map((id) => ({ node: 'node1', id, service, address: '', port: 0, tags: [] })),
  );
  expect(checks.map(({ serviceId }) => serviceId)).toEqual(['raftyard-check-orders']);
  expect(instances.map(({ id }) => id)).toEqual(['raftyard-check-orders']);
});
