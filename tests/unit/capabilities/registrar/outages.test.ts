/** What happens on a host, and what `status` and a watcher then say, without any expectation in the document. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { evaluate } from '../../../../src/shared/doctor/index.js';
import { parseReport, reportText } from '../../../../src/shared/doctor/report.js';
import type { Evidence } from '../../../../src/shared/live/evidence.js';
import { Alerts, type LiveProblem } from '../../../../src/shared/live/index.js';
import { ownRemedies } from '../../../../src/shared/live/remedies.js';
import { gapsOver } from '../../../../src/shared/live/rules/index.js';
import { complete } from '../../../../src/shared/reading.js';
import { english } from '../../../../src/shared/text/index.js';
import { type Mute, workerMute } from '../../../../src/shared/values/mutes.js';
import { storedBy } from '../../earlier-releases/stored-by.js';
import { healthy, hostSurvey, liveStateOf, withReadings, withSurvey } from '../../live/fixture.js';
import { SimulatedHost } from './simulated-host.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }));
afterEach(() => void vi.useRealTimers());

async function readingsOf(host: SimulatedHost) {
  const { failed, started, ...workers } = await host.read();
  return { failedContainers: complete(failed), startedInstances: started, ...workers };
}

/** Only the subject of a row fails, so the catalog has no other instance of its service. */
async function evidenceOf(host: SimulatedHost, mutes: readonly Mute[] = []): Promise<Evidence> {
  const hosts = [hostSurvey('node1', await readingsOf(host))];
  return { ...withSurvey(withReadings(healthy(), { instances: complete([]) }), { hosts }), mutes };
}

const isJob = ({ container }: LiveProblem): boolean => container?.name.startsWith('job') === true;
const brief = ({ severity, code, container }: LiveProblem): string =>
  [severity, code, container?.name, container?.state].filter(Boolean).join(' ');

type Step = (host: SimulatedHost, mutes: Mute[]) => void;

/** Returns the problems after the last step, and what a watcher tells of containers after each step but the first. Jobs are left out. */
async function outcomeOf(steps: readonly Step[]) {
  const [host, alerts, mutes] = [new SimulatedHost(), new Alerts(), [] as Mute[]];
  const told: string[] = [];
  let problems: readonly LiveProblem[] = [];
  for (const step of steps) {
    step(host, mutes);
    const seen = await evidenceOf(host, [...mutes]);
    const liveState = liveStateOf(seen);
    const gaps = gapsOver(seen, liveState.datacenters);
    const all = [0, 5000].flatMap((ms) => alerts.next(liveState, Date.now() + ms, gaps) ?? []);
    const kinds = (['began', 'ended', 'withdrawn'] as const).filter((kind) =>
      all.some((alert) => alert[kind]?.some((one) => one.container !== undefined && !isJob(one))),
    );
    told.push(kinds.join('+') || '-');
    problems = liveState.problems.filter((one) => !isJob(one));
    host.wait(5);
  }
  return { told: told.slice(1).join(' '), status: problems.map(brief) };
}

const DB = { labels: { SERVICE_NAME: 'db' }, port: 5432 };
const db: Step = (host) => host.run('db', DB);
const mail: Step = (host) => host.run('mail');
const proxy: Step = (host) => host.run('proxy', { port: 443 });
const reboot: Step = (host) => host.reboot();
const minute: Step = (host) => host.wait(60);
const oldRegistrar: Step = (host) => Object.assign(host, { hasOldRegistrar: true });
const crash =
  (name: string): Step =>
  (host) =>
    host.exit(name, 1);
const start =
  (name: string): Step =>
  (host) =>
    host.start(name);
const cycle =
  (name: string, code: number): Step =>
  (host) =>
    host.cycle(name, 15, code);
const together =
  (...steps: Step[]): Step =>
  (host, mutes) => {
    for (const step of steps) step(host, mutes);
  };
const times = (count: number, step: (index: number) => Step): Step =>
  together(...Array.from({ length: count }, (_, index) => step(index)));
const loop = (name: string): Step => times(3, () => cycle(name, 1));

const days: Step = (host) => host.wait(2 * 86_400);
const successor =
  (port: number): Step =>
  (host) =>
    host.run('caddy', { port });
const failedRun: Step = (host) => {
  host.create('nginx', { port: 443 });
  host.failStart('nginx');
};

const behindVpn =
  (name: string, labels = {}): Step =>
  (host) => {
    host.run('vpn', { port: 80 });
    host.run(name, { network: 'vpn', labels });
    host.wait(7200);
  };
const web = behindVpn('web', { SERVICE_80_NAME: 'web' });
const restart = (name: string): Step => together((host) => host.stop(name), start(name));
const jobs = (count: number, code: number): Step =>
  times(count, (index) => (host) => {
    host.run(`job${index}`);
    host.exit(`job${index}`, code);
  });

