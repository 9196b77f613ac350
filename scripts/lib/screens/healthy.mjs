/** The README's pictures: the graph on which `npm run demo` ends, and its table. */
import { REGISTRAR_IMAGE } from '../../../dist/shared/capabilities/registrar/desired/image.js';
import { startShop } from '../demo-containers.mjs';
import { demoDocument } from '../demo-document.mjs';
import { shopInTable, shopOnGraph } from '../film.mjs';
import { topologyOn } from './hosts.mjs';

/** Three healthy servers with the demo's containers, of which two have crashed. */
export async function healthy(ui, shoot, hosts) {
  const topology = topologyOn(
    'shop',
    hosts[0].image,
    hosts.map(({ entry }) => entry),
  );
  await ui.open(topology, await demoDocument(topology));
  await ui.plan();
  await ui.apply();
  for (const field of ['passphrase-input', 'passphrase-again'])
    await ui.part(field).fill('a vault for pictures');
  await ui.part('passphrase-submit').click();
  await ui.part('summary').waitFor({ timeout: 600_000 });
  const run = (name, script) => hosts[topology.hosts.findIndex((host) => host.name === name)].run(script);
  await startShop({ run, image: REGISTRAR_IMAGE });
  await ui.menu('view-topology');
  await ui.part('tab-problems').click();
  await ui.page.getByRole('button', { name: /^(Hide panel|隐藏面板)$/ }).click();
  await shopOnGraph(ui.page);
  await ui.part('node-card-node1').click({ position: { x: 100, y: 10 } });
  await shoot('live', () => ui.showInspector());
  await ui.menu('view-overview');
  await (await shopInTable(ui.page)).click();
  await ui.part('log-tail').getByText('crash').waitFor();
  await ui.untilCalm('node3');
  await shoot('table');
}
