/**
 * The episodes in the reports of two real clusters, in which one step of trouble followed another. node1 and node3 ran under systemd, node2 in
 * a container, and client1 as a process with `log_json` and `log_file`.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { styleIn } from '../../../src/main/cli/print/style.js';
import { historyLines } from '../../../src/main/features/doctor/cli/history-lines.js';
import { periodOf } from '../../../src/main/features/doctor/cli/since.js';
import { diagnosisByHost } from '../../../src/shared/doctor/by-host.js';
import type { CatalogDatacenter } from '../../../src/shared/doctor/catalog/evidence.js';
import type {
  AgentHistory,
  FoldedLine,
  HistoryEvidence,
} from '../../../src/shared/doctor/history/evidence.js';
import { withinLimit } from '../../../src/shared/doctor/history/fold.js';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport, reportText } from '../../../src/shared/doctor/report.js';
import type { DoctorResult } from '../../../src/shared/doctor/result.js';
import type { InspectedEvidence } from '../../../src/shared/doctor/types.js';
import { NO_LOGIN } from '../../../src/shared/live/evidence.js';
import { complete } from '../../../src/shared/reading.js';
import { english } from '../../../src/shared/text/index.js';
import { claimId } from '../../../src/shared/values/claims.js';

interface Step {
  readonly name: string;
  readonly at: number;
  readonly leader: string;
}

function recorded(version: string) {
  const file = new URL(`../../fixtures/episodes/${version}.json.br`, import.meta.url);
  const { steps, report }: { steps: Step[]; report: object } = JSON.parse(
    brotliDecompressSync(readFileSync(file)).toString(),
  );
  const { evidence } = parseReport(JSON.stringify(report), version);
  const whole = evidence.history as HistoryEvidence;
  /** Returns the evidence as it was at the end of a step, for the period since its start. */
  const after = (
    name: string,
    changes: Partial<HistoryEvidence> = {},
  ): InspectedEvidence & { history: HistoryEvidence } => {
    const index = steps.findIndex((one) => one.name === name);
    const [since, at] = [(steps[index]?.at ?? 0) - 3000, (steps[index + 1]?.at ?? 0) - 3000];
    const agents = whole.agents.map((agent) => ({
      ...agent,
      lines: agent.lines.filter(({ first }) => first < at),
      events: agent.events.filter((event) => event.at < at),
    }));
    const inspected = evidence.inspection.agents.map((agent) => ({
      ...agent,
      runtime: NO_LOGIN,
      failing: complete([]),
    }));
    return {
      ...evidence,
      inspection: { ...evidence.inspection, agents: inspected },
      history: { ...whole, since, at, agents, ...changes },
    };
  };
  return { evidence, steps, after };
}

const messagesOf = ({ history }: DoctorResult): string[] =>
  history?.episodes.map(({ message }) => english(message)) ?? [];
const printed = (result: DoctorResult): string[] => historyLines(result, styleIn('en', false), false);

/** The step, the node that its episode must name, and the words that say why. */
const STEPS: readonly (readonly [string, string, RegExp])[] = [
  [
    'pause-leader',
    'the leader',
    /(was paused|froze) for 2\d s.*had no leader for \d+ s, until node\d was elected/,
  ],
  ['flapping-check', 'node2', /^the check of web on node2 flapped: it failed 2 times/],
  ['crash-leader', 'the leader', /killed.*had no leader/],
  ['partition', 'node3', /node3 was cut off .*firewall dropped its packets/],
  ['kill-container', 'node2', /killed, and was down for 1\d s/],
  ['stop-two', 'node1', /node1 was stopped .*node2 was stopped .*had no leader for (18|20) s/],
  ['disk-full', 'node1', /the disk was full.* 13 times: .*no space left on device/],
  ['bad-config', 'node3', /could not start for 11 s, because the configuration was not valid/],
  ['kill-client', 'client1', /killed, and was down for 1\d s/],
  ['reboot', 'node2', /because its host rebooted/],
  ['oom-unit', 'node3', /ran out of memory/],
  ['oom-container', 'node2', /ran out of memory/],
  ['ttl', 'node1', /the check of job on node1 failed for 1\d s, because its TTL was not renewed/],
  ['pause-container', 'node2', /node2 was paused for 1\d s/],
  ['unknown-error', 'node1', /logged an error 6 times: .*check\/pass\/nothing/],
  ['freeze-leader', 'the leader', /froze for 12 s/],
  ['crash-container', 'node2', /killed by SIGKILL/],
];

