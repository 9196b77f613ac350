import { describe, expect, it } from 'vitest';
import { nextOperation, type Pair, type Position, pairOf, URGENT } from '../../lifecycle/generator.js';
import { SeededRandom } from '../../lifecycle/random.js';
import { OPERATIONS, type Operation, START, shapeAfter } from '../../lifecycle/shape.js';
import { nameOf, readSequence } from '../../lifecycle/steps.js';

const ALL = OPERATIONS.flatMap((first) => OPERATIONS.map((second) => pairOf(first, second)));
const allBut = (...open: Pair[]): Set<Pair> => new Set(ALL.filter((pair) => !open.includes(pair)));

interface Walk {
  readonly seed?: number;
  readonly passed?: Set<Pair>;
  readonly failed?: Set<Pair>;
  readonly allowed?: readonly Operation[];
  /** Default: until every pair has passed. */
  readonly steps?: number;
}

/** Generates operations as a run does in which each one passes. */
function walk({ seed = 1, passed = new Set(), failed = new Set(), allowed = OPERATIONS, steps }: Walk) {
  const dice = new SeededRandom(seed);
  const sequence: Operation[] = [];
  let position: Position = { shape: START, last: null };
  while (steps === undefined ? passed.size < ALL.length && sequence.length < 1000 : sequence.length < steps) {
    const operation = nextOperation(position, allowed, { passed, failed }, dice);
    const shape = shapeAfter(position.shape, operation);
    if (shape === null) throw new Error(`${operation} is not possible after ${sequence.join(',')}`);
    if (position.last !== null) passed.add(pairOf(position.last, operation));
    sequence.push(operation);
    position = { shape, last: operation };
  }
  return { sequence, passed };
}

describe('the generator of lifecycle sequences', () => {
  it.each([1, 2, 3])('covers all 225 ordered pairs with few repetitions (seed %i)', (seed) => {
    const { sequence, passed } = walk({ seed });
    expect(passed.size).toBe(225);
    expect(sequence.length).toBeLessThan(300);
  });

  it('covers the pairs that end in migration, restore or recovery first', () => {
    const { passed } = walk({ steps: 126 });
    const urgent = OPERATIONS.flatMap((first) => URGENT.map((second) => pairOf(first, second)));
    expect(urgent.filter((pair) => !passed.has(pair))).toEqual([]);
  });

  it('gives the same sequence for the same seed, and another for another', () => {
    expect(walk({ seed: 7, steps: 20 }).sequence).toEqual(walk({ seed: 7, steps: 20 }).sequence);
    expect(walk({ seed: 8, steps: 20 }).sequence).not.toEqual(walk({ seed: 7, steps: 20 }).sequence);
  });

  it('resumes with the pair that is left', () => {
    expect(walk({ passed: allBut('rotate > acl-reset') }).sequence).toEqual(['rotate', 'acl-reset']);
  });

  it('inserts the operations that a pair requires', () => {
    expect(walk({ passed: allBut('remove-client > remove-client') }).sequence).toEqual([
      'add-client',
      'remove-client',
      'remove-client',
    ]);
    // Four servers and a client leave too few hosts for a migration.
    expect(walk({ passed: allBut('add-server > migrate') }).sequence).toEqual([
      'remove-server',
      'add-server',
      'migrate',
    ]);
  });

  it('tries a pair that failed only after all others', () => {
    const passed = allBut('rotate > recover', 'acl-reset > acl-reset');
    expect(walk({ passed, failed: new Set(['rotate > recover']) }).sequence).toEqual([
      'acl-reset',
      'acl-reset',
      'rotate',
      'recover',
    ]);
  });

  it('continues at random when every pair has passed', () => {
    expect(new Set(walk({ passed: allBut(), steps: 60 }).sequence).size).toBeGreaterThan(8);
  });

  it('uses only the operations that are allowed', () => {
    const allowed: Operation[] = ['rotate', 'add-client'];
    expect(new Set(walk({ allowed, steps: 20 }).sequence)).toEqual(new Set(allowed));
  });
});

describe('a sequence for replay', () => {
  it('is read as it was generated', () => {
    const { sequence } = walk({ steps: 40 });
    expect(readSequence(sequence.join(',')).map(nameOf)).toEqual(sequence);
  });

  it('is refused if an operation is unknown or not possible', () => {
    expect(() => readSequence('rotate,toString')).toThrow('Unknown operation "toString"');
    expect(() => readSequence('remove-client,remove-client')).toThrow(
      'Step 2, remove-client, is not possible',
    );
  });
});
