/** A secured server gets a damaged secret file repaired, and moves its working directory with the registrar and the API guard. */

import { beforeEach, describe, expect, it } from 'vitest';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { afterEarlierSteps } from '../support/steps.js';
import {
  change,
  container,
  expectCleanDestroy,
  MOVED,
  onServer,
  topology,
  withServer,
} from './moving-server.js';

withServer();

describe('the only server of a secured cluster', () => {
  beforeEach(afterEarlierSteps);

  it('does not start with an empty secret file, and is repaired even without its entrypoint', async () => {
    const directory = '/opt/consul/.secret/agent';
    await change(
      {},
      `: >${directory}/secret.json; docker restart ${container}
       timeout 20 sh -c 'until docker logs ${container} 2>&1 | grep -q "The agent is not started"; do sleep 0.2; done'
       docker stop ${container}; rm ${directory}/docker-entrypoint.sh`,
    );
    expect(await onServer(`docker inspect -f '{{.Path}}' ${container}`)).toBe(
      `${directory}/docker-entrypoint.sh`,
    );
  });

  it('guards the secret file of an earlier container without restarting it', async () => {
    const directory = '/opt/consul/.secret/agent';
    await onServer(
      `id=$(docker inspect -f '{{.Id}}' ${container}); systemctl stop docker.socket docker
       sed -i 's#${directory}/docker-entrypoint.sh#docker-entrypoint.sh#g' /var/lib/docker/containers/$id/config.v2.json
       systemctl reset-failed; systemctl start docker
       timeout 60 sh -c 'until curl -s 127.0.0.1:8500/v1/status/leader | grep -q 8300; do sleep 0.2; done'`,
    );
    const start = () => onServer(`docker inspect -f '{{.Path}} {{.State.StartedAt}}' ${container}`);
    const before = await start();
    expect(before).toMatch(/^docker-entrypoint\.sh /);
    await change({});
    expect(await start()).toBe(before);
    await change(
      {},
      `: >${directory}/secret.json; docker restart ${container}
       timeout 20 sh -c 'until docker logs ${container} 2>&1 | grep -q "_datacenter.*missing or incomplete"; do sleep 0.2; done'`,
    );
  });

  it('moves the files of the registrar and of the API guard', async () => {
    await change({ workdir: MOVED });
    await preparePracticeHosts({ ...topology, registerContainers: {} });
    await change({ registerContainers: {}, api: 'containers' });
    await change({ workdir: '/opt/consul', data: 'volume' });
    expect(await onServer(`ls -d ${MOVED} 2>/dev/null || true`)).toBe('');
    await change({ workdir: MOVED, data: 'anonymous' });
  });

  it('leaves nothing behind when it is destroyed', expectCleanDestroy);
});
