import { Readable, Writable } from 'node:stream';
import type { Io, Output } from '../../../src/main/cli/io.js';
import { run } from '../../../src/main/cli/run.js';
import type { RangeServices, Services } from '../../../src/main/cli/services.js';
import { ClusterOperations, type UseCases, useCases } from '../../../src/main/cluster/index.js';
import { RaftyardError } from '../../../src/shared/errors.js';
import { checkJson } from '../../json-output.js';

export interface FakeIo extends Io {
  readonly out: string[];
  readonly errors: string[];
  readonly questions: string[];
  /** As Ctrl-C does. */
  interrupt(insists?: boolean): void;
  abandoned: number | undefined;
}

export interface FakeOptions {
  readonly tty?: boolean;
  readonly answers?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

function output(sink: string[], isTTY: boolean): Output {
  return { write: (text) => void sink.push(text), written: async () => null, isTTY, columns: 80 };
}

const writable = (sink: string[]): Writable =>
  new Writable({
    write: (chunk, _encoding, done) => {
      sink.push(String(chunk));
      done();
    },
  });

/** A terminal, or none, with answers prepared. */
export function fakeIo({ tty = false, answers = [], env }: FakeOptions = {}): FakeIo {
  const out: string[] = [];
  const errors: string[] = [];
  const questions: string[] = [];
  const left = [...answers];
  const listeners = new Set<(insists: boolean) => void>();
  const ask = async (question: string): Promise<string | null> => {
    questions.push(question);
    return left.shift() ?? null;
  };
  return {
    out,
    errors,
    questions,
    stdout: output(out, tty),
    stderr: output(errors, tty),
    raw: { stdin: () => Readable.from([]), stdout: writable(out), stderr: writable(errors) },
    // English, whatever the locale of the computer that runs the tests.
    env: { LANG: 'C', ...env },
    interactive: tty,
    ask,
    askHidden: ask,
    onInterrupt: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    interrupt: (insists = true) => {
      for (const listener of [...listeners]) listener(insists);
    },
    abandoned: undefined,
    abandon(code) {
      this.abandoned = code;
    },
  };
}

const unexpected = (): never => {
  throw new Error('this command must not touch a host');
};

const RANGE = ['rangeUp', 'rangeStatus', 'rangeDown', 'rangeTopology'];

function only(names: readonly string[], given: object): object {
  return { ...Object.fromEntries(names.map((name) => [name, unexpected])), ...given };
}

/** As the real one, with nothing to lock. */
const unlocked = ({ applyPlan = unexpected }: Partial<UseCases>) =>
  (async (topology, context, { plan: make, agreed, begin, ...options }) => {
    const plan = await make(context);
    if (agreed !== undefined && agreed.id !== plan.id)
      throw new RaftyardError('plan-outdated', 'the hosts have changed since the plan was created');
    return (await begin(plan)) ? await applyPlan(topology, plan, context, options) : null;
  }) as UseCases['applyUnderLock'];

/** Services of which only the given ones may be called. */
export function fakeServices(cluster: Partial<UseCases> = {}, range: Partial<RangeServices> = {}): Services {
  const use = only(Object.keys(useCases), { applyUnderLock: unlocked(cluster), ...cluster }) as UseCases;
  return {
    cluster: async (caller) => new ClusterOperations(caller, use),
    range: async () => only(RANGE, range) as RangeServices,
  };
}

export interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly io: FakeIo;
}

export async function raftyard(
  argv: readonly string[],
  io = fakeIo(),
  services = fakeServices(),
): Promise<Ran> {
  const code = await run(argv, io, services);
  checkJson(argv, io.out.join(''));
  return { code, stdout: io.out.join(''), stderr: io.errors.join(''), io };
}
