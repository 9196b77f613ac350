/** An adopted agent keeps what it took from its host, and changes to its old files are reported. */
import { expect, it, type TestContext } from 'vitest';
import { formed, machinesOf, removeAgents, START_MS } from '../../foreign/hosts.js';
import { AdoptionStory } from '../../foreign/story.js';
import { startUnderSystemd } from '../../foreign/systemd.js';
import type { Machine } from '../../lifecycle/machine.js';
import { CONSUL, range, until } from '../support/range.js';

const LONG = { timeout: 900_000 };
const PKI = '/srv/pki';
const TLS = '/etc/consul.d/tls';
const PID = '$(pgrep -x consul)';

const START_WEB = `set -e; mkdir -p ${PKI}; cd ${PKI}
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=web -keyout web.key -out web.crt \\
  -addext subjectAltName=IP:127.0.0.1,DNS:web.example.test 2>/dev/null
systemd-run -q --collect --unit test-web openssl s_server -www -accept 127.0.0.1:9443 -cert ${PKI}/web.crt -key ${PKI}/web.key`;

const CLEAN_UP = `[ ! -f ${PKI}/bundle ] || mv ${PKI}/bundle /etc/ssl/certs/ca-certificates.crt
systemctl stop test-web; rm -rf ${PKI} /srv/consul-config`;

const webService = (host: string): string =>
  `service { name = "web", port = 9443, check { http = "https://${host}:9443/", interval = "1s" } }`;

async function prepare(test: TestContext): Promise<Machine> {
  const [machine] = machinesOf(range);
  if (machine === undefined) throw new Error('the range has no hosts');
  await removeAgents([machine]);
  test.onTestFinished(async () => {
    await machine.run(CLEAN_UP);
    await removeAgents([machine]);
  });
  await machine.run(START_WEB);
  return machine;
}

const checkPasses = (machine: Machine, token = '') =>
  until('the HTTPS check passes', START_MS, async () =>
    (await machine.run(`curl -s -H 'X-Consul-Token: ${token}' 127.0.0.1:8500/v1/agent/checks`)).includes(
      '200 ok',
    ),
  );

const openFiles = async (machine: Machine): Promise<number> =>
  Number(await machine.run(`awk '/open files/ { print $4 }' /proc/${PID}/limits`));

/** Issues a certificate for one day, with a key that only its owner may read, and swaps the links to them. Returns its serial number. */
const renew = (machine: Machine, owner: string): Promise<string> =>
  machine.run(`set -e; mkdir -p ${PKI}/issued; cd ${PKI}/issued; stamp=$(date +%s%N)
    consul tls cert create -server -days 1 -additional-dnsname=consul.example.test -ca ${TLS}/ca.pem -key ../ca.key >/dev/null
    for part in '' -key; do
      install -o ${owner} -m 600 dc1-server-consul-0$part.pem $stamp$part.pem
      ln -s $PWD/$stamp$part.pem ${TLS}/next; mv ${TLS}/next ${TLS}/server$part.pem
    done
    rm dc1-*; openssl x509 -noout -serial -in ${TLS}/server.pem`);

const serves = (machine: Machine, serial: string) =>
  until(
    'the renewed certificate is served',
    START_MS,
    async () =>
      (await machine.run(
        'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>/dev/null | openssl x509 -noout -serial',
      )) === serial,
  );

async function adoptUnit(test: TestContext, user: string, acl: boolean) {
  const machine = await prepare(test);
  await machine.run(`cd /etc/ssl/certs; cp ca-certificates.crt ${PKI}/bundle; cat ${PKI}/web.crt >>ca-certificates.crt
    mkdir -p /etc/systemd/system/consul.service.d
    printf '[Service]\\nLimitNOFILE=16384\\nUser=${user}\\n' >/etc/systemd/system/consul.service.d/own.conf`);
  const cluster = await startUnderSystemd({
    image: CONSUL,
    servers: [machine],
    tls: true,
    acl,
    hcl: () => webService('127.0.0.1'),
  });
  await machine.run(`echo '${cluster.caKey}' >${PKI}/ca.key`);
  await renew(machine, user);
  await machine.run('systemctl reload consul');
  await checkPasses(machine, cluster.managementToken);
  const story = new AdoptionStory(test.signal, [machine], [], cluster);
  await story.begin();
  const plan = (await story.run(0, 'adopt', '--yes')).replace(/\s+/g, ' ');
  await checkPasses(machine, cluster.managementToken);
  return { machine, story, plan, cluster };
}

