/** Unit test set-up: new vaults get the lowest cost that Raftyard accepts. The story on hosts checks the real one. */
import { COST } from '../../src/main/store/secrets/vault-cost.js';

Object.assign(COST, { N: 2 ** 14 });
