/** Against a compromised host that impersonates Docker and Consul, commands terminate with clean output and bounded memory. */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { serialiseTopology } from '../../../src/shared/topology/index.js';
import type { Topology } from '../../../src/shared/topology/types.js';
import { withSteadyLeader } from '../../support/shortcuts.js';
import { temporaryFolder } from '../../support/temporary.js';
import { honest, LIAR, lie } from '../support/liar.js';
import {
  bareHosts,
  firstNodes,
  rangeDocument,
  rootScript,
  withoutSharedConnections,
} from '../support/range.js';

withSteadyLeader();

withoutSharedConnections();

const MAX_MEMORY_MB = 500;
const folder = temporaryFolder('raftyard-lying-');
let topology: Topology;
let document = '';

interface CommandResult {
  readonly code: number;
  readonly output: string;
  readonly memoryMb: number;
  readonly seconds: number;
}

/** Runs the command as a user would, and records its peak memory. */
async function raftyard(...args: string[]): Promise<CommandResult> {
  const began = Date.now();
  const child = spawn(process.execPath, ['bin/raftyard.js', '--lang', 'en', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  let memoryMb = 0;
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString();
    });
  const timer = setInterval(() => {
    try {
      const most = /^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1];
      memoryMb = Math.max(memoryMb, Number(most ?? 0) / 1024);
    } catch {
      // The process has exited.
    }
  }, 50);
  const code = await new Promise<number>((resolve) => child.on('close', (result) => resolve(result ?? -1)));
  clearInterval(timer);
  return { code, output, memoryMb, seconds: (Date.now() - began) / 1000 };
}

/** Asserts that the output has no terminal escapes, bidirectional controls or other non-text characters. */
function isClean(output: string): void {
  // Line ends are the only control characters; without a terminal nothing is coloured.
  expect(output).not.toMatch(/[\x00-\x09\x0b-\x1f\x7f\u202a-\u202e\u2066-\u2069]/u);
}

beforeAll(async () => {
  topology = firstNodes(await rangeDocument(), 2);
  await bareHosts(topology);
  document = join(folder, 'lying.raftyard');
  writeFileSync(document, serialiseTopology(topology));
});
afterAll(async () => {
  await honest(topology);
  await bareHosts(topology);
});

describe('a host that sends hostile responses', () => {
  describe.each(['markup', 'endless', 'names', 'wrong', 'long'])('with responses that are %s', (mode) => {
    beforeEach(() => lie(topology, mode));

    it('is reported by plan and status, which finish promptly, use little memory, and print only plain text', async () => {
      for (const command of ['plan', 'status']) {
        const ran = await raftyard(command, document);
        expect(ran.memoryMb, command).toBeLessThan(MAX_MEMORY_MB);
        expect(ran.seconds, command).toBeLessThan(60);
        expect(ran.code, ran.output).toBeLessThan(2);
        expect(ran.output.length).toBeLessThan(100_000);
        expect(ran.output).toMatch(command === 'plan' ? LIAR : /^problem: (the agent|Docker) on docker01 /m);
        isClean(ran.output);
      }
      const applied = await raftyard('apply', document, '--yes');
      expect(applied.code, applied.output).toBe(1);
      isClean(applied.output);
      expect(await rootScript(topology, LIAR, 'ls /tmp/pwned 2>/dev/null || echo nothing')).toBe('nothing');
    });
  });

  it('times out when it never responds, and is named in the error', async () => {
    await lie(topology, 'silent');
    const ran = await raftyard('plan', document);
    expect(ran.seconds).toBeLessThan(60);
    expect(ran.output).toMatch(new RegExp(`${LIAR}.*Docker did not respond`));
  });
});
