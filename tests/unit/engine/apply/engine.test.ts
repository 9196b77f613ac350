/** Restarting an engine also restarts the host's agent, so it passes the same gate. */

import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { StepContext } from '../../../../src/main/engine/apply/context.js';
import { ApplicationRun } from '../../../../src/main/engine/apply/continuity/run.js';
import { executeStep } from '../../../../src/main/engine/apply/executor.js';
import type { HttpRequest } from '../../../../src/main/host/types.js';
import { english, type Text } from '../../../../src/shared/text/index.js';
import { answer, jsonOf, NO_APPLICATIONS } from '../../consul-client/stand-in.js';

const GOOD = `*nat
:PREROUTING ACCEPT [0:0]
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
COMMIT
*filter
:FORWARD DROP [0:0]
:DOCKER - [0:0]
-A FORWARD -o docker0 -j DOCKER
COMMIT
`;
const NAMES = ['node1', 'node2', 'node3', 'client1'];

/** Hosts whose firewall flushed Docker's chains; an engine that restarts takes its agent away for a moment. */
class Hosts {
  readonly flushed = new Set(NAMES);
  /** Agents that do not answer. */
  readonly away = new Set<string>();
  /** Whether a snapshot of Docker's chains was saved. */
  snapshot = false;
  /** Maximum number of servers that were down at once. */
  most = 0;
  readonly restarted: string[] = [];
  action: object = { kind: 'docker-chains', containers: [] };
  /** Applications run on the hosts, and no agents, as in a destroy. */
  onlyApplications = false;

  #health(): string {
    const health = jsonOf('1.21.4', 'plain', 'autopilot-health') as { Servers: { Name: string }[] };
    const Servers = health.Servers.map((server) => ({ ...server, Healthy: !this.away.has(server.Name) }));
    return JSON.stringify({ ...health, Servers });
  }

  connection(name: string) {
    const running = { State: { Running: !this.onlyApplications, Restarting: false }, Id: name };
    return {
      host: { name },
      docker: async () => ({
        listContainers: async () => (this.onlyApplications ? [{ Labels: {} }] : []),
        info: async () => ({}),
        listNetworks: async () => [],
        getContainer: () => ({ inspect: async () => running }),
      }),
      script: async (_text: string, args: readonly string[] = []) => {
        if (args[0] === 'restart') {
          this.restarted.push(name);
          this.away.add(name);
          this.most = Math.max(this.most, [...this.away].filter((one) => one !== 'client1').length);
          this.flushed.delete(name);
          setTimeout(() => this.away.delete(name), 300);
          if (this.onlyApplications) await pause(300);
        }
        return { code: 0, stdout: this.flushed.has(name) ? '*nat\nCOMMIT\n' : GOOD };
      },
      readFile: async (path: string) =>
        path.endsWith('engine.pending')
          ? Buffer.from('')
          : this.snapshot
            ? Buffer.from(
                JSON.stringify({
                  takenAt: Date.now(),
                  signature: '',
                  v4: GOOD,
                  v6: '',
                  bridges: [],
                  addresses: [],
                }),
              )
            : null,
      writeFile: async () => undefined,
      exec: async (argv: readonly string[]) => {
        if (argv[0] === 'iptables-restore') this.flushed.delete(name);
        return { code: 0, stdout: '', stderr: '' };
      },
      http: async (request: HttpRequest) => {
        if (this.away.has(name)) throw new Error('no channel');
        const instead = { ...NO_APPLICATIONS, 'GET /v1/operator/autopilot/health': { body: this.#health() } };
        return answer('1.21.4', 'plain', request, { instead });
      },
    };
  }

  /** Runs the step on some hosts at once, as a plan does. */
  async restore(...names: readonly string[]): Promise<readonly string[]> {
    const restartQueues = new Map();
    const abort = new AbortController();
    const output: string[] = [];
    const results = await Promise.allSettled(
      names.map((node) =>
        executeStep({
          connection: this.connection(node),
          connectionOf: async (host: string) => this.connection(host),
          step: { node, action: this.action },
          signal: abort.signal,
          progress: (_part: undefined, message: Text) => {
            output.push(english(message));
            // Restarted servers cannot return earlier, so waiting for them would be in vain.
            if (this.restarted.length === 0) abort.abort();
          },
          topology: { id: 'shop', dns: { restartDocker: true } },
          run: { kind: 'apply' },
          apply: { away: new Map(), restartQueues, applications: new ApplicationRun() },
          nodes: new Map(
            NAMES.map((name, index) => [
              name,
              {
                host: name,
                address: `127.0.0.${index + 1}`,
                container: name,
                role: name === 'client1' ? 'client' : 'server',
                datacenter: 'dc1',
                name,
              },
            ]),
          ),
        } as unknown as StepContext),
      ),
    );
    return results.map((each) =>
      each.status === 'fulfilled' ? each.value : (output[0] ?? String(each.reason)),
    );
  }
}

describe("Docker's chains that a firewall flushed", () => {
  it('are restored without a restart if they were saved', async () => {
    const hosts = new Hosts();
    hosts.snapshot = true;
    expect(await hosts.restore('node1', 'node2')).toEqual(['done', 'done']);
    expect(hosts.restarted).toEqual([]);
  });

  it('are restored one server at a time if a restart is required', async () => {
    const hosts = new Hosts();
    expect(await hosts.restore('node1', 'node2', 'node3')).toEqual(['done', 'done', 'done']);
    expect(hosts.restarted).toHaveLength(3);
    expect(hosts.most).toBe(1);
    expect(hosts.away.size).toBe(0);
  });

  it('cause no engine restart if its server is needed for quorum', async () => {
    const hosts = new Hosts();
    hosts.away.add('node3');
    expect(await hosts.restore('node1')).toEqual([
      'waiting: 1 of 3 voters would remain healthy, and quorum needs 2; unhealthy: node3',
    ]);
    expect(hosts.restarted).toEqual([]);
  });

  it('cause no wait for a client that was already unhealthy', async () => {
    const hosts = new Hosts();
    hosts.away.add('client1');
    expect(await hosts.restore('client1')).toEqual(['done']);
    expect(hosts.restarted).toEqual(['client1']);
  });
});

describe('an undo of DNS settings that an earlier version left without its restart', () => {
  const undoing = (): Hosts =>
    Object.assign(new Hosts(), { action: { kind: 'engine-dns-undo', path: '/daemon.json', keep: '/keep' } });

  it('waits while its server is needed for quorum', async () => {
    const hosts = undoing();
    hosts.away.add('node3');
    expect(await hosts.restore('node1')).toEqual([expect.stringContaining('quorum needs 2')]);
    expect(hosts.restarted).toEqual([]);
  });

  it('restarts busy hosts one at a time, also without agents', async () => {
    const hosts = undoing();
    hosts.onlyApplications = true;
    expect(await hosts.restore('node1', 'node2', 'node3')).toEqual(['done', 'done', 'done']);
    expect(hosts.most).toBe(1);
  });
});
