/** On a managed cluster, no advice is an edit by hand that the next plan reverts or rejects. */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { CODES, type FindingCode } from '../../../src/shared/doctor/codes.js';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { adviceFor } from '../../../src/shared/doctor/managed-advice.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { mapReading } from '../../../src/shared/reading.js';
import { actionsOf, english, type Message } from '../../../src/shared/text/index.js';
import { recordings } from '../../incidents/recordings.js';

const MANAGED = { hosts: true, agent: true, agents: true, secrets: true };
/** A managed cluster is not reached by an address. */
const ALL = (Object.keys(CODES) as FindingCode[]).filter((code) => code !== 'address-unreachable');

/** The keys, files and commands of what Raftyard owns. */
const OWNED =
  /\b(bind_addr|advertise_addr|client_addr|retry_join|bootstrap_expect|node_name|primary_datacenter|verify_outgoing|auto_encrypt|c(a|ert)_file|enable_\w*script_checks|recursors|encrypt\b|ports\.dns|server = true|peers\.json|daemon\.json|\/?etc\/resolv\.conf|set-agent-token|consul tls|LimitNOFILE|docker update|Run a forwarder|Configure systemd-resolved|the only name server)/;
/** The keys that the document takes only under `config`. */
const OF_CONFIG = /\b(limits\.\w|dns_config|raft_\w|alt_domain|check_update_interval)/;

function byHand({ code, next }: { code: string; next: Message }): string[] {
  const text = english(next);
  return OWNED.test(text) || (OF_CONFIG.test(text) && !/under (server)?config/i.test(text))
    ? [`${code}: ${text}`]
    : [];
}

it('has none for any code', () => {
  expect(ALL.flatMap((code) => byHand({ code, next: adviceFor(code, undefined, MANAGED) }))).toEqual([]);
});

it('offers no plan to other clusters', () => {
  const offers = { ...MANAGED, agent: false, agents: false };
  expect(ALL.filter((code) => actionsOf(adviceFor(code, undefined, offers)).includes('apply'))).toEqual([]);
});

it('has none for the recorded incidents, had Raftyard created their agents', () => {
  const reports = [
    ...['paths', 'blind'].flatMap((name) =>
      Object.values(
        JSON.parse(brotliDecompressSync(readFileSync(`tests/fixtures/doctor-${name}.json.br`)).toString()),
      ),
    ),
    ...recordings()
      .filter(({ version, form }) => version === '1.16.3' && form !== 'container')
      .map(({ read }) => read()[0]?.report),
  ];
  const findings = reports.flatMap((report) => {
    const { inspection, ...rest } = parseReport(JSON.stringify(report), 'report').evidence;
    const agents = inspection.agents.map((one) => ({
      ...one,
      runtime: mapReading(one.runtime, (runtime) => ({ ...runtime, managed: true })),
    }));
    return evaluate({ ...rest, offers: MANAGED, inspection: { ...inspection, agents } }).findings;
  });
  expect(new Set(findings.map(({ code }) => code)).size).toBeGreaterThan(60);
  expect([...new Set(findings.flatMap(byHand))]).toEqual([]);
}, 60_000);
