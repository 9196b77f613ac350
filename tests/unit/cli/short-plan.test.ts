/** The short forms of a plan and of its progress fit a screen, and hide nothing that needs consent. */
import { describe, expect, it } from 'vitest';
import { type Detail, planLines } from '../../../src/main/cli/print/plan.js';
import { ApplyProgress } from '../../../src/main/cli/print/progress.js';
import { Screen } from '../../../src/main/cli/print/screen.js';
import { styleIn, width } from '../../../src/main/cli/print/style.js';
import { clean } from '../../../src/shared/clean.js';
import { planDestroy } from '../../../src/shared/operations/destroy/plan.js';
import { checkHosts } from '../../../src/shared/plan/checks/index.js';
import type { Facts } from '../../../src/shared/plan/facts.js';
import { planApply } from '../../../src/shared/plan/index.js';
import { requestOf } from '../../../src/shared/plan/request/index.js';
import { STEP_KINDS } from '../../../src/shared/plan/step-kinds.js';
import type { Plan, Step } from '../../../src/shared/plan/types.js';
import { loadLanguage, msg } from '../../../src/shared/text/index.js';
import { bareFacts, threeServers } from '../plan/fixture.js';
import { fleet, fleetFacts, NETWORKS } from '../plan/fleet.js';
import { applied } from '../plan/secured.js';
import { withNodes, withUnreachable } from '../plan/six-hosts.js';

const plain = styleIn('en', false);
const topology = threeServers();
const bare = bareFacts(topology);
const first = planApply(topology, bare);
const request = requestOf({ topology, facts: bare, plan: first }, 'apply');
const text = (plan: Plan, detail: Partial<Detail> = {}): string =>
  planLines({ plan, request }, plain, { verbose: false, columns: Number.POSITIVE_INFINITY, ...detail }).join(
    '\n',
  );

describe('a short plan', () => {
  it('has the request and the phases on one screen, and the commands with --verbose', () => {
    const shown = text(first, { columns: 80, checks: checkHosts(topology, bare) });
    expect(shown).toMatch(/^Deploy shop: 3 servers\n.*\n1\. Prepare hosts.*\n2\. Start servers/s);
    expect(shown.split('\n').length).toBeLessThan(24);
    expect(shown).not.toContain('docker run');
    const verbose = text(first, { verbose: true });
    for (const line of first.steps.flatMap(({ commands }) => commands.flatMap((one) => one.split('\n'))))
      expect(verbose).toContain(line);
  });

  it('names every kind of step that needs consent, and shows the effect of every change with a risk', () => {
    const model = first.steps.find(({ action }) => action.kind === 'container-run');
    const words = { title: msg`the title`, before: msg`before`, after: msg`after`, note: msg`the note` };
    for (const [kind, traits] of Object.entries(STEP_KINDS)) {
      const shown = (risk: Step['risk']): string =>
        text({
          ...first,
          steps: [
            ...first.steps,
            { ...model, ...words, risk, action: { ...model?.action, path: '/file', kind } } as Step,
          ],
        });
      // The phase has the title of this step.
      if (kind !== 'connect-ca' && (traits.confirmInProduction || traits.deletesData))
        expect(shown('low'), kind).toMatch(/the title.*the note/s);
      const states = ['acl-bootstrap', 'acl-tokens', 'container-restart'].includes(kind)
        ? ''
        : ' +before → after\n';
      if (traits.changesHost)
        expect(shown('medium'), kind).toMatch(new RegExp(`the title.*risk: medium\n${states} +the note`));
    }
  });

  it('says what destroy deletes, and cuts nothing in a narrow terminal', () => {
    const plan = planDestroy(topology, applied(topology), {});
    expect(text(plan)).toMatch(/cannot be undone.*Remove the data volume .*risk: high.*permanently deleted/s);
    expect(text(plan, { columns: 30 }).replaceAll(/\s/g, '')).toBe(text(plan).replaceAll(/\s/g, ''));
  });

  it('shows a blocker once, without the steps of the other hosts', () => {
    const facts = { ...bare, docker01: { ...bare['docker01'], docker: undefined } } as unknown as Facts;
    const plan = planApply(topology, facts);
    const shown = text(plan, { checks: checkHosts(topology, facts) });
    expect(shown.match(/^blocker .*docker01/gm)).toHaveLength(1);
    expect(shown.split('\n')[1]).toMatch(/^blocker /);
    expect(shown).not.toMatch(/Start|Prepare hosts|^note/m);
    expect(text(plan, { verbose: true })).toContain('Start server node2');
  });

  it('does not call an unreachable host without a node a blocker', () => {
    const spare = withNodes(topology, (nodes) => nodes.slice(0, 1));
    const facts = withUnreachable(bareFacts(spare), 'docker03');
    expect(text(planApply(spare, facts), { checks: checkHosts(spare, facts) })).toMatch(
      /^warning reachable: docker03/m,
    );
  });

  it('shows a warning that only a host check has', () => {
    const checks = [
      { host: 'docker02', check: 'disk', severity: 'warning', message: msg`nearly full` },
    ] as const;
    expect(text(first, { checks })).toContain('warning disk: docker02: nearly full');
  });

  it('repeats decisions but not notes in the later plans of a command', () => {
    const issues = [
      { severity: 'note', code: 'upgrade', message: msg`a note` },
      { severity: 'confirm', code: 'upgrade', message: msg`a decision` },
    ] as const;
    const noted = new Set<string>();
    const shown = [1, 2].map(() => text({ ...first, issues }, { noted }).match(/a (note|decision)/g));
    expect(shown).toEqual([['a decision', 'a note'], ['a decision']]);
  });
});

