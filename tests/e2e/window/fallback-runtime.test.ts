import { expect, it } from 'vitest';
import { RunningApp } from '../app.js';

it('warns about the fallback runtime until the warning is closed', async () => {
  const app = await RunningApp.launch({ env: { RAFTYARD_FALLBACK_RUNTIME: '1' } });
  try {
    const warning = app.page.getByTestId('fallback-runtime');
    expect(await warning.textContent()).toMatch(/practice hosts only.*ELECTRON_MIRROR/);
    await warning.getByRole('button', { name: 'Close' }).click();
    await warning.waitFor({ state: 'detached' });
  } finally {
    await app.close();
  }
});
