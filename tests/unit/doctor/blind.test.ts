/**
 * The reports of `doctor --host` on the incidents of tests/incidents/blind. The rules were corrected after each round, so this guards against
 * regressions and is no measurement. The causes are model-labelled.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { english } from '../../../src/shared/text/index.js';

const REPORTS: Readonly<Record<string, object>> = JSON.parse(
  brotliDecompressSync(readFileSync('tests/fixtures/doctor-blind.json.br')).toString(),
);

/** What the first finding says, or for an incident that has ended, the first episode. */
const FIRST: Readonly<Record<string, string>> = {
  'first/a01-unbound-skips-localhost': 'Unbound on host2 does not send queries to loopback addresses',
  'first/a02-dnsmasq-misses-client-address':
    'dnsmasq on host2 forwards to 127.0.0.1:8600, but nothing listens',
  'first/a03-period-in-service-name': 'the service shop.io on node1 has a dot in its name',
  'first/a04-firewall-closes-service-port':
    'the application on host2 listens on 198.19.102.15:8080, but a firewall',
  'first/a05-anonymous-token-reads-no-nodes': 'ACLs hide them from the token with which node2 answers DNS',
  'first/a06-dead-instance-without-check': 'on host2, and the instance has no check',
  'first/a07-dns-published-without-udp': 'the container of node2 does not publish its DNS port for UDP',
  'first/a08-registers-any-address': 'node2 refuses a registration from 127.0.0.1: Invalid service address',
  'first/a09-tag-lost': 'no instance has the tag master, only replica',
  'first/a10-redirect-without-recursors': 'an agent without recursors',
  'first/l01-watch-for-each-service': 'the container prometheus on node3 holds 30 connections',
  'first/l02-vault-lists-keys': '(incident-vault.service) on node3 sends',
  'first/l03-uncached-dns-queries': 'the container dnsperf on node3 sends',
  'first/l04-sessions-never-destroyed': '(PUT /v1/session/create)',
  'first/l05-watches-on-large-tree': '(GET /v1/kv/intent/, a blocking query whose result keeps changing)',
  'first/e01-heartbeat-slower-than-ttl':
    'on node2 flapped: it failed 3 times in 17 s, because its TTL was not renewed',
  'first/e02-all-servers-restarted': 'the leader node2 was stopped and was down for 2 s; dc1 had no leader',
  'first/e03-backup-exhausts-memory': 'node1 ran out of memory',
  'first/e04-agent-token-revoked': 'on node2, a token was unknown or had expired',
  'first/e05-client-stalled': 'node3 was paused',
  'second/a01-resolved-stays-on-other-server': 'systemd-resolved on host2 sends web.service.consul to',
  'second/a02-dnsmasq-forwards-only-datacenter': 'dnsmasq on host2 does not forward the domain consul',
  'second/a03-node-warning-hides-service': 'the check “mem” warns on node2',
  'second/a04-address-of-virtual-adapter': 'an address of host2 that host1 cannot reach',
  'second/a05-default-token-replaces-anonymous': 'the requests without a token that node2 answers',
  'second/a06-registered-without-port': 'catalog-api on node2 is registered without a port',
  'second/a07-reply-from-other-address': 'comes from 172.17.0.1, and the container drops it',
  'second/a08-script-check-refused': 'node2 refuses a registration from 127.0.0.1: Scripts are disabled',
  'second/a09-agent-sought-on-own-loopback':
    'looks for Consul at 127.0.0.1:8500, which is the container itself',
  'second/a10-dnsmasq-died': 'dnsmasq is not running on host2',
  'second/l01-discovery-exceeds-rpc-rate': 'they exceed its rate limit; the container vmagent on node3',
  'second/l02-retries-with-unknown-token': '(incident-consul-alerts.service) on node3 sends',
  'second/l03-catalog-reread-on-each-change': 'the container fabio on node3 sends',
  'second/l04-tokens-never-released': '(PUT /v1/acl/token)',
  'second/l05-remote-readers-of-keys': 'the container config-sdk on node3 sends node1',
  // Consul does not log why an HTTP check fails.
  'second/e01-check-timed-out': 'of ds-billing on node2 failed for 19 s',
  'second/e02-follower-disconnected': 'node3 was cut off from the other agents',
  'second/e03-agent-crashed': 'node2 crashed and was down for 1 s, after it logged “SIGSEGV',
  'second/e04-disk-was-full': 'on node2, the disk was full',
  'second/e05-name-conflict-after-new-address': 'on node2, two agents had the same name or ID',
};

it.each(Object.keys(REPORTS))('names the cause of %s first', (name) => {
  const { health, findings, history } = evaluate(parseReport(JSON.stringify(REPORTS[name]), name).evidence);
  const [first] = history?.asked ? history.episodes : findings;
  expect(english(first?.message ?? '')).toContain(FIRST[name]);
  if (history?.asked) expect(health).toBe('healthy');
});
