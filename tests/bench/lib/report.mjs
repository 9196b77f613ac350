/** Medians, spread, ratios, and the page that shows them. */
import { readFileSync } from 'node:fs';
import { cpus, release, totalmem } from 'node:os';

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const half = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
}

export const s = (ms) => (ms / 1000).toFixed(2);

export function spread(values) {
  return `${s(Math.min(...values))}–${s(Math.max(...values))}`;
}

/** A ratio of medians and its limit. */
export const atMost = (what, over, under, most) => ({
  what,
  ratio: (over / under).toFixed(2),
  target: `at most ${most}`,
  met: over / under <= most,
});

/** A value and its limit. */
export const within = (what, value, most, unit, digits = 0) => ({
  what,
  ratio: `${value.toFixed(digits)} ${unit}`,
  target: `at most ${most} ${unit}`,
  met: value <= most,
});

/** The peak memory of these plans at any number of addresses, in MiB. */
const MAX_MIB = 200;

/** Evaluates the targets for Raftyard's own overhead. */
function judgeSpeed({ looks, lives }) {
  const of = (what) => median(lives.map((life) => life[what]));
  const peak = Math.max(...looks.flatMap((row) => row.peak));
  return [
    ...looks.map(({ size, look, ansible }) =>
      atMost(
        `plan of ${size} addresses ÷ Ansible’s setup`,
        median(look),
        median(ansible),
        size < 64 ? 1 : 0.25,
      ),
    ),
    within('peak memory of these plans', peak, MAX_MIB, 'MiB'),
    atMost('`apply` until exit ÷ `docker run` over new SSH connections', of('apply'), of('baseline'), 1.25),
    atMost('`apply` again ÷ `plan`', of('again'), of('plan'), 1.2),
    atMost('`destroy` ÷ (`docker stop` + `plan`)', of('destroy'), of('stop') + of('plan'), 1.5),
  ];
}

/** Evaluates the targets by the medians of one run. */
function judge({ scripts, ansible, baseline, apply }, speed) {
  const [a, b, c, d] = [scripts, ansible, baseline, apply].map((method) => median(method.quorum));
  return [
    ...judgeSpeed(speed),
    {
      what: 'Raftyard ÷ parallel `docker run`',
      ratio: (d / c).toFixed(2),
      target: 'at most 1.25',
      met: d / c <= 1.25,
    },
    {
      what: 'classic scripts ÷ Raftyard',
      ratio: (a / d).toFixed(2),
      target: 'at least 3',
      met: a / d >= 3,
    },
    { what: 'Ansible playbook ÷ Raftyard', ratio: (b / d).toFixed(2), target: 'at least 5', met: b / d >= 5 },
  ];
}

function machine() {
  let os = `${process.platform} ${release()}`;
  try {
    os = /^PRETTY_NAME="?(.*?)"?$/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? os;
  } catch {
    // Without os-release, fall back to the kernel's name.
  }
  const gib = (totalmem() / 1024 ** 3).toFixed(0);
  return `${cpus().length} cores, ${gib} GiB of memory, ${os}, Node ${process.versions.node}`;
}

/** The measured operations on a three-server cluster, in order. */
const LIFE = {
  baseline: 'parallel `docker run` over new SSH connections, until a leader',
  apply: '**`raftyard apply --yes`** until exit',
  plan: '`raftyard plan` of the running cluster',
  again: '**`raftyard apply --yes`** again, without changes',
  stop: 'parallel `docker stop` over new SSH connections',
  destroy: '**`raftyard destroy --yes`** until exit',
};

/** Renders milliseconds as their median and range, in seconds. */
export const withRange = (values) => `${s(median(values))} (${spread(values)})`;

/** Renders the table that compares preflight with Ansible. */
export const preflightTable = (looks) =>
  [
    '| Addresses | Plan, s | Ansible, s | Peak memory, MiB |',
    '|---|---|---|---|',
    ...looks.map(
      ({ size, look, ansible, peak }) =>
        `| ${size} | ${s(median(look))} | ${s(median(ansible))} | ${Math.max(...peak).toFixed(0)} |`,
    ),
  ].join('\n');

/** Builds the result of a part that has its own section in docs/benchmarks.md. The verdicts go only to the terminal, so the body states every figure. */
export const section = (part, title, verdicts, body) => ({
  verdicts,
  text: `## ${title}

\`npm run bench -- --only ${part}\`

${body}
`,
});

/**
 * Returns the page with `text` in place of the section that has the same heading, or at its end. The page's introduction states the
 * machine; a section names its own only if it was measured on another one.
 */
export function withSection(page, text, measuredOn = machine()) {
  const sections = page.split(/\n(?=## )/);
  const added = sections[0].includes(`Machine: ${measuredOn}.`)
    ? text
    : `${text}\nMeasured on ${measuredOn}.\n`;
  return [...new Map([...sections, added].map((one) => [one.split('\n', 1)[0], one])).values()].join('\n');
}

/** The section of docs/benchmarks.md about deploying three servers. Holds no host name and no path of the machine. */
export function deploySection({ rounds, results, versions }, speed) {
  const rows = Object.values(results).map(({ title, quorum }) => `| ${title} | ${withRange(quorum)} |`);
  const lives = Object.entries(LIFE).map(
    ([what, title]) => `| ${title} | ${withRange(speed.lives.map((life) => life[what]))} |`,
  );
  const body = `This benchmark deploys three Consul servers on clean hosts that already have the Consul image, and runs for ${rounds} rounds. It uses Consul ${versions.consul}, Docker
Engine ${versions.docker}, and ansible-core ${versions.ansible} with SSH pipelining turned on.

The first table shows how long Raftyard's commands take from start to exit, compared with plain Docker commands that start and stop the same
containers. The hosts run firewalld. The time of \`raftyard apply\` includes opening Consul's ports in that firewall, whereas the ports are already open
when \`docker run\` is timed.

| Whole command | Time, s |
|---|---|
${lives.join('\n')}

The next table shows the *time to quorum*, which starts when the first container is created and ends when all agents report the same leader. For this
measurement, firewalld is stopped. The first two rows use conventional ("classic") shell scripts, which start one server and tell the other two to
join it. A server that tries to join before the first one is ready waits 30 s before it tries again. Ansible runs the scripts on all hosts at once, so
that wait makes up most of its time.

| Method | Time to quorum, s |
|---|---|
${rows.join('\n')}

The last table compares \`raftyard plan\`, which checks every host and then computes a plan, with \`ansible -m setup -f 50\`, which gathers facts about
the same hosts. To simulate more hosts, the benchmark gives the three hosts extra IP addresses, and both programs treat each address as a separate
host. Both programs open new SSH connections in every run. The last column shows the peak memory of Raftyard.

${preflightTable(speed.looks)}`;
  return section('deploy', 'Deploying three servers', judge(results, speed), body);
}
