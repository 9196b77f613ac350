/** What another user of a host could do to files that root writes. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CREATE_DIRECTORIES } from '../../../src/main/engine/apply/steps/files.js';
import { WRITE_FILE } from '../../../src/main/host/ssh/connection.js';
import { CHANGEABLE } from '../../../src/main/probes/changeable-path.js';
import { planImages } from '../../../src/shared/operations/copy-images/plan.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { planRecover } from '../../../src/shared/operations/recover/plan.js';
import { checkHosts } from '../../../src/shared/plan/checks/index.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { Plan } from '../../../src/shared/plan/types.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';
import { afterLoss } from '../plan/outage.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftyard-changeable-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const changeable = (path: string): string =>
  execFileSync('sh', ['-c', `${CHANGEABLE}changeable "$1"`, 'sh', path], { encoding: 'utf8' }).trim();

describe('a path that another user can change', () => {
  it('is detected by mode in any path component, through links, and before it is created', () => {
    const open = join(folder, 'open');
    mkdirSync(join(open, 'consul'), { recursive: true });
    mkdirSync(join(folder, 'closed'));
    expect(changeable(join(open, 'consul'))).toBe('');
    expect(changeable(join(folder, 'closed', 'not', 'yet'))).toBe('');
    chmodSync(open, 0o777);
    expect(changeable(join(open, 'consul'))).toBe(open);
    expect(changeable(join(open, 'not', 'yet'))).toBe(open);
    symlinkSync('../open/consul', join(folder, 'closed', 'link'));
    expect(changeable(join(folder, 'closed', 'link', 'x'))).toContain('open');
    symlinkSync('nowhere', join(folder, 'closed', 'dangling'));
    expect(changeable(join(folder, 'closed', 'dangling'))).toContain('dangling');
    // With the sticky bit, what is there cannot be replaced; what is not can be made by anybody.
    chmodSync(open, 0o1777);
    expect(changeable(join(open, 'consul'))).toBe('');
    expect(changeable(join(open, 'not-yet'))).toBe(open);
  });

  const topology = threeServers();
  const bare = bareFacts(topology);
  const opened = (facts: Facts): Facts => {
    const { docker01 } = facts;
    if (docker01?.reachable !== true) throw new Error('no docker01');
    return { ...facts, docker01: { ...docker01, workdir: { ...docker01.workdir, changeable: '/opt' } } };
  };
  const blockersOf = ({ issues }: Plan) =>
    issues.flatMap(({ severity, host, code }) => (severity === 'blocker' ? [[host, code]] : []));

  it('blocks the check and the plan for its host', () => {
    const facts = opened(bare);
    const checks = checkHosts(topology, facts).filter(({ severity }) => severity === 'blocker');
    expect(checks.map(({ host, check }) => [host, check])).toEqual([['docker01', 'workdir']]);
    const blockers = [['docker01', 'workdir-changeable']];
    expect(blockersOf(planApply(topology, facts))).toEqual(blockers);
    expect(blockersOf(planImages(topology, facts, { archive: true }))).toEqual(blockers);
    const lost = opened(afterLoss(topology, 'alone', 'lost', 'lost'));
    const gone = { gone: ['node2', 'node3'], at: '2026-12-23T01:02:03Z' };
    expect(blockersOf(planRecover(topology, lost, gone))).toEqual(blockers);
  });

  it('is left alone by destroy, along with everything its record lists', () => {
    const raised = appliedFacts(topology, bare, planApply(topology, bare));
    const { steps, issues } = planDestroy(topology, opened(raised));
    const kinds = steps.flatMap(({ host, action }) => (host === 'docker01' ? [action.kind] : []));
    expect(kinds).toEqual(['snapshot', 'container-remove', 'volume-remove']);
    expect(issues).toContainEqual(
      expect.objectContaining({ severity: 'warning', code: 'workdir-changeable', host: 'docker01' }),
    );
  });
});

describe('a file that root writes', () => {
  it('does not follow a symbolic link at its temporary or final path', () => {
    const victim = join(folder, 'victim');
    const file = join(folder, 'state.json');
    writeFileSync(victim, 'not yours', { mode: 0o600 });
    symlinkSync(victim, file);
    const { status } = spawnSync(
      'sh',
      [
        '-c',
        `ln -s "$6" "$2.raftyard.$$"; exec sh -c "$1" sh "$2" "$3" "$4" "$5"`,
        'sh',
        WRITE_FILE,
        file,
        '755',
        '4',
        '',
        victim,
      ],
      { input: 'ours' },
    );
    expect(status).toBe(0);
    expect(readFileSync(victim, 'utf8')).toBe('not yours');
    expect(lstatSync(victim).mode & 0o777).toBe(0o600);
    expect(lstatSync(file).isSymbolicLink()).toBe(false);
    expect(readFileSync(file, 'utf8')).toBe('ours');
  });

  it('is on the disk before it replaces the previous one: Consul starts with an empty secret.json', () => {
    const log = join(folder, 'log');
    const programs = join(folder, 'programs');
    mkdirSync(programs);
    for (const name of ['dd', 'mv'])
      writeFileSync(
        join(programs, name),
        `#!/bin/sh\necho "${name} $*" >> '${log}'\nPATH=\${PATH#*:} exec ${name} "$@"\n`,
        { mode: 0o755 },
      );
    const file = join(folder, 'secret.json');
    const { status } = spawnSync('sh', ['-c', WRITE_FILE, 'sh', file, '444', '4', ''], {
      input: 'ours',
      env: { PATH: `${programs}:${process.env['PATH']}` },
    });
    expect(status).toBe(0);
    expect(readFileSync(file, 'utf8')).toBe('ours');
    expect(readFileSync(log, 'utf8')).toMatch(/^dd .*secret\.json\.raftyard\..* conv=.*fsync\nmv .*\n$/);
  });
});

describe('a directory that root creates', () => {
  it('is open to others, whatever the umask; one that exists keeps its mode', () => {
    const closed = join(folder, 'closed');
    mkdirSync(closed, { mode: 0o700 });
    const inner = join(closed, 'deep', '.raftyard');
    execFileSync('sh', ['-c', `umask 077; exec sh -c "$0" sh "$@"`, CREATE_DIRECTORIES, closed, inner]);
    const modeOf = (path: string): number => lstatSync(path).mode & 0o777;
    expect([closed, join(closed, 'deep'), inner].map(modeOf)).toEqual([0o700, 0o755, 0o755]);
    // The directory of a file that the container reads as another user.
    const file = join(closed, 'config', 'raftyard.json');
    execFileSync(
      'sh',
      ['-c', 'umask 077; exec sh -c "$0" sh "$@"', WRITE_FILE, file, '644', '0', join(closed, 'config')],
      { input: '' },
    );
    expect([closed, join(closed, 'config'), file].map(modeOf)).toEqual([0o700, 0o755, 0o644]);
  });
});