describe.each(['1.8.7', '1.16.3'])('Consul %s', (version) => {
  const { evidence, steps, after } = recorded(version);

  it.each(STEPS)('leads with the cause of %s', (name, node, words) => {
    const [first] = evaluate(after(name)).history?.episodes ?? [];
    expect(english(first?.message ?? '')).toMatch(words);
    expect(first?.node).toBe(node === 'the leader' ? steps.find((one) => one.name === name)?.leader : node);
    expect(first?.ongoing).toBeUndefined();
  });

  it('has no episode for the first start, the first election and the first seconds of a check', () => {
    const result = evaluate(after('start', { since: 0 }));
    expect(messagesOf(result)).toEqual([]);
    expect(printed(result).join('\n')).toMatch(
      /no episode as far as they were read.\n.*On 4 agents, the log begins at/,
    );
    expect(printed(evaluate(after('start', { asked: false })))).toEqual([]);
  });

  it('makes one episode of a paused leader, its failure, the election and the errors of the others', () => {
    const [only, ...others] = evaluate(after('pause-leader', { since: 0 })).history?.episodes ?? [];
    expect(others).toEqual([]);
    expect(only?.details.map(english)).toEqual([
      expect.stringMatching(/marked node\d as failed/),
      expect.stringMatching(/errors and warnings followed/),
    ]);
  });

  it('quotes the last words of a process', () => {
    expect(printed(evaluate(after('bad-config'))).join('\n')).toContain('invalid config key nonsense');
  });

  it('labels what a run of Raftyard caused, and leads with what it did not', () => {
    const [restart, next] = ['stop-two', 'disk-full'].map(
      (name) => steps.find((one) => one.name === name)?.at ?? 0,
    ) as [number, number];
    const runs = [{ first: restart - 2000, last: next - 60_000, operation: 'restart', who: 'ann@laptop' }];
    const result = evaluate(after('disk-full', { since: restart, runs }));
    expect(result.history?.episodes.map(({ kind, operation }) => [kind, operation?.name])).toEqual([
      ['error', undefined],
      ['restart', 'restart'],
    ]);
    expect(printed(result)[2]).toContain('Raftyard’s restart by ann@laptop: the leader node1 was stopped');
  });

  it.each(['crash-container', 'kill-container'])('calls %s a restart if Raftyard did it', (name) => {
    const { since, at } = after(name).history;
    const runs = [{ first: since, last: at, operation: 'restart', who: 'ann@laptop' }];
    const own = evaluate(after(name, { runs })).history?.episodes.find(({ operation }) => operation);
    expect([own?.message ?? '', ...(own?.details ?? [])].map(english).join()).toMatch(
      /^(?!.*killed).*node2 was restarted and was down for \d+ s/,
    );
  });

  it('prints a troubled day within 16 lines, or mentions it in one, and leaves the health alone', () => {
    const result = evaluate(evidence);
    const { history, ...without } = evidence;
    expect(result.health).toBe(evaluate(without).health);
    expect(messagesOf(result).length).toBeGreaterThan(15);
    expect(printed(result).length).toBeLessThanOrEqual(16);
    const times = result.history?.episodes.slice(1).map(({ first }) => first);
    expect(times).toEqual(times?.toSorted());
    expect(printed(evaluate(after('reboot', { asked: false })))).toEqual([
      expect.stringMatching(/^1 episode in the last hour.*rebooted/),
    ]);
  });
});

