/** Measures the guide's proxies, fixed upstreams and direct callers side by side: in releases, with a silent host, and while all checks fail. */
import type { RangeStatus } from '../../../src/main/range/index.js';
import { Machine } from '../../lifecycle/machine.js';
import { Backend, type Shipping } from './backend.js';
import type { Caller, Plan } from './caller.js';
import { Front } from './front.js';
import { outcomeOf, type Period } from './outcome.js';
import { type ProxyName, WEB_PORT } from './recipes.js';
import { type EventKind, type Figures, PATIENT_MS, type Report, reportOf, TIMEOUT_MS } from './report.js';
import { Trial } from './trial.js';

const WEB = `http://web.service.consul:${WEB_PORT}/`;

const POOL: Caller = { title: 'Node’s `fetch`, no proxy', url: WEB };
const RECONNECTING: Caller = { title: 'New connections', url: WEB, reconnects: true };

interface Setting {
  /** The first host gets the proxies and the database, and the others the application. */
  readonly range: RangeStatus;
  readonly consulVersion: string;
  readonly programs: Readonly<Record<ProxyName, string>>;
  readonly rounds: number;
  readonly shipping: Shipping;
  /** A management token. */
  readonly token: string;
}

type Event = readonly [kind: EventKind, run: () => Promise<Period>];

/** Runs the events in turn under a plan's requests. Returns the figures of each caller, and prints each outcome. */
async function measure(front: Front, plan: Plan, events: readonly Event[]): Promise<Figures[]> {
  const periods: (readonly [EventKind, Period])[] = [];
  await front.startCalling(plan);
  for (const [kind, run] of events) {
    console.log(`Event ${periods.length + 1} of ${events.length}: ${kind}`);
    periods.push([kind, await run()]);
  }
  const attempts = await front.stopCalling();
  return plan.callers.map(({ title }) => ({
    title,
    outcomes: periods.map(([kind, period]) => {
      const own = attempts.filter(
        ({ caller, at }) => caller === title && at >= period.from && at < period.to,
      );
      const outcome = { kind, ...outcomeOf(own, period) };
      console.log(`${title}: ${JSON.stringify(outcome)}`);
      return outcome;
    }),
  }));
}

export async function measureProxies(setting: Setting): Promise<Report> {
  const { range, consulVersion, programs, rounds, shipping, token } = setting;
  const machines = range.hosts.map((host) => new Machine(range, host));
  const [first, ...webHosts] = machines;
  if (first === undefined) throw new Error('the proxies need a host');
  const front = new Front(first, shipping.image);
  const backend = new Backend(shipping, first, webHosts);
  const inEachRound = (events: (round: number) => Event[]) =>
    Array.from({ length: rounds }, (_, round) => events(round)).flat();
  try {
    await backend.start();
    const proxies = await front.start(
      programs,
      webHosts.map(({ address }) => address),
    );
    const trial = new Trial(front, backend, proxies, token);
    const oneHost = await measure(
      front,
      { callers: [...Object.values(proxies), POOL], timeoutMs: TIMEOUT_MS },
      inEachRound((round) => {
        const role = round % 2 === 0 ? 'leader' : 'follower';
        return [
          ['release', () => trial.release()],
          [role, () => trial.silence(role, POOL)],
        ];
      }),
    );
    const bothHosts = await measure(
      front,
      { callers: [...Object.values(proxies), POOL, RECONNECTING], timeoutMs: PATIENT_MS },
      inEachRound(() => [
        ['slowMoment', () => trial.failChecks('slowMoment')],
        ['databaseOutage', () => trial.failChecks('databaseOutage')],
      ]),
    );
    const titles = { caddy: proxies.caddy.title, fixed: proxies.fixed.title };
    return reportOf({ consulVersion, rounds, titles, oneHost, bothHosts });
  } finally {
    await front.clear();
    await Promise.all(machines.map((machine) => machine.close()));
  }
}
