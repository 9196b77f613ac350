/** An adoption changes only the settings and checks that its plan names. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FULLY_SECURED } from '../../../src/shared/topology/index.js';
import { imageThatRuns } from '../../foreign/containers.js';
import { formed, machinesOf, removeAgents } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import { startUnderSystemd } from '../../foreign/systemd.js';
import { Agent } from '../../lifecycle/agent.js';
import type { Machine } from '../../lifecycle/machine.js';
import { CONSUL, range, until } from '../support/range.js';

const [server, other] = machinesOf(range) as [Machine, Machine];
const LONG = { timeout: 900_000, retry: 0 };
beforeEach(() => removeAgents([server, other]));
afterEach(() => removeAgents([server, other]));

/** Answers each request after 20 seconds. */
const SLOW_SERVICE = `import http.server, time
class Slow(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(20); self.send_response(200); self.end_headers()
http.server.ThreadingHTTPServer(("127.0.0.1", 9080), Slow).serve_forever()`;

it('waits for a slow check, and keeps the name that Consul gave it', LONG, async (test) => {
  test.onTestFinished(async () => void (await server.run('systemctl stop test-slow')));
  await server.run(`systemd-run --collect --unit test-slow python3 -c '${SLOW_SERVICE}'`);
  const check = 'http = "http://127.0.0.1:9080/", interval = "1s", timeout = "40s"';
  await startUnderSystemd({
    image: CONSUL,
    servers: [server],
    hcl: () => `service { name = "web", check { ${check} } }`,
  });
  const agent = new Agent(server, '');
  const checks = () => agent.get<Record<string, { Status: string }>>('agent/checks');
  const asBefore = { 'service:web': { Name: "Service 'web' check", Status: 'passing' } };
  const story = new AdoptionStory(test.signal, [server]);
  await story.begin();
  await until('the check passes', 90_000, async () => (await checks())['service:web']?.Status === 'passing');
  expect(await checks()).toMatchObject(asBefore);

  await story.run(0, 'adopt', '--yes');
  expect(await checks()).toMatchObject(asBefore);
  await story.run(0, 'plan', '--detailed-exitcode');
  await story.run(0, 'adopt', '--undo', '--yes');
  expect(await story.run(0, 'adopt', '--dry-run')).not.toContain('check:service:web');
});

const WEB = `client_addr = "127.0.0.1"
client_addr = "0.0.0.0"
data_dir = "/opt/consul"
addresses { dns = "127.0.0.1", http = "127.0.0.1 ${server.address}" }
enable_local_script_checks = true
telemetry { prometheus_retention_time = "30s" }
session_ttl_min = "7s"
service {
  name = "web"
  token = "unused"
  checks = [
    { args = ["/bin/sh", "-c", "test ! -e /opt/consul/sick || exit 2"], interval = "1s" },
    { tcp = "127.0.0.1:8500", interval = "1s" }
  ]
}`;

it(
  'goes back from a change that it did not announce, also after an interruption',
  LONG,
  async ({ signal }) => {
    await startUnderSystemd({ image: CONSUL, servers: [server], hcl: () => WEB });
    const agent = new Agent(server, '');
    const checks = () => agent.get<Record<string, { Status: string }>>('agent/checks');
    const scriptIs = (status: string) =>
      until(
        `the script check is ${status}`,
        60_000,
        async () => (await checks())['service:web:1']?.Status === status,
      );
    const accept = ['--accept-loss', 'check:service:web:1'];
    // Only the running agent still has this setting.
    await server.run('sed -i /session_ttl_min/d /etc/consul.d/user.hcl; touch /opt/consul/sick');
    const story = new AdoptionStory(signal, [server]);
    await story.begin();
    await scriptIs('critical');
    expect(await story.run(0, 'adopt', '--dry-run')).toMatch(/\[failing-check:service:web:1\].*DNS/);
    await story.run(64, 'adopt', '--yes', ...accept);
    // The run creates this directory after it has inspected the agent.
    await server.run('ln -sf /opt/raftyard /opt/consul/sick');
    await scriptIs('passing');
    expect(await story.fail('adopt', ...accept)).toMatch(/have begun to fail.*service:web:1/);
    await server.run('rm /opt/consul/sick');
    await scriptIs('passing');

    await story.killAdoption(/waiting: (?!.*voters)/, ...accept);
    expect(await story.fail('adopt', ...accept)).toMatch(
      /old agent is running again.*did not name: SessionTTLMin "7s" → "0s"/,
    );

    await scriptIs('passing');
    await story.run(0, 'adopt', '--yes', ...accept);
    expect(Object.keys(await checks())).toEqual(['service:web:2']);
    const settings = JSON.stringify(await agent.get('agent/self'));
    expect(settings).toMatch(/"(PrometheusRetentionTime|Expiration)":"30s"/);
    expect(settings).toContain('"DisableHostname":false');
    expect(settings).toMatch(/"EnableUI":false|"Dir":"","Enabled":false/);
    await story.judgeManaged();
    expect(await story.run(0, 'status')).not.toContain('non-loopback');
    await story.addServer(other);
    expect(await story.run(0, 'plan')).toMatch(/node2 will not serve http\b.* beyond loopback/);
  },
);