const DB_STAYS_DOWN = ['error service-crashed db not-started', 'error name-down'];

it.each<[string, Step[], string, string[]]>([
  // A shutdown
  ['a service does not return after a reboot', [db, reboot, minute], '- began', DB_STAYS_DOWN],
  ['Docker is back for less than a minute', [db, reboot, (host) => host.wait(50)], '- -', []],
  [
    'a service without a restart policy does not return',
    [(host) => host.run('db', { ...DB, restart: 'no' }), reboot, minute],
    '- began',
    DB_STAYS_DOWN,
  ],
  [
    'the registrar is updated, and the host rebooted again',
    [db, reboot, minute, (host) => host.restartRegistrar(), reboot],
    '- began - -',
    DB_STAYS_DOWN,
  ],
  [
    'such a service is started, and later stopped',
    [db, reboot, minute, start('db'), (host) => host.stop('db'), minute],
    '- began ended - -',
    [],
  ],
  ['a worker does not return', [mail, reboot, minute], '- began', ['note worker-failed mail not-started']],
  [
    'a worker without a restart policy does not return',
    [(host) => host.run('mail', { restart: 'no' }), reboot, minute],
    '- -',
    [],
  ],
  [
    'a one-off container does not return',
    [
      (host) => host.run('db', { ...DB, labels: { ...DB.labels, 'com.docker.compose.oneoff': 'True' } }),
      reboot,
      minute,
    ],
    '- -',
    [],
  ],
  [
    'a task of Swarm does not return',
    [
      (host) => host.run('db', { ...DB, labels: { ...DB.labels, 'com.docker.swarm.task.id': 'a' } }),
      reboot,
      minute,
    ],
    '- -',
    [],
  ],
  ['an earlier registrar has seen the shutdown', [together(oldRegistrar, db), reboot, minute], '- -', []],

  // A shared network
  [
    'a service loses the network that it shares',
    [web, restart('vpn')],
    'began',
    ['error service-crashed web cut-off', 'error name-down'],
  ],
  ['that service is restarted', [web, restart('vpn'), restart('web')], 'began ended', []],
  [
    'a worker loses the network that it shares',
    [behindVpn('mail'), restart('vpn')],
    'began',
    ['note worker-failed mail cut-off'],
  ],
  [
    'both are restarted in order',
    [web, together(restart('vpn'), (host) => host.signal('web')), restart('web')],
    '- -',
    [],
  ],

  // A published port
  ['a proxy crashes', [proxy, crash('proxy')], 'began', ['error container-down proxy down']],
  ['a proxy loops', [proxy, loop('proxy')], 'began', ['error container-down proxy looping']],
  ['a proxy does not return', [proxy, reboot, minute], '- began', ['error container-down proxy not-started']],
  [
    'a crashed proxy is started',
    [proxy, crash('proxy'), start('proxy')],
    'began began+ended',
    ['note worker-failed proxy restarted'],
  ],
  [
    'a crashed proxy is muted',
    [proxy, crash('proxy'), (_, mutes) => mutes.push(workerMute('proxy'))],
    'began withdrawn',
    ['note worker-failed proxy down'],
  ],
  ['a proxy fails its first start', [mail, failedRun], 'began', ['error container-down nginx not-started']],
  [
    'that was days before the registrar started',
    [together(failedRun, days, (host) => host.restartRegistrar()), minute],
    '-',
    ['note worker-failed nginx not-started'],
  ],
  [
    'a second proxy finds its port taken',
    [proxy, failedRun],
    'began',
    ['note worker-failed nginx not-started'],
  ],
  [
    'a proxy crashed days before a reboot',
    [together(proxy, crash('proxy')), days, reboot],
    '- -',
    ['error container-down proxy down'],
  ],
  [
    'another container takes over the port of a crashed proxy',
    [together(proxy, crash('proxy'), successor(443)), minute],
    '-',
    ['note worker-failed proxy down'],
  ],
  [
    'another container publishes another port',
    [together(proxy, successor(80)), crash('proxy')],
    'began',
    ['error container-down proxy down'],
  ],
  [
    'another container takes the port of a proxy during a reboot',
    [proxy, together(reboot, successor(443), (host) => host.failStart('proxy'))],
    'began',
    ['error container-down proxy not-started'],
  ],

  // A worker that Docker restarts
  [
    'a restarted worker begins to loop',
    [mail, cycle('mail', 1), loop('mail'), minute, cycle('mail', 1)],
    'began began - -',
    ['note worker-failed mail looping'],
  ],
  [
    'a worker exits cleanly after a crash',
    [mail, together(cycle('mail', 1), cycle('mail', 0)), cycle('mail', 0), minute],
    'began - -',
    ['note worker-failed mail restarted'],
  ],
  [
    'that crash is older than the watch',
    [together(mail, cycle('mail', 1)), cycle('mail', 0)],
    '-',
    ['note worker-failed mail restarted'],
  ],
  [
    'that crash is an hour old',
    [mail, cycle('mail', 1), times(240, () => cycle('mail', 0))],
    'began ended',
    [],
  ],
  [
    'that worker is restarted on request',
    [mail, cycle('mail', 1), cycle('mail', 0), restart('mail')],
    'began - ended',
    [],
  ],
  [
    'an earlier registrar has seen a crash',
    [together(oldRegistrar, mail), cycle('mail', 1)],
    'began',
    ['note worker-failed mail restarted'],
  ],

  // More suspects than are inspected
  ['100 newer workers crash', [mail, crash('mail'), jobs(100, 1)], 'began -', ['note unchecked']],
  [
    'an old worker crashes after 150 newer ones',
    [together(mail, jobs(150, 1)), crash('mail')],
    'began',
    ['note worker-failed mail down', 'note unchecked'],
  ],
  [
    'that worker is displaced, and comes into sight again',
    [
      together(mail, jobs(150, 1)),
      crash('mail'),
      jobs(150, 1),
      times(150, (index) => (host) => host.remove(`job${index}`)),
    ],
    'began - -',
    ['note worker-failed mail down'],
  ],
  [
    'a worker is repaired beside that gap',
    [mail, crash('mail'), jobs(100, 1), together(start('mail'), restart('mail'), minute)],
    'began - ended',
    [],
  ],
  [
    '100 newer containers are only created',
    [mail, crash('mail'), times(100, (index) => (host) => host.create(`job${index}`))],
    'began -',
    ['note worker-failed mail down', 'note unchecked'],
  ],
  ['150 newer jobs finish', [mail, crash('mail'), jobs(150, 0)], 'began -', ['note worker-failed mail down']],

  // What somebody has asked for
  [
    'all containers return after a reboot',
    [together(db, mail, proxy), (host) => host.reboot({ returning: ['db', 'mail', 'proxy'] }), minute],
    '- -',
    [],
  ],
  [
    'containers are stopped before a reboot',
    [
      together(db, mail, proxy),
      (host) => ['db', 'mail', 'proxy'].map((name) => host.stop(name, 137)),
      reboot,
      minute,
    ],
    '- - -',
    [],
  ],
  [
    'a container is stopping when the reboot begins',
    [db, (host) => host.signal('db'), (host) => host.reboot({ stopping: ['db'] }), minute],
    '- - -',
    [],
  ],
  [
    'containers are restarted in turn',
    [together(db, mail, proxy), restart('db'), restart('mail'), restart('proxy')],
    '- - -',
    [],
  ],
  [
    'a redeploy replaces a container',
    [db, (host) => host.stop('db'), (host) => host.remove('db'), db],
    '- - -',
    [],
  ],
])('reports what it should when %s', async (_, steps, told, status) => {
  expect(await outcomeOf(steps)).toEqual({ told, status });
});

