/** The tables of the proxies' figures, and the aims that decide the exit code. */
import { range, total, type Verdict, within } from '../lib/report.mjs';
import { OUTAGE_MS, SLOW_MOMENT_MS } from './backend.js';
import type { Outcome } from './outcome.js';

export const TIMEOUT_MS = 5000;
/** Callers outwait the slow moment, or its requests would fail through any proxy. */
export const PATIENT_MS = 40_000;
const RECOVERY_GOAL_SECONDS = 10;

/** `follower` and `leader` are the silence of such a server's host. */
export type EventKind = 'release' | 'follower' | 'leader' | 'slowMoment' | 'databaseOutage';

/** What one caller noticed of each event. */
export interface Figures {
  readonly title: string;
  readonly outcomes: readonly (Outcome & { readonly kind: EventKind })[];
}

export interface Measurement {
  readonly consulVersion: string;
  readonly rounds: number;
  /** The titles of the guide's Caddy, and of the one with fixed upstreams. */
  readonly titles: { readonly caddy: string; readonly fixed: string };
  /** Releases and silent hosts. */
  readonly oneHost: readonly Figures[];
  /** Slow moments and database outages. */
  readonly bothHosts: readonly Figures[];
}

const outcomesIn = ({ outcomes }: Figures, ...kinds: EventKind[]): Outcome[] =>
  outcomes.filter(({ kind }) => kinds.includes(kind));

const failedIn = (figures: Figures, kind: EventKind): number =>
  total(outcomesIn(figures, kind).map(({ failed }) => failed));

const sentIn = (figures: Figures, kind: EventKind): number =>
  total(outcomesIn(figures, kind).map(({ sent }) => sent));

function oneHostVerdicts(figures: Figures): Verdict[] {
  const healed = outcomesIn(figures, 'follower', 'leader').map(({ healedSeconds }) => healedSeconds);
  return [
    within(`${figures.title}: failed in releases`, failedIn(figures, 'release'), 0, 'requests'),
    within(
      `${figures.title}: healed after a silent host`,
      Math.max(...healed),
      RECOVERY_GOAL_SECONDS,
      's',
      1,
    ),
  ];
}

function figuresOf({ bothHosts }: Measurement, wanted: string): Figures {
  const figures = bothHosts.find(({ title }) => title === wanted);
  if (figures === undefined) throw new Error(`${wanted} was not measured`);
  return figures;
}

/** Returns the callers that find the instances through Raftyard. */
const callersByName = ({ titles, bothHosts }: Measurement): Figures[] =>
  bothHosts.filter(({ title }) => title !== titles.fixed);

function noWorseThanFixed(
  measurement: Measurement,
  caller: Figures,
  kind: EventKind,
  event: string,
): Verdict {
  const fixed = figuresOf(measurement, measurement.titles.fixed);
  const what = `${caller.title}: failed in ${event}, against fixed upstreams`;
  return within(what, failedIn(caller, kind), failedIn(fixed, kind), 'requests');
}

/** Returns the fewest and the most failures of the callers by name. */
function extremesIn(measurement: Measurement, kind: EventKind): string {
  const failures = callersByName(measurement).map((figures) => failedIn(figures, kind));
  return `${Math.min(...failures)} / ${Math.max(...failures)}`;
}

function oneHostRow(figures: Figures): string {
  const bySilentHost = (cell: (outcomes: readonly Outcome[]) => string): string =>
    `${cell(outcomesIn(figures, 'follower'))} / ${cell(outcomesIn(figures, 'leader'))}`;
  const failed = bySilentHost((outcomes) => range(outcomes.map((one) => one.failed)));
  const healed = bySilentHost((outcomes) =>
    outcomes.some(({ lasts }) => lasts)
      ? 'never'
      : range(
          outcomes.map((one) => one.healedSeconds),
          1,
        ),
  );
  return `| ${figures.title} | ${failedIn(figures, 'release')} | ${failed} | ${healed} |`;
}

const bothHostsRow = (figures: Figures): string =>
  `| ${figures.title} | ${failedIn(figures, 'slowMoment')} | ${failedIn(figures, 'databaseOutage')} |`;

export interface Report {
  readonly verdicts: readonly Verdict[];
  /** The text of the section in docs/benchmarks.md. */
  readonly body: string;
}

export function reportOf(measurement: Measurement): Report {
  const { consulVersion, rounds, titles, oneHost, bothHosts } = measurement;
  const verdicts = [
    ...oneHost.filter(({ title }) => title !== titles.fixed).flatMap(oneHostVerdicts),
    ...callersByName(measurement).map((caller) =>
      noWorseThanFixed(measurement, caller, 'slowMoment', 'slow moments'),
    ),
    noWorseThanFixed(measurement, figuresOf(measurement, titles.caddy), 'databaseOutage', 'database outages'),
  ];
  const heading = (callers: readonly Figures[], kind: EventKind, events: string): string =>
    `Failed of ${range(callers.map((figures) => sentIn(figures, kind)))} in ${rounds} ${events}`;
  const body = `The guide's proxies run on a third host, on Consul ${consulVersion}. *Fixed upstreams* list the application's two hosts, as with plain
Compose. Each caller sends 10 requests a second, GET and POST, with keep-alive and a timeout of ${TIMEOUT_MS / 1000} s. After each release, one of those hosts goes silent.
*Healed* is the time until the last request that failed or took a second.

| Caller | ${heading(oneHost, 'release', 'releases')} | Silent follower / leader: failed | Healed, s |
|---|---|---|---|
${oneHost.map(oneHostRow).join('\n')}

Then the checks fail on both hosts: all requests wait for one that takes ${SLOW_MOMENT_MS / 1000} s, or a database that only the check uses stops for ${OUTAGE_MS / 1000} s,
in which one instance restarts. Callers now wait ${PATIENT_MS / 1000} s. *New connections* look up the name for each request. The labels are the guide's, which set no times or thresholds.

| Caller | ${heading(bothHosts, 'slowMoment', 'slow moments')} | ${heading(bothHosts, 'databaseOutage', 'outages')} |
|---|---|---|
${bothHosts.map(bothHostsRow).join('\n')}
| **Best / worst caller by name** | ${extremesIn(measurement, 'slowMoment')} | ${extremesIn(measurement, 'databaseOutage')} |`;
  return { verdicts, body };
}
