/**
 * Plans once, in a process of its own, and prints the time and the peak memory as JSON.
 * Argument: a JSON file with `topology` and `facts`.
 */
import { readFileSync } from 'node:fs';
import { checkHosts } from '../../../dist/shared/plan/checks/index.js';
import { blockingIssues, groupsOf, planApply } from '../../../dist/shared/plan/index.js';

const { topology, facts } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const [began, cpu] = [performance.now(), process.cpuUsage()];
const plan = planApply(topology, facts, { secrets: { rotate: false, digest: () => undefined } });
checkHosts(topology, facts);
groupsOf(plan.steps);
const { user, system } = process.cpuUsage(cpu);
// Unlike maxRSS, this does not start at the memory of the parent process.
const [, peakKib] = /^VmHWM:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'utf8'));
console.log(
  JSON.stringify({
    ms: performance.now() - began,
    cpu: (user + system) / 1000,
    mb: (Number(peakKib) * 1024) / 1e6,
    steps: blockingIssues(plan).length === 0 ? plan.steps.length : 0,
  }),
);
