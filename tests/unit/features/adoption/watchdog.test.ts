/** The decisions of the watchdog of a handover. Its script runs as it is, except for the functions that act on agents. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { directoryOf, type Site, type SoleLog } from '../../../../src/main/engine/state/adoption-record.js';
import { IDENTIFY } from '../../../../src/main/operations/adopt/handover/log-store.js';
import { watchdogScript } from '../../../../src/main/operations/adopt/handover/watchdog-script.js';
import { temporaryFolder } from '../../../temporary.js';
import { recordsOf } from './fixture.js';

const CLUSTER = '0a1b2c3d-0000-4000-8000-000000000000';

/** The container has failed. */
const STUBS = `find_volume() { volume=$home/volume; }
keep_own() { false; }
is_alive() { false; }
needs_docker() { false; }
sync() { :; }
dismiss() { :; }
remove_own() { :; }
copy() { echo copy; }
run_old() { echo old; }
run_own() { echo container; }
`;

interface Situation {
  readonly stage: string;
  /** Gets the identity of the log in the volume. */
  readonly sole?: (file: string) => Partial<SoleLog>;
  readonly hasLog?: false;
}

/** Returns what the watchdog does, and the record's own keys afterwards. */
function takeOver({ stage, sole, hasLog }: Situation, meta: Record<string, string>) {
  const home = temporaryFolder('raftyard-watchdog-');
  const [volume, dataDir] = [join(home, 'volume'), join(home, 'data')];
  for (const folder of [join(volume, 'raft'), join(dataDir, 'serf')]) mkdirSync(folder, { recursive: true });
  if (hasLog !== false) writeFileSync(join(volume, 'raft/raft.db'), '');
  const identity = execFileSync('sh', ['-c', IDENTIFY, 'sh', volume], { encoding: 'utf8' }).trim();
  const nodeKeys = { services: [{ name: 'web', meta }] };
  const { docker01: record } = recordsOf(() => ({ dataDir, nodeKeys }));
  const log = sole && { lastIndex: 9, term: 2, ...sole(identity) };
  // The layout of `writeStage`, in this release and in earlier ones.
  writeFileSync(join(home, 'record.json'), `${JSON.stringify({ stage, sole: log, record }, null, 2)}\n`);
  writeFileSync(join(home, 'watched'), 'run valid\n');
  const script = watchdogScript({ cluster: CLUSTER, record } as Site, 'consul01', 'volume')
    .replace(directoryOf(CLUSTER), home)
    .replace(/^cd "\$home" && exec/m, (start) => STUBS + start);
  const actions = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().replaceAll('\n', ', ');
  const after = JSON.parse(readFileSync(join(home, 'record.json'), 'utf8'));
  expect(after.record).toEqual(record);
  return `${actions}; ${after.stage}${after.sole === undefined ? '' : ' with its log'}`;
}

const DAMAGED = 'raftyard-damaged-20270101T000000Z';

describe.each<Record<string, string>>([
  { path: '/srv' },
  { file: '/srv', empty: '' },
  { damaged: 'no' },
  { stage: 'original' },
  { stage: 'copied' },
])('with the service metadata %j, the watchdog', (meta) => {
  // biome-ignore format: one case per line
  it.each<[string, Situation, string]>([
    ['starts the old agent before the copy', { stage: 'original' }, 'old; original'],
    ['goes back from a failed container', { stage: 'copied' }, 'copy, old; original'],
    ['goes back with the log of a sole server', { stage: 'copied', sole: (file) => ({ file }) }, 'copy, old; original'],
    ['does not copy another log back', { stage: 'copied', sole: () => ({ file: 'raft/raft.db 1 -' }) }, 'container; copied with its log'],
    ['does not copy a volume without a log back', { stage: 'copied', sole: () => ({ file: 'raft/raft.db 1 -' }), hasLog: false }, 'container; copied with its log'],
    ['goes back without the damaged data', { stage: 'copied', sole: () => ({ damaged: `/data/${DAMAGED}` }) }, 'old; original with its log'],
    ['leaves an adopted agent alone', { stage: 'adopted' }, '; adopted'],
  ])('%s', (_, situation, expected) => {
    expect(takeOver(situation, meta)).toBe(expected);
  });
});
