import { expect, it, vi } from 'vitest';
import type { App } from '../../../src/main/cli/app.js';
import { agreeToHosts } from '../../../src/main/features/range/cli/commands.js';
import type { RangeAvailability } from '../../../src/shared/ipc/range.js';

function appWith(availability: RangeAvailability) {
  const confirm = vi.fn(async () => true);
  const services = { range: async () => ({ rangeAvailability: async () => availability }) };
  return { confirm, app: { confirm, services, err: { line: () => undefined } } as unknown as App };
}

it('offers practice hosts only where they can work, and otherwise gives the reason', async () => {
  const able = appWith({ available: true, binaries: false });
  await agreeToHosts(able.app);
  expect(able.confirm).toHaveBeenCalledOnce();

  const problem = { code: 'blocked', message: 'Docker runs Windows containers', retryable: false } as const;
  const unable = appWith({ available: false, problem });
  await expect(agreeToHosts(unable.app)).rejects.toMatchObject({ code: 'blocked', message: problem.message });
  expect(unable.confirm).not.toHaveBeenCalled();
});
