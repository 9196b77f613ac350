#!/usr/bin/env node
/**
 * npm run lifecycle -- --seed S --minutes N [--consul FILE]: random sequences of operations on a secured cluster (tests/lifecycle).
 * A run prefers the ordered pairs of operations that have not passed on this Consul version, and skips the kills that have, so runs continue
 * each other. Any failure gives exit code 1.
 *
 *   --matrix [--shard I/N]  runs each operation with each disturbance
 *   --sequence STEPS        runs exactly these steps, such as migrate+kill-continue,rotate
 *   --kills all|NAME,…      kills the commands of tests/lifecycle/kill-coverage.ts after each kind of step. In `recover`, the lost servers
 *                           return after the recovery, and in `recover-early-return` right after the kill; `recover-wipe` kills their wipe
 *   --after KIND[,KIND…]    repeats single kills
 *   --without NAME[,NAME…]  omits operations
 *   --results FILE          records the results there instead of in lifecycle.jsonl; `--report` summarizes them
 *   --keep                  keeps the hosts after a failure
 *   --no-build              uses the command line as it is built
 *
 * After each operation, a judge that uses none of Raftyard's clients requires:
 * 1. One leader, and exactly the document's voters, members and services.
 * 2. Every acknowledged write on every server, and a new write through every node. After a restore, it expects the writes up to the snapshot;
 *    after a recovery, those that a survivor held.
 * 3. No lost lock or empty DNS answer, unless the test stopped those agents or an unavoidable loss was announced.
 * 4. A healthy `status`, and an empty `plan`.
 * 5. Unchanged start times of Docker and its containers on the first host, which is busy, unless the test cut its power or wiped it.
 *
 * If a sequence fails, fix the product or the guide; do not relax the judge. A new operation needs a rule in `tests/lifecycle/shape.ts` and an
 * entry in `tests/lifecycle/operations.ts`; `steps.ts` declares its disturbances, and `matrix.ts` its shard.
 *
 * After a kill, the judge also requires that the servers refuse revoked tokens and certificates, that no keyring has a replaced gossip key,
 * and that the user's containers run, including one without a restart policy. After `destroy`, the hosts must have nothing but those
 * containers.
 */
import { runOnHosts } from './lib/host-run.mjs';

await runOnHosts('tests/lifecycle/main.ts', 'lifecycle');
