/** Where an image comes from, in the inspector: mirror, login, digest. */
import type { Page } from 'playwright';
import { beforeEach, describe, expect } from 'vitest';
import { range } from '../../integration/support/range.js';
import { afterEarlierTests } from '../../integration/support/steps.js';
import { rangeTopology } from '../../support/plain-range.js';
import { basic, guarded, standIn } from '../../unit/features/images/stand-in-registry.js';
import { appOn } from '../fixture.js';

const it = appOn(() => ({ text: rangeTopology(range.name) }));
beforeEach(afterEarlierTests);

const fieldsOf = (page: Page) => (label: string) => page.getByLabel(label, { exact: true });

describe('the image', () => {
  it('comes from a mirror, with a user and no password in the document', async ({
    app,
    file,
    page,
    inspector,
  }) => {
    const field = fieldsOf(page);
    await inspector.open('image');
    await field('Mirror or private registry').fill('https://mirror.example');
    await page.getByText('must be written without https://').first().waitFor();
    await field('Mirror or private registry').fill('127.0.0.1:5999');
    await field('Registry user').fill('puller');
    await field('Registry password').waitFor();
    expect(await app.saved(file.path)).toMatch(
      /pull:\s+mirror: "?127\.0\.0\.1:5999"?\s+user: puller\s+password: prompt/,
    );
  });

  it('asks for the registry password when pinned, and reports that no host can resolve the digest', async ({
    app,
    file,
    page,
    questions,
  }) => {
    await page.getByTestId('pin-image').click();
    await page.getByText('Password for the registry 127.0.0.1:5999').waitFor();
    await questions.secret('kept-nowhere-4711');
    await page
      .getByText(/no host can determine the digest of hashicorp\/consul/)
      .waitFor({ timeout: 60_000 });
    expect(await app.saved(file.path)).not.toContain('kept-nowhere-4711');
    expect(await app.saved(file.path)).not.toContain('@sha256');
  });

  it('can be unpinned, with undo', async ({ page }) => {
    const field = fieldsOf(page);
    const image = await field('Image').inputValue();
    const pinned = `${image}@sha256:${'a'.repeat(64)}`;
    await field('Image').fill(pinned);
    await field('Image').blur();
    await page.getByTestId('unpin-image').click();
    await expect.poll(() => field('Image').inputValue()).toBe(image);
    await page.keyboard.press('Control+z');
    await expect.poll(() => field('Image').inputValue()).toBe(pinned);
  });

  it('is chosen from the registry’s versions, with details for each', async ({
    app,
    file,
    page,
    questions,
  }) => {
    const field = fieldsOf(page);
    const login = basic('puller', 'kept-nowhere-4712');
    const tags = ['latest', '1.8.7', '1.19.0', '1.22.7', '../../x'];
    const registry = await standIn(guarded(login, () => 'Basic realm="practice"', tags));
    try {
      await field('Mirror or private registry').fill(registry.at);
      await field('Image').click();
      await page.getByRole('option', { name: 'hashicorp/consul:2.1.0 newest' }).waitFor();
      // The dropdown covers the text below the field.
      await field('Image').press('Escape');
      expect(registry.asked).toEqual([]);
      await page.getByTestId('ask-registry').click();
      await page.getByText(`the registry ${registry.at} requires a password for puller`).waitFor();
      await page.getByTestId('registry-again').click();
      await questions.secret('kept-nowhere-4712');
      await page.getByTestId('registry-line').waitFor({ state: 'detached' });
      await field('Image').click();
      await page.getByText(`Available at ${registry.at}`).waitFor();
      const offers = await page.getByRole('option').allInnerTexts();
      expect(offers.map((text) => text.split('\n')[0])).toEqual([
        'hashicorp/consul:1.22.7',
        'hashicorp/consul:1.19.0',
        'hashicorp/consul:1.8.7',
        'progrium/consul',
      ]);
      expect(offers[1]).toMatch(/has a known issue: DNS returns wrong answers.*\n.*no longer supported/s);
      await page.getByRole('option', { name: 'hashicorp/consul:1.22.7' }).click();
      expect(await field('Image').inputValue()).toBe('hashicorp/consul:1.22.7');
      expect(await app.saved(file.path)).toContain('image: hashicorp/consul:1.22.7');
      expect(registry.asked).toHaveLength(3);
    } finally {
      await registry.close();
    }
  });

  it('uses its original registry again when the fields are cleared', async ({ app, file, page }) => {
    const field = fieldsOf(page);
    await field('Registry user').fill('');
    await field('Registry password').waitFor({ state: 'detached' });
    await field('Mirror or private registry').fill('');
    expect(await app.saved(file.path)).not.toContain('pull:');
  });
});