it(
  'keeps a unit’s trust store, open files and certificate renewal, and reports its old files',
  LONG,
  async (test) => {
    const { machine, story, plan } = await adoptUnit(test, 'consul', false);
    expect(plan).toMatch(/no longer read \/etc\/consul\.d\..* \/opt\/raftyard\/config/);
    expect(plan).toContain(`paths of the host: ${TLS}, /etc/ssl/certs`);
    expect(await openFiles(machine)).toBeGreaterThanOrEqual(16_384);

    const serial = await renew(machine, 'consul');
    await machine.run(`echo 'service { name = "late" }' >/etc/consul.d/late.hcl`);
    const status = await story.run(0, 'status', '--json');
    expect(status).toContain('certificate-not-loaded');
    expect(status).toContain('/etc/consul.d/late.hcl has changed');
    expect(await story.run(2, 'drift')).toContain('service late');

    await machine.run('mv /etc/consul.d/late.hcl /opt/raftyard/config; systemctl reload consul');
    await serves(machine, serial);
    expect(await story.run(0, 'status', '--json')).not.toMatch(/certificate-not-loaded|old-file-changed/);
    await story.run(0, 'drift');
  },
);

it(
  'keeps them for an agent that runs as root, until Raftyard takes over the certificate',
  LONG,
  async (test) => {
    const { machine, story, cluster } = await adoptUnit(test, 'root', true);
    story.edit(() => ({ logLimit: '20MB' }));
    await story.run(0, 'apply', '--yes');
    await machine.run('/opt/raftyard/consul-start.sh');
    await checkPasses(machine, cluster.managementToken);
    await formed([machine], [], cluster.managementToken);
    const serial = await renew(machine, 'root');
    await machine.run(`consul reload -token ${cluster.managementToken}`);
    await serves(machine, serial);

    // The image's user cannot read the key, so the old container returns.
    story.edit(({ hosts }) => ({
      hosts: hosts.map((host) => ({ ...host, runtime: { ...host.runtime, user: undefined } })),
    }));
    expect(await story.fail('apply')).toContain('the old container is running again');
    await formed([machine], [], cluster.managementToken);

    story.edit(({ hosts }) => ({
      hosts: hosts.map((host) => ({ ...host, runtime: { mounts: ['/etc/ssl/certs'] } })),
    }));
    await story.run(0, 'apply', '--yes');
    await story.judgeManaged();
  },
);

it('keeps a container’s CAs and host names, also in an apply from another computer', LONG, async (test) => {
  const machine = await prepare(test);
  await machine.run(`set -e; mkdir -p /srv/consul-config; echo '${webService('web.example.test')}' >/srv/consul-config/web.hcl
    docker run -d --restart always -h node1 --net=host --name consul --add-host web.example.test:127.0.0.1 --ulimit nofile=16384 \\
      -e NO_PROXY=example.test -v ${PKI}/web.crt:/etc/ssl/certs/web.pem:ro -v /srv/consul-config:/consul/config \\
      ${CONSUL} agent -server -bootstrap-expect 1 -advertise ${machine.address}`);
  await formed([machine]);
  const story = new AdoptionStory(test.signal, [machine]);
  await story.begin();
  await story.run(0, 'adopt', '--yes');
  story.changeComputer();
  story.edit(() => ({ logLimit: '20MB' }));
  await story.run(0, 'apply', '--yes');
  await checkPasses(machine);
  expect(await machine.run('docker exec consul env')).toContain('NO_PROXY=example.test');

  await machine.run('rm /srv/consul-config/web.hcl');
  const drift = await story.run(2, 'drift');
  expect(drift).toContain('was deleted, but host01 still has service web');
  await machine.run(/sudo touch \S+/.exec(drift)?.[0] ?? 'false');
  await story.run(0, 'drift');

  const before = await machine.run(`echo ${PID}`);
  story.edit(({ hosts }) => ({
    hosts: hosts.map((host) => ({ ...host, runtime: { mounts: ['/srv/absent'] } })),
  }));
  expect(await story.fail('apply')).toContain('paths that do not exist: /srv/absent');
  expect(await machine.run(`echo ${PID}`)).toBe(before);
});

it('does not end a certificate’s renewal with --yes alone', LONG, async (test) => {
  const machine = await prepare(test);
  const cluster = await startUnderSystemd({ image: CONSUL, servers: [machine], tls: true });
  await machine.run(`mv ${TLS}/server.pem /run/server.pem; ln -s /run/server.pem ${TLS}/server.pem`);
  const story = new AdoptionStory(test.signal, [machine], [], cluster);
  await story.begin();
  await expect(story.run(0, 'adopt', '--yes')).rejects.toThrow('certificate-renewal');
  await story.run(0, 'adopt', '--yes', '--accept-loss', 'certificate-renewal');
});
