/** Stories of the cluster `shop`. */
import { consulUi } from '../pictures.mjs';
import { topologyOn } from './hosts.mjs';

const WEB = {
  name: 'web',
  port: 80,
  tags: ['v1'],
  checks: [{ http: 'http://127.0.0.1:80/', interval: '5s' }],
};

/** Starts a web server on the last two hosts; returns the document. */
async function shopOn(hosts) {
  for (const { run } of hosts.slice(-2))
    await run('systemd-run python3 -m http.server --bind 127.0.0.1 --directory /srv 80');
  const topology = topologyOn(
    'shop',
    hosts[0].image,
    hosts.map(({ entry }) => entry),
  );
  for (const node of topology.datacenters[0].nodes.slice(-2)) node.services = [WEB];
  return topology;
}

async function showNode(ui) {
  // Serf needs time to compute network coordinates.
  await ui.part('canvas').getByText(/\d ms/).first().waitFor();
  await ui.part('node-card-node1').click();
}

/** Three servers and two clients: deploy, watch, back up, and fail. */
export async function five(ui, shoot, hosts) {
  const topology = await shopOn(hosts);
  await deploy(ui, shoot, hosts, topology);
  await watch(ui, shoot, hosts);
  await keep(ui, shoot, topology);
  await fail(ui, shoot, hosts, topology);
}

async function connect(ui, topology) {
  await ui.open(topology);
  await ui.part('connect').click();
  await ui
    .part('health')
    .getByText(/Consul (is healthy|正常)/)
    .waitFor();
}

async function deploy(ui, shoot, hosts, topology) {
  await ui.open(topology);
  await ui.part('node-card-node1').waitFor();
  await shoot('drawn');
  // Pausing a host keeps the check in progress.
  await hosts[4].machine.pause();
  await ui.part('make-plan').click();
  await shoot('checking', async () => {
    if (!(await ui.part('looking').isVisible())) await ui.part('make-plan').click();
  });
  await hosts[4].machine.unpause();
  await ui.plan();
  await shoot('plan');
  await shoot('checks', () => ui.part('checks').scrollIntoViewIfNeeded());
  await ui.page.getByRole('button', { name: /^(Rehearse|预演)/ }).click();
  await shoot('rehearse');
  await ui.closeDialog();
  await ui.apply();
  await shoot('applying');
  await ui.part('summary').waitFor();
  await shoot('applied');
  await ui.menu('view-overview');
  await ui.part('overview-services').waitFor();
  await shoot('next-steps');
}

async function watch(ui, shoot, hosts) {
  await hosts[0].run(`docker exec consul-node1 consul kv put checkout '{"currency": "EUR", "retries": 3}'`);
  await ui.menu('view-services');
  await ui.part('service-web').locator('strong').click();
  await ui.part('instance-lookup').getByRole('listitem').waitFor();
  await shoot('services');
  await ui.menu('view-kv');
  await ui.part('kv-list').getByTitle('checkout').click();
  await ui.part('kv-value').waitFor();
  await shoot('keys');
  await ui.menu('view-services');
  await ui.tab('look-up');
  await ui.part('lookup-name').fill('web');
  await ui.part('lookup-go').click();
  await ui.part('lookup-answer').waitFor();
  await shoot('lookup');
  await ui.menu('view-logs');
  await ui.part('log-lines').locator('div').first().waitFor();
  await shoot('logs');
  await ui.menu('view-export');
  await ui.part('export-steps').waitFor();
  await shoot('export');
  await ui.menu('view-consul-ui');
  await (await consulUi(ui.app)).getByText('consul', { exact: true }).first().waitFor({ timeout: 120_000 });
  await shoot('consul-ui');
  await ui.menu('view-history');
  await ui.part('history').waitFor();
  await shoot('history');
  await ui.menu('view-topology');
  for (const tab of ['yaml', 'events']) {
    await ui.part(`tab-${tab}`).click();
    await ui.part(tab).waitFor();
    await shoot(tab);
  }
  await showNode(ui);
  await shoot('live', () => ui.showInspector());
  await ui.part('host-docker01').click();
  await shoot('host', () => ui.showInspector());
  await ui.menu('view-metrics');
  await ui.page.locator('figure canvas').first().waitFor();
  await shoot('metrics');
}

async function keep(ui, shoot, topology) {
  const reveal = async (part) => {
    await ui.showInspector();
    await ui
      .part(part)
      .locator('summary')
      .first()
      .evaluate((element) => element.scrollIntoView({ block: 'center' }));
  };
  await connect(ui, { ...topology, clientsAtOnce: 2 });
  await ui.menu('back-up');
  await ui.part('save-snapshot').waitFor();
  await shoot('back-up');
  await ui.part('save-snapshot').click();
  // The scheduled snapshots are listed before this one is saved.
  await ui.page.getByRole('alert').waitFor();
  await ui.page.getByRole('alert').waitFor({ state: 'detached' });
  await shoot('snapshots');
  await ui.menu('view-overview');
  await ui.part('overview-services').getByText('web', { exact: true }).waitFor();
  await ui.untilCalm('node5');
  await shoot('overview');
  await ui.menu('find');
  await ui.part('palette-input').fill('backup');
  await shoot('palette');
  await ui.closeDialog();
  await ui.menu('view-topology');
  await shoot('search', async () => {
    await ui.showInspector();
    await ui.part('search-settings').fill('DNS');
  });
  await ui.showInspector();
  await ui.part('search-settings').clear();
  await ui.toggleSection('upkeep');
  await shoot('changed', () => reveal('section-upkeep'));
  await ui.menu('upgrade');
  await ui.part('upgrade-to').click();
  await ui.page.getByRole('option').first().click();
  await ui.part('upgrade-show').click();
  await ui.part('upgrade-way').waitFor();
  await shoot('upgrade');
  await ui.open({ ...topology, secure: { gossip: true, tls: true, acl: true } });
  await ui.toggleSection('upkeep');
  await ui.toggleSection('security');
  await shoot('secure', () => reveal('section-security'));
  await ui.toggleSection('security');
  await ui.open({ ...topology, label: 'production' });
  await ui.menu('view-overview');
  await ui.part('overview').waitFor();
  await shoot('last-known');
  await ui.menu('close-document');
  await ui.page.getByRole('switch').click();
  await ui
    .part('known-cluster')
    .getByText(/Leader/)
    .waitFor();
  await ui.page.getByRole('alert').waitFor({ state: 'detached' });
  await shoot('watched');
  await ui.page.getByRole('switch').click();
}

async function fail(ui, shoot, hosts, topology) {
  // No registry listens there.
  await ui.open({ ...topology, image: `127.0.0.1:1/${topology.image}` });
  await ui.plan();
  await shoot('change');
  await ui.apply();
  await ui.part('summary').waitFor();
  await ui.part('summary').getByTestId('fetch-image').waitFor();
  await shoot('failed');
  await connect(ui, topology);
  await ui.part('tab-problems').click();
  await Promise.all(hosts.slice(1, 3).map(({ machine }) => machine.kill()));
  await ui.part('problem-quorum-lost').waitFor();
  for (const node of ['node2', 'node3'])
    await ui
      .part(`node-status-${node}`)
      .filter({ hasText: /Failed|故障/ })
      .waitFor();
  await shoot('quorum-lost');
  await ui.menu('view-overview');
  await shoot('outage');
  await ui.part('hint-recover').click();
  await ui.part('gone-node2').waitFor();
  await shoot('recover');
}
