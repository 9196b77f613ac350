/** The short stories: no cluster, one server, a cluster that was started by hand, and large ones. */
import { deadHosts, topologyOn } from './hosts.mjs';

const IMAGE = 'hashicorp/consul:1.21.4';

/** The app before any host is contacted. */
export async function empty(ui, shoot) {
  const dialog = async (scene, opened) => {
    await opened;
    await ui.page.getByRole('dialog').waitFor();
    await shoot(scene);
    await ui.closeDialog();
  };
  await shoot('welcome');
  await dialog('new', ui.part('welcome-new').click());
  await dialog('connect', ui.part('welcome-connect').click());
  await dialog('practice', ui.part('welcome-range').click());
  await dialog('settings', ui.menu('view-settings'));
  await dialog('shortcuts', ui.menu('shortcuts'));
  await ui.open({ name: 'damaged' }, 'raftyard: [1\n');
  await shoot('unreadable');
  await ui.open(topologyOn('blank', IMAGE, []));
  await shoot('canvas');
  await dialog('hosts', ui.part('add-host').click());
  await ui.open(topologyOn('shop', IMAGE, deadHosts(5)));
  for (const view of ['plan', 'services', 'logs', 'consul-ui']) {
    await ui.menu(`view-${view}`);
    await shoot(view);
  }
  await ui.open({
    ...topologyOn('shop', IMAGE, deadHosts(3)),
    secure: { gossip: true, tls: true, acl: true },
    registerContainers: true,
    dns: { containers: true, resolver: true },
  });
  for (const [section, field] of Object.entries({
    dns: 'dns.watchdog',
    security: 'longCertificates',
    containers: 'registerContainers.fastChecks',
  })) {
    await ui.toggleSection(section);
    await shoot(`switches-${section}`, async () => {
      await ui.showInspector();
      await ui.page
        .locator(`[data-field="${field}"]`)
        .evaluate((element) => element.scrollIntoView({ block: 'center' }));
    });
  }
}

/** One server, from deployment to removal. */
export async function one(ui, shoot, [host]) {
  await ui.open(topologyOn('trial', host.image, [host.entry]));
  await ui.plan();
  await shoot('plan');
  await ui.menu('view-logs');
  await shoot('nothing-runs');
  await ui.menu('view-plan');
  await ui.apply();
  await ui.part('summary').waitFor();
  await ui.plan();
  await shoot('no-changes');
  await ui.menu('view-topology');
  await shoot('live');
  await ui.menu('view-kv');
  await ui.page.getByText('No keys here').waitFor();
  await shoot('no-keys');
  await host.machine.kill();
  await ui.menu('view-topology');
  await ui.part('stale').waitFor();
  await shoot('stale');
  await ui.menu('destroy');
  await ui.part('plan-destroy').waitFor();
  await shoot('destroy');
}

/** Imports three manually started servers. */
export async function adopt(ui, shoot, hosts) {
  for (const [index, { entry, image, run }] of hosts.entries())
    await run(`systemctl stop firewalld
      docker run -d --restart always --net host --ulimit nofile=4096 --name consul0${index + 1} ${image} agent -server \
        -node node${index + 1} -bind ${entry.address} -bootstrap-expect 3 -retry-join ${hosts[0].entry.address} \
        -hcl disable_update_check=true`);
  await hosts[0].run(`timeout 90 sh -c 'until docker exec consul01 consul kv put up yes; do sleep 1; done'`);
  await ui.part('welcome-import').click();
  const lines = hosts.map(
    ({ entry }, index) => `docker0${index + 1},${entry.address},root,${entry.ssh.identity}`,
  );
  await ui.part('paste-hosts').fill(['name,address,user,identity', ...lines].join('\n'));
  await shoot('hosts');
  await ui.part('import-go').click();
  await ui.part('import-open').waitFor();
  await shoot('found');
  await ui.part('import-open').click();
  await ui.part('adopt').click();
  await ui.page.getByRole('dialog').waitFor();
  await shoot('dialog');
  await ui.part('plan-adoption').click();
  await ui.part('review').waitFor();
  await shoot('review', () => ui.part('review').scrollIntoViewIfNeeded());
}

/** The plan of 64 nodes. The practice hosts share their addresses, so it is not applied. */
export async function large(ui, shoot, hosts) {
  const entries = [];
  for (let index = 0; index < 64; index++) {
    const { entry, run, trust } = hosts[index % hosts.length];
    const address = entry.address.replace(/\d+$/, String(101 + index));
    await run(`ip address add ${address}/24 dev eth0`);
    await trust(address);
    entries.push({ ...entry, address });
  }
  await ui.open(topologyOn('fleet', hosts[0].image, entries));
  await ui.plan();
  await shoot('64-plan');
  await ui.part('plan-details').locator('summary').first().click();
  for (const part of ['steps', 'checks'])
    await shoot(`64-${part}`, () => ui.part(part).evaluate((element) => element.scrollIntoView()));
}

/** 64 and 1,000 nodes whose hosts do not answer. */
export async function unreachable(ui, shoot) {
  for (const count of [64, 1000]) {
    await ui.open(topologyOn(`fleet-${count}`, IMAGE, deadHosts(count)));
    await ui.part('datacenter-dc1').waitFor();
    await shoot(`${count}-drawn`);
    await ui.menu('view-export');
    await ui.part('export-steps').waitFor();
    await shoot(`${count}-export`);
    await ui.plan();
    await shoot(`${count}-plan`);
    await ui.menu('destroy');
    await ui.part('plan-destroy').waitFor();
    await shoot(`${count}-destroy`);
    await ui.closeDialog();
    await ui.menu('view-topology');
    await ui.part('connect').click();
    await ui.part('tab-problems').click();
    await ui.part(/^problem-/).waitFor();
    await shoot(`${count}-connected`);
  }
  await ui.menu('close-document');
  await ui.part('known-cluster').waitFor();
  await shoot('yard');
}

/** An experiment in the lab, which has practice hosts of its own. */
export async function lab(ui, shoot) {
  // A small window hides the list of experiments.
  await ui.wear({ theme: 'light', language: 'en', width: 1280, height: 800 });
  await ui.part('welcome-lab').click();
  await ui.part('experiment-kill-leader').click();
  await shoot('empty');
  await ui.part('lab-start').click();
  await shoot('starting');
  await ui.part('lab-picture').waitFor();
  await ui.part('lab-trial').click();
  await ui.part('lab-why').waitFor();
  await shoot('experiment');
  await ui.part('lab-leave').click();
  await ui.part('welcome-lab').waitFor();
}
