/** The story of containers that find each other. */
import { REGISTRAR_IMAGE } from '../../../dist/shared/capabilities/registrar/desired/image.js';
import { topologyOn } from './hosts.mjs';

/** The names and published ports of the services on each host. */
const SERVICES = [{ web: 8080, api: 9000 }, { web: 8080, api: 9001 }, { cart: 7000 }];

/** Three servers with labeled containers. Then a service and a resolver fail. */
export async function discovery(ui, shoot, hosts) {
  const topology = {
    ...topologyOn(
      'shop',
      hosts[0].image,
      hosts.map(({ entry }) => entry),
    ),
    registerContainers: true,
    dns: { containers: true, resolver: true },
  };
  await ui.open(topology);
  await ui.plan();
  await shoot('checks', () => ui.part('checks').scrollIntoViewIfNeeded());
  await ui.apply();
  await ui.part('to-overview').click({ timeout: 600_000 });
  for (const [index, { run }] of hosts.entries())
    for (const [name, port] of Object.entries(SERVICES[index]))
      await run(`docker run -d --name ${name}${index + 1} -p ${port}:80 -l SERVICE_NAME=${name} -l SERVICE_CHECK_HTTP=/ \
        ${REGISTRAR_IMAGE} node -e 'require("http").createServer((_, page) => page.end()).listen(80)'`);
  const instances = SERVICES.flatMap(Object.keys).length;
  await ui
    .part('service-table')
    .locator('[data-state="passing"]')
    .nth(instances - 1)
    .waitFor();
  await shoot('overview');
  await ui.menu('view-topology');
  await shoot('graph');
  await ui.menu('view-services');
  await ui.tab('services');
  await ui.part('service-api').locator('strong').click();
  await ui.part('instance-lookup').getByRole('listitem').waitFor();
  await shoot('services');
  await ui.part('add-service').click();
  await shoot('labels');
  await ui.closeDialog();
  await ui.tab('look-up');
  await ui.part('lookup-name').fill('http://web.service.consul:8080');
  await ui.part('lookup-host').click();
  await ui.page.getByRole('option', { name: 'docker03' }).click();
  await ui.part('lookup-go').click();
  await ui.part('lookup-path').waitFor();
  await shoot('path');
  await hosts[2].run(
    "systemctl stop 'raftyard-resolver-*'; docker stop $(docker ps -qf label=raftyard.resolver)",
  );
  await ui.part('lookup-go').click();
  await ui.part('lookup-path').locator('[data-cause]').waitFor();
  await shoot('broken');
  await hosts[2].run('docker kill -s STOP cart3');
  await ui.menu('view-overview');
  await ui.part('problem-name-down').waitFor();
  await shoot('outage');
  await ui.part('diagnose').click();
  await ui.part('doctor-again').waitFor();
  await shoot('diagnosis', () => ui.part('doctor-history').scrollIntoViewIfNeeded());
}