describe('with changed evidence', () => {
  const { evidence, after } = recorded('1.16.3');
  const quiet = after('start');
  const ERROR = '[ERROR] agent.widget: the flux ran backwards: attempt=7';

  it('quotes an error that no table knows, once and without its secrets', () => {
    const first = quiet.history.at - 1000;
    const line: FoldedLine = { first, last: first, count: 40, text: `${ERROR} url=/x?secret=hunter2` };
    const agents = quiet.history.agents.map((agent, index) =>
      index === 0 ? { ...agent, lines: [...agent.lines, line] } : agent,
    );
    const changed = { ...quiet, history: { ...quiet.history, agents } };
    const text = printed(evaluate(changed)).join('\n');
    expect(text.split(`node1 logged an error 40 times: “${ERROR}`)).toHaveLength(2);
    expect(`${text}${reportText(changed)}`).not.toContain('hunter2');
  });

  /** Returns the result after node1 has logged each line 70 times, in the last minute but one. */
  function resultAfter(...texts: string[]): DoctorResult {
    const first = quiet.history.at + 600_000;
    const added = texts.map((text, index) => ({
      first: first + index,
      last: first + 60_000,
      count: 70,
      text,
    }));
    const agents = quiet.history.agents.map((agent, index) =>
      index === 0 ? { ...agent, lines: [...agent.lines, ...added] } : agent,
    );
    return evaluate({ ...quiet, history: { ...quiet.history, at: first + 120_000, agents } });
  }

  const episodesAfter = (...texts: string[]): string[] => messagesOf(resultAfter(...texts));

  const refusal = (request: string, from: string, error: string): string[] => [
    `[ERROR] agent.client: RPC failed to server: method=KVS.Apply server=192.0.2.1:8300 error="rpc error making call: ${error}"`,
    `[ERROR] agent.http: Request error: method=${request} from=${from}:35852 error="rpc error making call: ${error}"`,
  ];
  const WRITE = refusal('PUT url=/v1/kv/config/w', '172.17.0.2', 'ACL not found');

  it('makes one episode of the errors and warnings of one polling client, and names it', () => {
    const warnings = ['db', 'w'].map(
      (key) =>
        `[WARN] agent.http: This request used the token query parameter which is deprecated and will be removed in Consul 1.17: logUrl=/v1/kv/config/${key}?token=[hidden]`,
    );
    expect(
      episodesAfter(
        ...warnings,
        ...WRITE,
        '[WARN] agent: Service registration blocked by ACLs: service=shop',
        ...refusal('GET url=/v1/acl/tokens', '172.17.0.2', 'Permission denied'),
      ),
    ).toEqual([expect.stringContaining('from=172.17.0.2')]);
  });

  it('keeps two clients apart, and an error that no request causes', () => {
    expect(
      episodesAfter(ERROR, ...WRITE, ...refusal('GET url=/v1/acl/tokens', '172.17.0.3', 'Permission denied')),
    ).toHaveLength(3);
  });

  it('says that the reason of an ended failure is unknown, unless the log has it', () => {
    const critical = '[WARN] agent: Check is now critical: check=service:shop';
    const reason = '[WARN] agent: Check TCP connection failed: check=service:shop error="connection refused"';
    const said = (...texts: string[]) =>
      resultAfter(...texts).history?.episodes.map(({ message, details }) =>
        [message, ...details].map(english),
      );
    const failed = 'the check of shop on node1 failed for 60 s';
    expect(said(critical)).toEqual([[failed, expect.stringMatching(/^the reason is unknown/)]]);
    expect(said(reason, critical)).toEqual([[failed]]);
  });

  it('names the container of a check that the catalog no longer has', () => {
    expect(episodesAfter('[WARN] agent: Check is now critical: check=service:node1:api:80')).toEqual([
      'the check of api on node1 failed for 60 s',
    ]);
  });

  it('reports a rate limit that rejected requests', () => {
    expect(episodesAfter(...refusal('GET url=/v1/kv/a', '172.17.0.2', 'RPC rate limit exceeded'))).toEqual([
      expect.stringContaining('a rate limit was reached'),
    ]);
  });

  it('does not blame a boot that preceded the log', () => {
    const agents = quiet.history.agents.map((agent) => ({
      ...agent,
      events: [...agent.events, { at: agent.from + 1, kind: 'signal' as const, code: 15 }],
    }));
    const { history } = evaluate(after('start', { since: 0, agents }));
    expect(history?.episodes.map(({ message }) => english(message)).join()).toMatch(
      /^(?!.*rebooted).*was stopped/,
    );
  });

  it('has no episode for the first start of a server with `bootstrap`, whose Raft log begins at 1', () => {
    const agents = quiet.history.agents.map((agent) => ({
      ...agent,
      lines: agent.lines.map((line) => ({
        ...line,
        text: line.text.replace('configuration: index=0', 'configuration: index=1'),
      })),
    }));
    expect(messagesOf(evaluate(after('start', { since: 0, agents })))).toEqual([]);
  });

  it('never claims a quiet day without a stored log', () => {
    expect(printed(evaluate(after('start', { agents: [] })))[1]).toContain('No stored log was read');
  });

  it('says how much of a log was skipped', () => {
    const agents = quiet.history.agents
      .slice(0, 1)
      .map((agent) => ({ ...agent, endedBy: 'limit' as const, skippedBytes: 6e8 }));
    expect(printed(evaluate(after('start', { since: 0, agents }))).at(-1)).toContain(
      'the 600.0 MB before that were skipped',
    );
  });

  it.each([
    ['goes on', ERROR, 5, ['node1']],
    ['has ended', ERROR, 50, []],
    [
      'Raftyard’s port test causes',
      '[ERROR] agent.server.memberlist.lan: memberlist: failed to receive: EOF from=10.0.0.1:4',
      5,
      [],
    ],
    [
      'Raftyard’s test of a token causes',
      '[ERROR] agent.http: Request error: method=POST url=/v1/internal/acl/authorize from=127.0.0.1:38938 error="ACL support disabled"',
      5,
      [],
    ],
  ])('notes or ignores an error that %s', (_, text, secondsAgo, nodes) => {
    const { at, agents } = evidence.inspection;
    const log = complete(
      [3, 2, 1, 0].map((turn) => ({ at: at - 1000 * (secondsAgo + 10 * turn), text })),
      at,
    );
    const changed = agents.map((agent) => (agent.node === 'node1' ? { ...agent, log } : agent));
    const { notes, health } = evaluate({
      ...evidence,
      inspection: { ...evidence.inspection, agents: changed },
    });
    expect(notes.filter(({ code }) => code === 'error-repeating').map(({ node }) => node)).toEqual(nodes);
    expect(health).toBe(evaluate(evidence).health);
  });
});

