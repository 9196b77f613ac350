/** The color of a row of problems, and its place in the list. The table of services and the top bar use the same colors. Pure. */
import { works } from '../live/failure.js';
import { hasTrait } from '../live/problem-codes.js';
import { isLostHost, isOfApplication } from '../live/problems.js';
import { isAboutData } from '../live/server-sets.js';
import type { LiveProblem } from '../live/types.js';

interface Row extends Pick<LiveProblem, 'code' | 'severity'> {
  readonly problems: readonly LiveProblem[];
}

const hasFaultyContainer = ({ container }: LiveProblem): boolean =>
  container !== undefined && !container.muted;

function isFailureOfApplication(problem: LiveProblem): boolean {
  if (problem.container && hasFaultyContainer(problem)) return !works(problem.container.state);
  return isOfApplication(problem) && (problem.severity === 'error' || problem.reaped === true);
}

const isInDoubt = (problem: LiveProblem): boolean =>
  hasFaultyContainer(problem) ||
  problem.code === 'container-unregistered' ||
  problem.code === 'docker-unavailable';

/** What has failed is red, and what may fail is amber, even where `status` only notes it because Consul is healthy. */
export function toneOfRow({ code, severity, problems }: Row): 'bad' | 'warn' | 'muted' {
  // What a token cannot see makes the health unknown, but is no fault of the cluster.
  if (code === 'access-limited') return 'muted';
  if (severity === 'error' || problems.some(isFailureOfApplication)) return 'bad';
  return severity === 'warning' || problems.some(isInDoubt) ? 'warn' : 'muted';
}

const isOutage = (problem: LiveProblem): boolean =>
  hasTrait(problem, 'outage') || hasTrait(problem, 'leaderless') || isAboutData(problem);

function rankOf(row: Row): number {
  const [tone, isError] = [toneOfRow(row), row.severity === 'error'];
  const hasOutage = row.problems.some(isOutage);
  const costliestFirst = [
    isError && row.problems.some(isAboutData),
    row.problems.some(isLostHost),
    hasOutage && isError,
    hasOutage,
    isError,
    tone === 'bad',
    tone === 'warn' && (isOfApplication(row) || row.problems.some(isInDoubt)),
    tone === 'warn' && row.code !== 'version-unsupported',
    row.code !== 'version-unsupported',
    true,
  ];
  return costliestFirst.indexOf(true);
}

/** Orders rows by what they cost the site. An old version costs nothing today, so it follows even the notes. */
export const byCost = (a: Row, b: Row): number => rankOf(a) - rankOf(b);
