/** One fixed sequence of `npm run lifecycle`: the operations that can lose data, judged by applications. */
import { afterAll, it } from 'vitest';
import { rangeDown, rangeUp } from '../../../src/main/range/index.js';
import { ClusterLifecycle } from '../../lifecycle/life.js';
import { traffic } from '../../lifecycle/repeat.js';
import { HOSTS } from '../../lifecycle/shape.js';
import { readSequence } from '../../lifecycle/steps.js';
import { withFirewalld } from '../../shortcuts.js';
import { temporaryFolder } from '../../temporary.js';
import { givenConsul, givenSuite } from '../given.js';
import { more } from '../steps.js';
import { range } from '../support.js';

withFirewalld();

/** Gives new names in the migration, another computer for the restore, and lost servers that return after their replacement. */
const SEED = 9;
/** In CI, tokens.test.ts restores onto wiped hosts, and the tests of the resolver, `apply` and `restart` judge rolling changes. */
const SEQUENCE = more.MORE
  ? 'migrate,restore-wiped,recover,replace-host,reconfigure,restart-all'
  : 'migrate,recover';

const name = `${range.name}-life`;
afterAll(() => rangeDown(name));

// One test, so that its retry begins with wiped hosts.
it(`serves an application after each operation (npm run lifecycle -- --seed ${SEED} --sequence ${SEQUENCE})`, {
  timeout: 2_400_000,
}, async ({ onTestFinished }) => {
  const steps = readSequence(SEQUENCE);
  const { everyMs } = traffic;
  if (!more.MORE) traffic.everyMs = 500;
  const commands = new AbortController();
  const life = new ClusterLifecycle({
    range: await rangeUp({ name, hosts: HOSTS, consul: givenConsul(), pull: false, ...givenSuite() }),
    folder: temporaryFolder('raftyard-lifecycle-'),
    seed: SEED,
    operations: steps.map(({ operation }) => operation),
    signal: commands.signal,
  });
  onTestFinished(async () => {
    traffic.everyMs = everyMs;
    commands.abort();
    await life.close();
  });
  await life.begin();
  for (const step of steps)
    await life.perform(step).catch((cause: unknown) => {
      throw new Error(`${step.operation}: ${String(cause)}`, { cause });
    });
});
