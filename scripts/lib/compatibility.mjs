/** Builds the table of docs/compatibility.md, and selects the stories that still have to run. */

/** @typedef {{ passed: boolean, date: string, commit: string, took: number, failure?: string }} StoryResult */
/** @typedef {Record<string, Record<string, StoryResult>>} Results by column and story */

/**
 * Each story's test file in tests/compatibility and its description. `extra` stories run only when requested by name.
 * @type {[string, string, { extra?: boolean, second?: boolean }?][]}
 */
const ROWS = [
  ['deploy', 'Deploy three servers and write a value'],
  ['reapply', 'Apply the same document again, and check that nothing changes'],
  ['secure', 'Enable gossip encryption, TLS and ACLs together on a running cluster'],
  ['secure-stepwise', 'Enable gossip encryption, then TLS, then ACLs on a running cluster'],
  [
    'secure-other-orders',
    'Enable gossip encryption, TLS and ACLs one at a time, in every other possible order',
    { extra: true },
  ],
  ['rotate', 'Rotate the gossip key without a restart'],
  ['renew', 'Renew all certificates without a restart'],
  ['import', 'Import a cluster that was started by hand with `docker run`, and let Raftyard manage it'],
  ['address', 'Connect to a cluster through its HTTP address and a proxy, without SSH'],
  ['export', 'Start a cluster with the scripts from `raftyard export`, and let Raftyard manage it'],
  ['restart', 'Restart Docker, reboot all hosts and recreate every server'],
  ['restart-dns', 'Run `restart --all` on a secured cluster that serves DNS to containers'],
  ['reinstall', 'Replace the resolver’s watchdog with `apply`, and with the exported script'],
  ['metrics', 'Check that Consul reports every metric that Raftyard’s alerts and charts use'],
  ['large-requests', 'Import KV data and restore a snapshot, each larger than 512 KiB'],
  ['upgrade', 'Upgrade Consul without losing an acknowledged write', { second: true }],
  ['adopt-systemd', 'Take over secured agents that run under systemd, even if `adopt` is killed midway'],
  ['adopt-patroni', 'Check that Patroni keeps its leader while Raftyard restarts and adopts the agents'],
  ['adopt-containers', 'Take over Consul containers that were started by hand, and secure them'],
  [
    'adopt-upgrade',
    'Take over Consul containers that were started by hand, and upgrade them',
    { second: true },
  ],
  ['long-downtime', 'Start servers whose data says that they have been offline for eight days'],
  ['firewalls', 'Deploy, reboot and destroy a cluster on hosts with iptables, nftables and ufw'],
  ['sudo-ufw', 'Deploy, back up and destroy a secured cluster on hosts with ufw and a sudo password'],
  ['image-archive', 'Copy the Consul image as a file to a host that cannot reach a registry'],
  ['traefik', 'Check that Traefik loses no request to containers on two hosts when some of them stop'],
  ['spring', 'Register a Spring Cloud application and reload its configuration'],
  ['prometheus', 'Have Prometheus find labeled containers through Consul, and scrape them'],
  ['patroni', 'Have Patroni elect a PostgreSQL primary through Consul, and fail over'],
  [
    'vault-nomad',
    'Run HashiCorp Vault and three Nomad servers with tokens from Raftyard, and test Vault’s failover',
  ],
  ['windows', 'Deploy, operate and destroy a cluster with the CLI on Node for Windows, under Wine'],
  ['destroy', 'Destroy a secured cluster and clean up its hosts'],
];

export const STORIES = ROWS.map(([name, about, { extra = false, second = false } = {}]) => ({
  name,
  about,
  extra,
  second,
}));

/** Earlier names of stories, which `--story` and stored results may still use. */
const ALIASES = new Map([
  ['raise', 'deploy'],
  ['again', 'reapply'],
  ['secure-at-once', 'secure'],
  ['secure-in-turn', 'secure-stepwise'],
  ['secure-in-every-order', 'secure-other-orders'],
  ['eight-days-off', 'long-downtime'],
  ['side-load', 'image-archive'],
]);

/** Returns the current name of a story. */
export const storyName = (name) => ALIASES.get(name) ?? name;

/** Parses compatibility.json, and moves results stored under an alias to the current name. */
export function parseResults(text) {
  const renamed = (results) =>
    Object.fromEntries(Object.entries(results).map(([key, result]) => [storyName(key), result]));
  return Object.fromEntries(
    Object.entries(JSON.parse(text)).map(([column, results]) => [column, renamed(results)]),
  );
}

