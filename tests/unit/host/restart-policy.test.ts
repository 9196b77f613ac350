import { expect, it, vi } from 'vitest';
import { setRestartPolicy } from '../../../src/main/host/docker/restart-policy.js';

const failingOnce = (statusCode: number, message: string) =>
  vi
    .fn()
    .mockRejectedValueOnce(Object.assign(new Error(message), { statusCode }))
    .mockResolvedValue({});

it('sets the restart policy of a container that has just crashed', async () => {
  const update = failingOnce(
    500,
    '(HTTP code 500) server error - Cannot update container a2d55d61e894: runc did not terminate successfully: exit status 1: container not running',
  );
  await setRestartPolicy({ update }, { Name: 'no' });
  expect(update).toHaveBeenNthCalledWith(2, { RestartPolicy: { Name: 'no' } });
});

it('reports any other error at once', async () => {
  await expect(
    setRestartPolicy({ update: failingOnce(404, 'no such container') }, { Name: 'no' }),
  ).rejects.toThrow('no such container');
});