it(
  'names a changed setting and a changed registered check, and continues past them',
  LONG,
  async ({ signal }) => {
    await startUnderSystemd({ image: CONSUL, servers: [server], hcl: () => 'session_ttl_min = "7s"' });
    await server.run('rm /etc/consul.d/user.hcl');
    const agent = new Agent(server, '');
    await agent.put('agent/check/register', { Name: 'api', TCP: '127.0.0.1:8500', Interval: '1s' });
    await agent.put('agent/check/register', {
      Name: 'same',
      HTTP: 'http://127.0.0.1:8500/v1/status/leader',
      Interval: '1s',
    });
    const story = new AdoptionStory(signal, [server]);
    await story.begin();
    const image = await imageThatRuns(
      server,
      CONSUL,
      'sed -i "/TCP.:.127/s/:8500/:8600/" ../checks/?????????*',
    );
    story.edit(() => ({ image }));

    const output = await story.fail('adopt');
    expect(output).toContain('check api: TCP "127.0.0.1:8500" → "127.0.0.1:8600"');
    expect(output).toMatch(/continue past setting:SessionTTLMin, definition:check:api.*--continue-past/);
    // Going back has restarted the old agent from its files and from the container's data.
    await server.run(`echo 'session_ttl_min = "7s"' >/etc/consul.d/user.hcl; systemctl restart consul`);
    await formed([server]);
    await server.run('rm /etc/consul.d/user.hcl');
    await agent.put('agent/check/register', { Name: 'api', TCP: '127.0.0.1:8500', Interval: '1s' });
    const past = ['setting:SessionTTLMin', 'definition:check:api'].flatMap((id) => ['--continue-past', id]);
    expect(await story.run(0, 'adopt', '--yes', ...past)).toContain('Accepted on node1: SessionTTLMin');
    await story.judgeManaged();
  },
);

/** Settings of the kind that Ansible roles, Salt states and Terraform modules write. */
const usual = ({ address }: Machine): string => `client_addr = "0.0.0.0"
advertise_addr = "${address}"
advertise_addr_wan = "${address}"
translate_wan_addrs = true
domain = "consul"
recursors = ["127.0.0.1:5353"]
retry_join = ["${server.address}:8301", "${other.address}"]
retry_max = 0
rejoin_after_leave = true
leave_on_terminate = false
skip_leave_on_interrupt = true
raft_protocol = 3
ui = true
log_level = "INFO"
log_file = "/opt/consul/consul.log"
log_rotate_duration = "24h"
log_rotate_max_files = 3
syslog_facility = "local1"
enable_script_checks = true
disable_remote_exec = false
acl_datacenter = "dc1"
acl_down_policy = "async-cache"
acl_ttl = "20s"
tls_min_version = "tls12"
tls_cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
tls_prefer_server_cipher_suites = true
ports { https = -1 }
connect { enabled = true }
auto_encrypt { dns_san = ["consul.example.test"], ip_san = ["${address}"] }
autopilot { max_trailing_logs = 300 }
performance { leave_drain_time = "1s", rpc_hold_timeout = "8s" }
limits { http_max_conns_per_client = 0400 }
dns_config { service_ttl { "*" = "5s" } }
node_meta { rack = "a" }
watches = [{ type = "key", key = "a", args = ["/bin/true"] }]`;

it('adopts secured agents with many settings, of which some were reloaded', LONG, async ({ signal }) => {
  const cluster = await startUnderSystemd({
    image: CONSUL,
    servers: [server],
    clients: [other],
    ...FULLY_SECURED,
    hcl: usual,
  });
  await server.run(`echo 'log_level = "warn"
    service { name = "late", port = 80, token = "${cluster.managementToken}", check { tcp = "127.0.0.1:8500", interval = "1s" }
      connect { sidecar_service { proxy { upstreams { destination_name = "db", local_bind_port = 5432 } } } } }' >/etc/consul.d/zz.hcl
    systemctl reload consul`);
  const story = new AdoptionStory(signal, [server], [other], cluster);
  await story.begin();
  const plan = await story.run(0, 'adopt', '--yes', '--accept-loss', 'watch:key:/bin/true');
  expect(plan).toContain('addresses.https [] → ["127.0.0.1:8501"]');
  expect(plan).toContain(`retry_join ["${other.address}"] →`);
  await formed([server], [other], cluster.managementToken);
  expect(await new Agent(other, cluster.managementToken).get('agent/self')).toMatchObject({
    DebugConfig: { LeaveOnTerm: false },
  });
  await story.run(0, 'plan', '--detailed-exitcode');
});
