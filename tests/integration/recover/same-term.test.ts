/** Lost servers that return with a leader of the same term as the recovered server's. */
import { afterAll, describe, expect, it } from 'vitest';
import { raftyard, rootScript, until } from '../support/range.js';
import { LOST, machineOf, raftFigure, threeServers } from './lost-servers.js';

const block = (action: '-I' | '-D', chain: 'INPUT' | 'OUTPUT'): string =>
  `iptables ${action} ${chain} ! -${chain === 'INPUT' ? 'i' : 'o'} lo -p tcp --dport 8300 -j REJECT --reject-with tcp-reset`;

describe.each([
  ['its whole log', 'none'],
  ['a snapshot from before the loss', 'old'],
  ['a new snapshot', 'new'],
])('a returned leader that has %s', (_, snapshot) => {
  const trailing = snapshot === 'none' ? 10_240 : 4;
  const { file, topology, loseQuorum } = threeServers({ config: { raft_trailing_logs: trailing } });
  const survivor = (script: string): Promise<string> => rootScript(topology(), 'docker01', script);
  const raft = (n: number, name: string) => raftFigure(topology(), n, name);
  const saveSnapshots = () =>
    Promise.all(
      [2, 3].map((n) =>
        rootScript(
          topology(),
          `docker0${n}`,
          `docker exec consul0${n} consul snapshot save -stale /tmp/saved`,
        ),
      ),
    );
  afterAll(() => survivor(`${block('-D', 'INPUT')} || true; ${block('-D', 'OUTPUT')} || true`));

  it('takes over the recovered server', async () => {
    await saveSnapshots();
    await survivor('docker exec consul01 consul kv put before yes');
    await loseQuorum();
    expect(await raftyard('recover', file, '--yes', '--gone', ...LOST)).toMatchObject({ code: 0 });
    await survivor(
      `docker exec consul01 consul kv put after yes; ${block('-I', 'INPUT')}; ${block('-I', 'OUTPUT')}`,
    );

    // Raft would join the two logs where an index has the same term in both. So this one is far longer, and theirs skips its term.
    await survivor(`curl -fsS -X PUT -d x 'http://127.0.0.1:8500/v1/kv/filler/[1-200]'`);
    // Raft keeps the two latest snapshots, so beside two of its own it would delete an older one unread.
    await survivor(
      `docker exec consul01 sh -c 'cd /consul/data/raft/snapshots && ls -t | tail -n +2 | xargs rm -rf'`,
    );
    const recovered = await raft(1, 'term');
    await machineOf('docker02').start();
    await until('their term is ahead', 120_000, async () => (await raft(2, 'term')) > recovered);
    await machineOf('docker03').start();
    const elected = async (n: number, after: number): Promise<number> => {
      await until(
        `docker0${n} has a new leader`,
        90_000,
        async () => (await raft(n, 'last_log_term')) > after,
      );
      return await raft(n, 'last_log_term');
    };
    const restart = (n: number) => rootScript(topology(), `docker0${n}`, `docker restart -t 0 consul0${n}`);
    let [ours, theirs] = [recovered, await elected(2, recovered)];
    // Each restart is one more election. Theirs must be the last: a leader whose calls have long failed sends its heartbeats too rarely.
    do {
      for (; ours <= theirs; ours = await elected(1, ours)) await restart(1);
      await Promise.all([2, 3].map(restart));
      theirs = await elected(2, theirs);
    } while (theirs !== ours);

    if (snapshot === 'new') await saveSnapshots();
    // Its own calls stay blocked, because one that is still being retried would depose their leader.
    await survivor(block('-D', 'INPUT'));
    await until('it follows their leader', 60_000, async () =>
      (await survivor('docker exec consul01 consul info')).includes('state = Follower'),
    );
    expect([await raft(1, 'term'), await raft(1, 'last_log_term')]).toEqual([theirs, theirs]);
    if (snapshot !== 'none')
      await until(
        'it loads their snapshot',
        60_000,
        async () => (await raft(1, 'applied_index')) < (await raft(1, 'commit_index')),
      );
  }, 600_000);

  it('is wiped, and the recovered server has its own data again, or the plan says that it may not', async () => {
    const wiped = await raftyard('recover', file, '--yes');
    expect(wiped.code, wiped.stdout + wiped.stderr).toBe(0);
    expect(wiped.stdout).toContain('Restarts node1');
    expect((wiped.stdout + wiped.stderr).includes('may have overwritten part of the data')).toBe(
      snapshot === 'new',
    );
    if (snapshot !== 'new') expect(await survivor('docker exec consul01 consul kv get after')).toBe('yes');
  });
});
