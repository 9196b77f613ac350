import { expect, it } from 'vitest';
import { planApply } from '../../../src/shared/plan/index.js';
import { english } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from './fixture.js';

function blockers(workdir: string) {
  const topology = { ...threeServers(), workdir };
  const facts = bareFacts(topology);
  const first = facts['docker01'];
  if (first?.reachable !== true || first.docker === undefined) throw new Error('docker01 has no Docker');
  const { issues } = planApply(topology, {
    ...facts,
    docker01: { ...first, docker: { ...first.docker, kind: 'snap' } },
  });
  return issues.filter(({ severity }) => severity === 'blocker');
}

it.each(['/opt/consul', '/srv/consul', '/var/lib/consul', '/homes/consul'])(
  'blocks Docker from snap with %s, and offers a directory that is accepted',
  (workdir) => {
    const found = blockers(workdir);
    expect(found).toMatchObject([{ code: 'snap-workdir', host: 'docker01' }]);
    const offered = '/var/snap/docker/common/consul';
    expect(english(found[0]?.hint ?? '')).toContain(offered);
    expect(blockers(offered)).toEqual([]);
  },
);
