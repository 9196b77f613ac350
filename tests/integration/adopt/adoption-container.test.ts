/** Adopts a sole server in a container and goes back, also with agents that lose the log. */
import { describe, expect, it } from 'vitest';
import { imageThatRuns } from '../../foreign/containers.js';
import { CONSUL } from '../support/range.js';
import { containers, DELETE_LOG, EMPTY_LOG, server, soleContainer } from './sole-container.js';

describe('a sole server in a container', { timeout: 600_000, retry: 0 }, () => {
  const { story, withEdit, expectOriginalData } = soleContainer();

  it('returns to its original data if the new agent starts without the log', async () => {
    const image = await imageThatRuns(server, CONSUL, EMPTY_LOG);
    let output = '';
    await story.writingDuring('a lost log', async () => {
      output = await withEdit({ image }, () => story.fail('adopt', '--no-snapshot'));
    });
    expect(output).toContain('started without its Raft log');
    await expectOriginalData(output);
  });

  it('is adopted with every write', async () => {
    await story.change('adopt');
    expect(await containers()).toBe('/consul01 running always\n/consul01-before-adoption exited no');
    await story.judgeManaged();
  });

  it('keeps its volume if the old agent starts without the log, and goes back later', async () => {
    const entrypoint = await server.run(`docker exec consul01 sh -c 'command -v docker-entrypoint.sh'`);
    const install = (edit: string) =>
      server.run(`set -e; docker cp consul01-before-adoption:${entrypoint} entrypoint; sed -i '${edit}' entrypoint
        docker cp entrypoint consul01-before-adoption:${entrypoint}; rm entrypoint`);
    await install(`1a (cd /consul/data/raft && ${DELETE_LOG})`);
    expect(await story.fail('adopt', '--undo')).toContain('the current data is in the volume');
    await install('2d');
    await story.change('adopt', '--undo');
    await story.judge();
  });
});
