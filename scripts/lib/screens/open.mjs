/** The story of several open clusters. */
import { topologyOn } from './hosts.mjs';

const CLUSTERS = [
  { name: 'shop', label: 'production' },
  { name: 'shop-test', label: 'staging' },
  { name: 'sandbox', label: 'development' },
];

/** Deploys a cluster on each host, and stops one while another is shown. */
export async function open(ui, shoot, hosts) {
  const tab = (index) => ui.page.getByTestId('cluster-tab').nth(index);
  const show = (index) => ui.toTab(() => tab(index).getByRole('button').first().click());
  for (const [index, { image, entry }] of hosts.entries()) {
    const { name, label } = CLUSTERS[index];
    if (index > 0) await ui.toTab(() => ui.menu('all-clusters'));
    await ui.open({ ...topologyOn(name, image, [entry]), label });
    await ui.plan();
    // The run goes on in the background.
    await ui.apply();
  }
  await shoot('deploying');
  await show(0);
  await ui.part('production-name').fill(CLUSTERS[0].name);
  await ui.page.keyboard.press('Enter');
  for (const index of [1, 2, 0]) {
    await show(index);
    await ui.part('summary').waitFor();
  }
  await ui.menu('view-overview');
  await tab(1).locator('[data-tone="good"]').waitFor({ state: 'attached' });
  await hosts[1].run('docker stop consul-node1');
  await tab(1).locator('[data-tone="bad"]').waitFor();
  await ui.untilCalm('node1');
  await shoot('clusters');
  await ui.menu('view-settings');
  await ui.page.getByRole('dialog').waitFor();
  await shoot('dialog');
  await ui.toTab(() => ui.menu('all-clusters'));
  await shoot('first-screen');
  await show(1);
  await ui.menu('view-overview');
  await shoot('stopped');
}
