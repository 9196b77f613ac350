/** A default cluster grows from one host to three, as Add hosts does it, while containers call a single database by its name. */

import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { preparePracticeHosts } from '../../../src/main/range/index.js';
import { joinHosts } from '../../../src/shared/features/inventory/join-hosts.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { Operator } from '../export/by-readme.js';
import { hasFailover } from '../support/failover.js';
import { serving } from '../support/internet.js';
import { namesFound, STOP_OUTSIDE, startOutside } from '../support/names.js';
import { bareHosts, CONSUL, firstNodes, range, rangeDocument, rootScript, until } from '../support/range.js';
import { firstAddress, HOSTS, publicAddress } from '../support/rented.js';
import { afterEarlierTests } from '../support/steps.js';

withSteadyLeader();

const [FIRST, SECOND, THIRD] = ['docker01', 'docker02', 'docker03'];
const [DATABASE, PORT] = ['db.service.consul', 5432];
const GROWING_MS = 600_000;

/** Looks the name up before each request, and repeats neither. It ends after half an hour at the latest. */
const CALLING = `end=$(($(date +%s) + 1800))
  while [ $(date +%s) -lt $end ]; do
    address=$(${firstAddress(DATABASE)})
    if [ -z "$address" ]; then echo "no address at $(date +%T)"
    elif timeout 5 wget -qO /dev/null http://$address:${PORT}/hostname; then echo reached
    else echo "no connection at $(date +%T)"
    fi
    sleep 0.2
  done`;

const operator = new Operator();
let allHosts: Topology;
const on = (host: string, script: string) => rootScript(allHosts, host, script);
const onAll = (script: string) => Promise.all(HOSTS.map((host) => on(host, script)));

const outcomesOn = async (host: string): Promise<string[]> =>
  (await on(host, 'docker logs caller 2>/dev/null')).split('\n');

async function startCaller(host: string): Promise<void> {
  const isInDns = async () => (await namesFound(operator.topology, host, DATABASE)).length === 1;
  await until('the database is in DNS', 90_000, isInDns);
  await on(host, `docker run -d --name caller --stop-timeout 0 --entrypoint sh ${CONSUL} -c '${CALLING}'`);
}

function addHost(name: string): void {
  const hosts = allHosts.hosts.filter((host) => host.name === name);
  const joining = hosts.map(({ address, advertise, ssh: { port, hostKeys } }) => {
    return { name, address, advertise, user: 'root', port, identity: range.identity, hostKeys };
  });
  operator.write(joinHosts(operator.document, joining));
}

interface PrintedPlan {
  readonly issues: readonly { readonly code: string; readonly severity: string }[];
  readonly steps: readonly { readonly host: string; readonly action: { readonly kind: string } }[];
}

/** Returns the codes of a plan's warnings and notes, and the hosts whose agents it recreates. */
async function planned(): Promise<{ remarks: string[]; recreated: string[] }> {
  const { stdout } = await operator.must('plan', operator.file, '--json');
  const { issues, steps }: PrintedPlan = JSON.parse(stdout).plan;
  return {
    remarks: issues.filter(({ severity }) => severity !== 'confirm').map(({ code }) => code),
    recreated: steps.filter(({ action }) => action.kind === 'container-replace').map(({ host }) => host),
  };
}

beforeEach(afterEarlierTests);
beforeAll(async () => {
  allHosts = firstNodes(await rangeDocument(), HOSTS.length);
  await bareHosts(allHosts);
  await operator.init(1, '--service-discovery');
  // As the window names it.
  operator.set(['datacenters', 0, 'nodes', 0, 'name'], 'node1');
  await on(FIRST, `${STOP_OUTSIDE}; ${startOutside(publicAddress(FIRST))}`);
  await onAll(`cp /etc/resolv.conf /root; echo nameserver ${publicAddress(FIRST)} >/etc/resolv.conf`);
  await operator.must('apply', operator.file, '--yes');
  await on(FIRST, serving('db', `-p ${PORT}:80 -l SERVICE_NAME=db`));
  await startCaller(FIRST);
}, GROWING_MS);

afterAll(async () => {
  await onAll(
    `${STOP_OUTSIDE}; [ ! -e /root/resolv.conf ] || { cat /root/resolv.conf >/etc/resolv.conf; rm /root/resolv.conf; }`,
  );
  await bareHosts(allHosts);
});

it('corrects the first server’s flags with the second host', { timeout: GROWING_MS }, async () => {
  addHost(SECOND);
  await preparePracticeHosts(operator.topology);
  const { remarks, recreated } = await planned();
  expect(recreated).toEqual([FIRST]);
  expect(remarks).not.toContain('at-next-re-creation');
  await operator.must('apply', operator.file, '--yes');
  const command = await on(FIRST, `docker inspect -f '{{.Args}}' $(docker ps -qf label=raftyard.cluster)`);
  expect(command).toContain('-bootstrap-expect 2');
  await startCaller(SECOND);
});

it('restarts no agent for the third host', { timeout: GROWING_MS }, async () => {
  addHost(THIRD);
  await preparePracticeHosts(operator.topology);
  const { remarks, recreated } = await planned();
  expect(recreated).toEqual([]);
  expect(remarks).not.toContain('at-next-re-creation');
  await operator.must('apply', operator.file, '--yes');
  const status = await operator.must('status', operator.file);
  for (const host of HOSTS) expect(status.text).toMatch(new RegExp(`${host} server \\S+ alive voter`));
  expect(status.text).not.toMatch(/node1/);
});

it('has lost no request', async ({ skip }) => {
  if (!(await hasFailover(operator.topology, FIRST))) skip('this CoreDNS cannot fall back to a last answer');
  for (const host of [FIRST, SECOND]) {
    const outcomes = await outcomesOn(host);
    expect(outcomes.filter((outcome) => outcome !== 'reached')).toEqual([]);
    expect(outcomes.length).toBeGreaterThan(20);
  }
});
