import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { pause } from '../../../src/main/lib/wait.js';
import { problem } from '../../../src/shared/live/index.js';
import { msg } from '../../../src/shared/text/index.js';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import { temporaryFolder } from '../../support/temporary.js';
import { threeServers } from '../plan/fixture.js';
import { fakeIo, fakeServices, raftyard } from './fake-io.js';

const folder = temporaryFolder('raftyard-watch-');
const files = ['well', 'ill'].map((name) => {
  writeFileSync(join(folder, name), serialiseTopology({ ...threeServers(), name }));
  return join(folder, name);
});
const HOSTILE = `"; touch ${folder}/run; $(touch ${folder}/run)`;
const services = fakeServices({
  createConnector: () => ({
    connect: () => Promise.reject(new Error('no host here')),
    close: async () => undefined,
  }),
  watchAlerts: async ({ name }, context, onAlert) => {
    const began =
      name === 'ill' ? [problem('node-failed', { datacenter: 'dc1' }, msg`${HOSTILE} has failed`)] : [];
    onAlert({ healthy: began.length === 0, began, ended: [] }, [
      ...began,
      problem('unchecked', { datacenter: 'dc1' }, msg`${'disks'}: ${'timeout'}`),
    ]);
    for (;;) await pause(60_000, context);
  },
});

describe.skipIf(process.platform === 'win32')('raftyard watch', () => {
  it('passes each change to a command as data, and optionally stops all watches at the first problem', async () => {
    const command = `cat >> ${folder}/json; echo "$RAFTYARD_HEALTHY $RAFTYARD_SUMMARY" >> ${folder}/words`;
    const { code, stdout } = await raftyard(
      ['watch', ...files, '--json', '--until-problem', '--on-change', command],
      fakeIo(),
      services,
    );
    expect(code).toBe(1);
    expect(readFileSync(join(folder, 'json'), 'utf8')).toBe(stdout);
    expect(readFileSync(join(folder, 'words'), 'utf8')).toBe(
      `true well: Consul is healthy\nfalse ill: unhealthy\n  problem: ${HOSTILE} has failed\n    Try: raftyard logs ${files[1]}\n`,
    );
    expect(existsSync(join(folder, 'run'))).toBe(false);
  });

  it('continues after a failed command, until Ctrl-C', async () => {
    const io = fakeIo();
    const ran = raftyard(['watch', ...files, '--on-change', 'exit 3'], io, services);
    await expect.poll(() => io.errors.join('').match(/exit code 3/g)?.length, { timeout: 60_000 }).toBe(2);
    io.interrupt();
    expect(await ran).toMatchObject({ code: 130, stdout: expect.stringContaining('ill: unhealthy') });
    expect(io.out.join('')).toContain('well: Consul is healthy\n  Not checked: disks (see --verbose)\n');
  });
});