it('reads the period of --since', () => {
  expect(['90s', '24h', '1h30m', '7d', '1d12h'].map((text) => periodOf(text).sinceMs / 60_000)).toEqual([
    1.5, 1440, 90, 10_080, 2160,
  ]);
  for (const text of ['', '24', '0', '-1h', '5ms', 'yesterday', '1w', '366d'])
    expect(() => periodOf(text), text).toThrow(/--since takes a duration/);
});

describe('a quiet cluster', () => {
  const quiet = recorded('1.16.3').after('start', { since: 0 });
  const { at } = quiet.history;
  const line = (text: string, first = at - 1000): FoldedLine => ({ first, last: first, count: 1, text });
  const withLog = (
    lines: FoldedLine[],
    more: Partial<AgentHistory> = {},
    runs: HistoryEvidence['runs'] = [],
  ) => {
    const agents = quiet.history.agents.map((one) =>
      one.node === 'node1' ? { ...one, ...more, lines: [...one.lines, ...withinLimit(lines).lines] } : one,
    );
    return { ...quiet, history: { ...quiet.history, agents, runs } };
  };
  const web = {
    node: 'node2',
    id: 'node2:front-1:80',
    service: 'web',
    address: '10.0.0.2',
    port: 80,
    direct: true,
    tags: [],
  };
  const removing = (id: string, instances: CatalogDatacenter['instances'] = complete([web])) =>
    evaluate({
      ...withLog([line(`[INFO]  agent: Deregistered service: service=${id}`)]),
      catalog: {
        datacenters: [{ name: 'dc1', nodes: complete([]), instances }],
        agents: [],
        hosts: [],
        resolved: complete([]),
      },
    });

  it.each(['pay', 'node1:pay:80', 'web-admin'])('lists %s as gone, without a finding', (id) => {
    expect(messagesOf(removing(id))).toEqual([expect.stringMatching(/^(pay|web-admin) is gone/)]);
    expect(removing(id).findings).toEqual(removing('web').findings);
  });

  it.each(['web-2', 'web-node1', 'web-3fa9c01b22de', 'node1:shop-web-2:80', 'node1:front-2:80'])(
    'does not list the replica %s',
    (id) => {
      expect(messagesOf(removing(id))).toEqual([]);
    },
  );

  it('names a redeploy as the reason of a removal, and never lists its claim', () => {
    const claim = claimId('bf46fd5b5f5041f4', 0);
    const ago = (seconds: number, text: string): FoldedLine => line(text, at - seconds * 1000);
    const removal = (seconds: number): FoldedLine[] => [
      ago(seconds, '[INFO]  agent: Deregistered service: service=web'),
      ago(seconds - 3, '[INFO]  agent: Synced service: service=web'),
    ];
    const lines = [
      ago(12, `[INFO]  agent: Synced service: service=${claim}`),
      ...removal(11),
      ago(8, `[WARN]  agent: Check missed TTL, is now critical: check=service:${claim}`),
      ago(7, `[INFO]  agent: Deregistered service: service=${claim}`),
      ...removal(4),
    ];
    expect(messagesOf(evaluate(withLog(lines)))).toEqual([
      'the service web on node1 was deregistered, and registered again after 3 s',
      'the service web on node1 was deregistered for 3 s during a redeploy',
    ]);
  });

  it('keeps the times of each absence when it merges them, and names their host for the window', () => {
    const lines = [12, 5].flatMap((seconds) => [
      line('[INFO]  agent: Deregistered service: service=web', at - seconds * 1000),
      line('[INFO]  agent: Synced service: service=web', at - (seconds - 3) * 1000),
    ]);
    const before = (seconds: number): string => new Date(at - seconds * 1000).toISOString();
    const result = diagnosisByHost(evaluate(withLog(lines)), new Map([['node1', 'docker01']]));
    expect(result.history?.episodes).toMatchObject([
      {
        node: 'docker01',
        first: before(12),
        last: before(2),
        occurrences: [
          { first: before(12), last: before(9) },
          { first: before(5), last: before(2) },
        ],
      },
    ]);
    expect(messagesOf(result)).toEqual([
      expect.stringMatching(/^the service web on docker01 was deregistered/),
    ]);
  });

  it('calls nothing gone if the catalog was not read', () => {
    expect(messagesOf(removing('pay', NO_LOGIN))).toEqual([expect.stringMatching(/is unknown$/)]);
  });

  it('omits a restart of the resolver only during the first deployment', () => {
    const down = { of: 'resolver', first: at - 9000 } as const;
    const restart = { companions: [{ ...down, last: at - 1000 }] };
    const run = { first: 1, last: at, operation: 'apply', who: 'me' };
    const first = { ...run, deployment: true };
    expect(messagesOf(evaluate(withLog([], restart, [run])))).toHaveLength(1);
    expect(messagesOf(evaluate(withLog([], restart, [first])))).toEqual([]);
    const birth = line('[INFO]  agent.server.raft: entering candidate state: term=2', at - 60_000);
    expect(messagesOf(evaluate(withLog([birth], restart))), 'with exported scripts').toEqual([]);
    expect(messagesOf(evaluate(withLog([], { companions: [down] }, [first])))).toHaveLength(1);
  });

  it.each([
    ['ACL not found', false],
    ['no space left on device', true],
  ])('takes "%s" for the cause of an election: %s', (error, isCause) => {
    const evidence = withLog([
      line('[INFO]  agent.server: cluster leadership acquired', at - 9000),
      line(`[ERROR] agent: failed: error="${error}"`, at + 196_000),
      line('[WARN]  agent.server.raft: failed to contact quorum of nodes, stepping down', at + 197_000),
      line('[INFO]  agent.server: cluster leadership acquired', at + 199_000),
    ]);
    const result = evaluate({
      ...evidence,
      history: { ...evidence.history, since: at + 100_000, at: at + 200_000 },
    });
    expect(
      messagesOf(result)
        .find((text) => text.includes('stepped down'))
        ?.includes('because'),
    ).toBe(isCause);
  });
});

it('prints the newest episodes first, after the main one', () => {
  const result = evaluate(recorded('1.16.3').after('partition', { since: 0 }));
  const lines = printed(result);
  const places = messagesOf(result)
    .slice(1)
    .map((text) => lines.findIndex((one) => one.includes(text.slice(0, 60))));
  expect(places.length).toBeGreaterThan(1);
  expect(places).toEqual(places.toSorted((a, b) => b - a));
});
