/** A request for every operation of the registry, and what the runner must do for it. */

import { vi } from 'vitest';
import { openCluster } from '../../../src/main/engine/access/index.js';
import * as inspecting from '../../../src/main/engine/preflight/index.js';
import * as diagnosing from '../../../src/main/features/doctor/diagnose.js';
import * as adopting from '../../../src/main/operations/adopt/prepare.js';
import type { Adoption } from '../../../src/main/operations/adopt/types.js';
import type { KeyWrite } from '../../../src/main/operations/kv/definition.js';
import * as review from '../../../src/main/operations/maintenance/instances/review.js';
import type { OPERATIONS, RequestOf } from '../../../src/main/operations/registry.js';
import * as restarting from '../../../src/main/operations/restart/preflight.js';
import * as onHosts from '../../../src/main/operations/snapshot/on-hosts.js';
import * as crashed from '../../../src/main/operations/start-container/crashed.js';
import { evaluate } from '../../../src/shared/doctor/index.js';
import { parseReport } from '../../../src/shared/doctor/report.js';
import { consulCall } from '../../../src/shared/operations/consul/consul-arguments.js';
import { planApply } from '../../../src/shared/plan/index.js';
import type { PlannedRestore } from '../../../src/shared/snapshots/index.js';
import { msg } from '../../../src/shared/text/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { recordings } from '../../incidents/recordings.js';
import { appliedFacts, bareFacts, threeServers } from '../plan/fixture.js';
import { REAL } from '../store/real-snapshot.js';
import type { RefusingCluster } from './stand-ins.js';

export type Name = keyof typeof OPERATIONS;

export interface Case<Request> {
  /** By default, three servers without secrets. */
  readonly topology?: Topology;
  request(cluster: RefusingCluster): Request;
  /** The operation must wait for the locks of other runs. Otherwise, it must not. */
  readonly locks: boolean;
  /** The name of the run in the history; null if it is not recorded. */
  readonly recordedAs: string | null;
  /** The command that accepts --dry-run, with FILE for the document. */
  readonly command?: readonly string[];
}

const plain = threeServers();
const secured: Topology = { ...plain, secure: { ...plain.secure, gossip: true, acl: true } };
const withToken: Topology = { ...plain, hosts: plain.hosts.map((host) => ({ ...host, token: 'env:TOKEN' })) };
const instance = { datacenter: 'dc1', service: 'web', node: 'node1', id: 'web', via: 'catalog' } as const;
const ignore = (): void => undefined;