/** Debian releases of the hosts (src/main/range/suites.ts), and what each provides. */
export const SUITES = {
  bullseye: 'Debian 11: Docker 20.10, OpenSSH 8.4, firewalld 0.9',
  bookworm: 'Debian 12: Docker 20.10, OpenSSH 9.2, firewalld 1.3',
  trixie: 'Debian 13: Docker 26.1, OpenSSH 10.0, firewalld 2.3',
  newest:
    'Debian sid: Docker 28.5 with containerd’s image store, OpenSSH 10.6, firewalld 2.5, and Debian 13’s systemd. Like Ubuntu 26.04, it uses sudo-rs and the uutils core utilities',
};

export const DEFAULT_SUITE = 'bookworm';

/** The key of a version's results: `1.8.7`, or `1.8.7 on trixie` on other hosts than the default ones. */
export const columnOf = (version, suite) => (suite === DEFAULT_SUITE ? version : `${version} on ${suite}`);

const suiteOf = (column) => column.split(' on ')[1] ?? DEFAULT_SUITE;

const numbers = (version) => version.split(/[.-]/).map((part) => (/^\d+$/.test(part) ? Number(part) : 0));

function byVersion(a, b) {
  const [left, right] = [numbers(a), numbers(b)];
  for (let at = 0; at < Math.max(left.length, right.length); at++) {
    const difference = (left[at] ?? -1) - (right[at] ?? -1);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Returns the key of a result: the story, plus its second version if it has one. */
export const keyOf = (story, to) => (story.second ? `${story.name} to ${to}` : story.name);

/**
 * Returns the stories that have not passed on this commit. An upgrade needs the second version.
 * @param {Record<string, StoryResult>} results of one version: key → result
 * @param {{ commit: string, to?: string, wanted?: readonly string[] }} options without `wanted` names, all but the extra stories
 */
export function storiesToRun(results, { commit, to, wanted = [] }) {
  const asked = (story) => (wanted.length === 0 ? !story.extra : wanted.includes(story.name));
  return STORIES.filter((story) => asked(story) && (!story.second || to !== undefined)).filter((story) => {
    const result = results[keyOf(story, to)];
    return result === undefined || result.commit !== commit || !result.passed;
  });
}

const row = (cells) => `| ${cells.join(' | ')} |`;
const table = (head, rows) => [row(head), `|${'---|'.repeat(head.length)}`, ...rows.map(row), ''];

/** Returns the stories with one outcome, in the order of STORIES. */
function named(results, passed) {
  return STORIES.flatMap(({ name }) =>
    Object.entries(results)
      .filter(([key, result]) => result.passed === passed && (key === name || key.startsWith(`${name} to `)))
      .map(([key, { failure }]) => (passed ? key : `**${key}** (${failure ?? 'failed'})`)),
  ).join(', ');
}

/**
 * Returns the page.
 * @param {Record<string, Record<string, { passed: boolean, date: string, commit: string, took: number, failure?: string }>>} all
 *   version → key → result
 */
export function compatibilityPage(all) {
  const columns = Object.keys(all).toSorted(byVersion);
  const versions = columns.filter((column) => suiteOf(column) === DEFAULT_SUITE);
  const results = (some) =>
    table(
      ['Consul', 'Passed', 'Failed'],
      some.map((column) => [column, named(all[column], true) || 'none', named(all[column], false) || 'none']),
    );
  return [
    '# Compatibility',
    '',
    'This page shows which end-to-end tests, called *stories*, have passed on each Consul version and Linux distribution. If a row does',
    'not list a story, assume that the story has not been run there. See also [what has not been tested](limits.md#not-tested).',
    '',
    '[`npm run compatibility`](development/testing.md#compatibility-stories) runs these tests on local containers that act as hosts, and generates this',
    'page. [compatibility.json](compatibility.json) has the date and commit of each result, and',
    '[the list of stories](../scripts/lib/compatibility.mjs) says what each one does.',
    '',
    '## Consul versions',
    '',
    'The tests in this table ran on Debian 12 hosts. Version 1.16.3 and those with the suffix `-criteo` were built from a public fork of Consul. The',
    'latter lack two of Consul’s features that the tests do not use: checking for new releases, and cloud auto-join. The fork’s 1.15.4 branch reports itself as 1.15.5.',
    '',
    ...results(versions),
    'The results for Consul 1.18 to 1.21 are older than Raftyard’s service discovery. They do not cover the resolver, the registrar or the API for',
    'containers.',
    '',
    '## Hosts',
    '',
    ...results(columns.filter((column) => suiteOf(column) !== DEFAULT_SUITE)),
    ...Object.entries(SUITES).map(([name, about]) => `- \`${name}\` is ${about}.`),
    '',
    'Outside the stories, Docker 29.7.2 ran a deployment, private ports and releases with both firewall backends. An emulated virtual machine with Debian 13,',
    'ufw, AppArmor and its own kernel ran a single server through a power cut, a full root disk and exhausted memory.',
    '',
  ].join('\n');
}
