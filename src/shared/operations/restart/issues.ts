/** What the plan of a restart refuses, and what it announces. Pure. */
import { isEnterprise } from '../../consul/index.js';
import { groupBy } from '../../group-by.js';
import type { Restartable } from '../../plan/operation-data/restart.js';
import { legacyBlocker } from '../../plan/security/legacy-tokens.js';
import type { PlanIssue } from '../../plan/types.js';
import { keepCase, msg } from '../../text/index.js';
import { reaches } from '../../values/index.js';
import { upgradeProblem } from '../../versions/index.js';
import type { RestartFacts } from './facts.js';
import type { Place } from './scope.js';

export type Turn = Place & Restartable;

/** Returns whether a newer Consul will start, or may. */
export const changesVersion = ({ current, target: { version } }: Restartable): boolean =>
  version !== undefined && reaches(current, version) !== true;

export function agentIssues({ node: { name: node, host }, target, unchecked, removed }: Turn): PlanIssue[] {
  const issues: PlanIssue[] = [];
  if (target.dependents.length > 0)
    issues.push({
      severity: 'confirm',
      code: 'restart-dependents',
      message: keepCase(
        msg`systemd also stops or restarts the units that depend on ${target.name} on ${host}: ${target.dependents.join(', ')}`,
      ),
      hint: msg`To keep them running, make them depend on it with Wants= and After= only.`,
    });
  if (unchecked !== undefined)
    issues.push({
      severity: 'warning',
      code: 'restart-unchecked',
      message: msg`The configuration of ${node} was not fully validated: ${unchecked}`,
    });
  const ids = [...(removed?.services ?? []), ...(removed?.checks ?? [])];
  if (removed !== undefined && ids.length > 0)
    issues.push({
      severity: 'warning',
      code: 'restart-removes',
      message: msg`The restart removes services or checks that the files of ${node} no longer define: ${ids.join(', ')}`,
      affects: removed,
    });
  return issues.map((issue) => ({ ...issue, host, node }));
}

/** Returns the servers of a client's datacenter that would be older than it after the restarts. */
function olderServers({ node, datacenter, target }: Turn, facts: RestartFacts): string[] {
  if (node.role === 'server') return [];
  return datacenter.nodes.flatMap(({ role, name, host }) => {
    const found = facts[host];
    if (role !== 'server' || found?.reachable !== true) return [];
    const next =
      found.restart !== undefined && 'target' in found.restart ? found.restart.target.version : undefined;
    return reaches(next ?? found.agent?.version, target.version ?? '') === false ? name : [];
  });
}

export function versionIssues(turns: readonly Turn[], facts: RestartFacts): PlanIssue[] {
  const groups = groupBy(turns, ({ current, target }) => `${current} ${target.version}`);
  const issues = [...groups.values()].flatMap((same): PlanIssue[] => {
    const [first] = same;
    const [from, to] = [first?.current, first?.target.version];
    if (first === undefined || to === undefined) return [];
    const nodes = same.map(({ node }) => node.name);
    const problem = upgradeProblem(from ?? '', to, isEnterprise('consul', to));
    if (problem !== null)
      return [
        {
          severity: 'blocker',
          code: 'restart-version',
          message: msg`${nodes} would start with Consul ${to}: ${problem}`,
          hint: msg`Install a suitable version on these hosts now: a crash or a reboot would start this one too.`,
        },
      ];
    if (!changesVersion(first)) return [];
    const message =
      from === undefined
        ? msg`${nodes} will start with Consul ${to}. The previous version is unknown, and must not be newer`
        : msg`The restart upgrades ${nodes} from Consul ${from} to ${to}`;
    const hint = msg`The document is not changed. Afterwards, set the version in its image to ${to}; an adoption requires that.`;
    return [{ severity: 'confirm', code: from === undefined ? 'version-unknown' : 'upgrade', message, hint }];
  });
  const older = [...new Set(turns.filter(changesVersion).flatMap((turn) => olderServers(turn, facts)))];
  if (older.length > 0)
    issues.push({
      severity: 'warning',
      code: 'restart-version',
      message: msg`Clients will run a newer Consul than the servers ${older}`,
      hint: msg`Upgrade the servers first.`,
    });
  const legacy = Object.values(facts).flatMap(
    ({ legacyTokens }) => (legacyTokens && legacyBlocker(legacyTokens)) ?? [],
  );
  return [...issues, ...legacy.slice(0, 1)];
}
