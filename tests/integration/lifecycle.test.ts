/** One fixed sequence of `npm run lifecycle`: the operations that can lose data, judged by an application. */
import { afterAll, beforeAll, beforeEach, describe, it } from 'vitest';
import { rangeDown, rangeUp } from '../../src/main/range/index.js';
import { ClusterLifecycle } from '../lifecycle/life.js';
import { HOSTS } from '../lifecycle/shape.js';
import { readSequence } from '../lifecycle/steps.js';
import { temporaryFolder } from '../temporary.js';
import { givenConsul, givenSuite } from './given.js';
import { afterEarlierSteps } from './steps.js';
import { range } from './support.js';

/** Gives new names in the migration, another computer for the restore, and lost servers that return after their replacement. */
const SEED = 9;
const SEQUENCE = 'migrate,restore-wiped,recover';

describe(`a secured cluster (npm run lifecycle -- --seed ${SEED} --sequence ${SEQUENCE})`, () => {
  const name = `${range.name}-life`;
  const operations = readSequence(SEQUENCE).map(({ operation }) => operation);
  const commands = new AbortController();
  let life: ClusterLifecycle | undefined;

  beforeEach(afterEarlierSteps);
  beforeAll(async () => {
    life = new ClusterLifecycle({
      range: await rangeUp({ name, hosts: HOSTS, consul: givenConsul(), pull: false, ...givenSuite() }),
      folder: temporaryFolder('raftyard-lifecycle-'),
      seed: SEED,
      operations,
      signal: commands.signal,
    });
    await life.begin();
  }, 600_000);
  afterAll(async () => {
    commands.abort();
    await life?.close();
    await rangeDown(name);
  });

  // No second try: it would begin on the cluster that the first one left.
  it.each(operations)(
    'serves its application after %s',
    { retry: 0, timeout: 600_000 },
    async (operation) => {
      if (life === undefined) throw new Error('the cluster was not created');
      await life.perform({ operation, disturbances: [] });
    },
  );
});