export const CASES: { readonly [N in Name]: Case<RequestOf<N>> } = {
  abandon: { request: () => ({}), locks: true, recordedAs: 'abandon', command: ['abandon', 'FILE'] },
  'acl-reset': {
    topology: secured,
    request: () => ({}),
    locks: true,
    recordedAs: 'token-reset',
    command: ['acl-reset', 'FILE'],
  },
  adopt: {
    request: ({ topology }) => {
      const adoption: Adoption = {
        undo: false,
        source: topology,
        topology,
        typed: null,
        document: '',
        secrets: {},
        hosts: {},
        issues: [],
      };
      vi.spyOn(adopting, 'prepareAdoption').mockResolvedValue(adoption);
      return { adoption, options: {} };
    },
    locks: true,
    recordedAs: 'adoption',
    command: ['adopt', 'FILE'],
  },
  apply: { request: () => ({ options: {} }), locks: true, recordedAs: 'apply', command: ['apply', 'FILE'] },
  consul: {
    request: () => {
      const args = ['kv', 'put', 'a', 'b'];
      const streams = () => ({ stdin: undefined, stdout: process.stdout, stderr: process.stderr });
      return {
        call: consulCall(args),
        files: { args, copies: { directory: '', files: [] } },
        write: true,
        streams,
        onWarning: ignore,
      };
    },
    locks: false,
    recordedAs: 'consul',
  },
  'copy-images': { request: () => ({ options: {} }), locks: true, recordedAs: 'images' },
  deregister: { request: () => ({ node: 'node1', id: 'web' }), locks: false, recordedAs: 'deregister' },
  destroy: {
    request: () => {
      const bare = bareFacts(plain);
      vi.spyOn(inspecting, 'preflight').mockResolvedValue(appliedFacts(plain, bare, planApply(plain, bare)));
      return { keepData: false, snapshot: false };
    },
    locks: true,
    recordedAs: 'destroy',
    command: ['destroy', 'FILE', '--no-snapshot'],
  },
  'doctor-fix': {
    request: ({ topology, connector }) => {
      const open: diagnosing.ClusterDiagnosis['open'] = (work) => work(openCluster(topology, { connector }));
      const [recorded] =
        recordings()
          .find(({ name }) => name === 'client-deleted')
          ?.read() ?? [];
      const { evidence, mutes } = parseReport(JSON.stringify(recorded?.report), 'client-deleted');
      const diagnosis = { topology, evidence, mutes, open, result: evaluate(evidence) };
      vi.spyOn(diagnosing, 'diagnoseCluster').mockResolvedValue(diagnosis);
      return {
        removal: { kind: 'deregister-node', node: 'gone' },
        title: msg`Deregister ${'gone'}`,
        datacenter: 'dc1',
        reached: topology.hosts.map(({ name }) => name),
        hasDocument: true,
        open: (work) => open(work, new AbortController().signal),
      };
    },
    locks: true,
    recordedAs: 'deregister',
    command: ['doctor', 'FILE', '--fix', '--gone', 'node2'],
  },
  'install-docker': { request: () => ({}), locks: true, recordedAs: 'docker-install' },
  kv: {
    request: ({ topology, change }) => {
      const changes = ['a', 'b'].map((key) => ({ key, before: null, after: { value: '', flags: 0 } }));
      return {
        keys: { topology, datacenter: 'dc1', verify: async () => undefined, write: change },
        plan: { transactions: [{ changes, guards: [] }], stored: new Map(), warnings: [], whole: [] },
        onWritten: ignore,
      } as unknown as KeyWrite;
    },
    locks: false,
    recordedAs: 'keys',
    command: ['kv', 'put', 'FILE', 'app/name', 'FILE'],
  },
  leadership: { request: () => ({ node: 'node1' }), locks: true, recordedAs: 'leadership' },
  maintenance: {
    request: () => ({ node: 'node1', on: true, reason: '' }),
    locks: false,
    recordedAs: 'maintenance',
    command: ['maintenance', 'FILE', '--node', 'node1', '--on'],
  },
  'maintenance-instances': {
    request: () => {
      vi.spyOn(review, 'reviewInstances').mockResolvedValue({ instances: [instance] } as never);
      return { action: 'deregister', reason: '', instances: [instance], onProgress: ignore };
    },
    locks: false,
    recordedAs: 'deregister',
  },
  recover: {
    request: () => ({ options: { gone: [], at: '2026-01-01T00:00:00Z' } }),
    locks: true,
    recordedAs: 'recovery',
    command: ['recover', 'FILE'],
  },
  restart: {
    request: () => {
      // The stand-in hosts cannot tell a script that reads from one that changes something.
      vi.spyOn(restarting, 'restartFacts').mockResolvedValue(bareFacts(plain));
      return { request: { node: 'node2' } };
    },
    locks: true,
    recordedAs: 'restart',
    command: ['restart', 'FILE', 'node2'],
  },
  rotate: {
    topology: secured,
    request: () => ({}),
    locks: true,
    recordedAs: 'key-rotation',
    command: ['rotate', 'FILE'],
  },
  'secrets-replace': { request: ({ change }) => ({ replace: change }), locks: false, recordedAs: null },
  'snapshot-delete': {
    request: ({ change }) => {
      vi.spyOn(onHosts, 'deleteHostSnapshot').mockImplementation(change);
      return { name: 'docker01:2026-12-21T03-04-05Z.snap' };
    },
    locks: false,
    recordedAs: null,
    command: ['snapshot', 'delete', 'docker01:2026-12-21T03-04-05Z.snap', '--of', 'FILE'],
  },
  'snapshot-restore': {
    request: () => {
      const to = { node: 'node1', host: 'docker01', address: '192.0.2.1', hostKey: 'SHA256:key' };
      return {
        agreed: {
          archive: REAL,
          datacenter: 'dc1',
          record: null,
          to,
          oldCredentials: {},
          content: { index: 1, term: 1 },
        } as PlannedRestore,
        onPart: ignore,
      };
    },
    locks: true,
    recordedAs: 'restore',
    command: ['snapshot', 'restore', 'FILE', REAL],
  },
  'start-container': {
    request: () => {
      vi.spyOn(crashed, 'readCrashed').mockResolvedValue({ services: [], instances: [], hasCrashed: true });
      return {
        change: 'start',
        targets: [{ host: 'docker02', id: 'a'.repeat(64), name: 'mailer' }],
        confirmed: [],
      };
    },
    locks: false,
    recordedAs: 'start',
  },
  'start-docker': { request: () => ({ host: 'docker02' }), locks: true, recordedAs: 'start' },
  'start-stop': {
    request: () => ({ node: 'node2', operation: 'stop', anyway: true }),
    locks: true,
    recordedAs: 'stop',
  },
  token: { topology: withToken, request: () => ({ ttlMs: 60_000 }), locks: false, recordedAs: 'token' },
};
