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
 */
import { runOnHosts } from './lib/host-run.mjs';

await runOnHosts('tests/lifecycle/main.ts', 'lifecycle');