describe('progress', () => {
  function watch(plan: Plan, terminal?: { columns: number; rows: number }, style = plain) {
    const written: string[] = [];
    const isTTY = terminal !== undefined;
    const output = {
      write: (part: string) => void written.push(part),
      written: async () => null,
      isTTY,
      columns: 80,
      ...terminal,
    };
    let now = 0;
    const progress = new ApplyProgress(
      new Screen(output, isTTY, style),
      style,
      plan,
      false,
      () => (now += 1000),
    );
    const report = (state: 'running' | 'done' | 'failed', steps: readonly Step[]): void => {
      for (const { id, host, title } of steps) progress.on({ type: 'step', step: id, host, title, state });
    };
    return { written, report };
  }

  it('logs phases and disruptive steps, and no phase with a failed step', () => {
    const deployment = watch(first);
    const starts = ({ action }: Step): boolean => action.kind === 'container-run';
    deployment.report(
      'done',
      first.steps.filter((step) => !starts(step)),
    );
    deployment.report('failed', first.steps.filter(starts).slice(0, 1));
    expect(deployment.written).toEqual([
      'done      1. Prepare hosts\n',
      expect.stringMatching(/^failed +docker01 +Start server node1/),
    ]);
    const plan = planDestroy(topology, applied(topology), {});
    const removal = watch(plan);
    removal.report('done', plan.steps);
    expect(removal.written.filter((line) => line.includes('Remove the data volume'))).toHaveLength(3);
  });

  it.each([
    ['en', 80, 50, 21],
    ['en', 20, 10, 9],
    ['zh', 33, 5, 4],
  ] as const)(
    'of 20 hosts in %s fits %i columns and %i rows, and shows a failed host',
    async (language, columns, rows, count) => {
      await loadLanguage(language);
      const many = fleet(20, { networks: NETWORKS });
      const plan = planApply(many, fleetFacts(many));
      const { written, report } = watch(plan, { columns, rows }, styleIn(language, true));
      const steps = plan.steps.filter(({ action }) => action.kind === 'container-run');
      report('running', steps);
      report('failed', steps.slice(-1));
      const lines = clean(written.at(-1) ?? '')
        .trimEnd()
        .split('\n');
      expect(lines).toHaveLength(count);
      expect(Math.max(...lines.map(width))).toBeLessThan(columns);
      expect(lines.map((line) => line.split(' ')[0])).toContain(steps.at(-1)?.host);
    },
  );
});