function hostAfter(...steps: Step[]): SimulatedHost {
  const host = new SimulatedHost();
  together(...steps)(host, []);
  return host;
}

it.each<[Step[], string, string, boolean]>([
  [
    [db, reboot, minute],
    'container db on docker01 did not start again after a reboot or a restart of Docker',
    'docker start db',
    true,
  ],
  [
    [web, restart('vpn')],
    'container web on docker01 lost its network when vpn stopped',
    'docker restart web',
    false,
  ],
  [
    [proxy, crash('proxy')],
    'container proxy on docker01 crashed with exit code 1',
    '{ code: worker-failed, service: proxy }',
    true,
  ],
])('names the cause and the repair (%#)', async (steps, message, advice, offersStart) => {
  const [first] = liveStateOf(await evidenceOf(hostAfter(...steps))).problems;
  expect(english(first?.message ?? '')).toBe(message);
  expect(english(first?.hint ?? '')).toContain(advice);
  expect(first && ownRemedies(first).some(({ kind }) => kind === 'start-container')).toBe(offersStart);
});

it.each<[Mute[], string[]]>([
  [[], ['container-down']],
  [[workerMute('proxy')], []],
])(
  'gives doctor’s stored report of a failed proxy, with the mutes %j, the faults %j',
  async (mutes, faults) => {
    const { evidence } = parseReport(storedBy('4c2b636b').text('doctor-report.json'), 'report');
    const faultsIn = (seen: typeof evidence) =>
      evaluate(seen, mutes).findings.flatMap(({ severity, code }) => (severity === 'fault' ? code : []));
    const found = await readingsOf(hostAfter(proxy, crash('proxy')));
    const hosts = evidence.survey.hosts.map((one, index) => (index === 0 ? { ...one, ...found } : one));
    const stored = parseReport(reportText({ ...evidence, survey: { ...evidence.survey, hosts } }), 'report');
    expect(faultsIn(stored.evidence).filter((code) => !faultsIn(evidence).includes(code))).toEqual(faults);
  },
);
