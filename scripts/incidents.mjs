#!/usr/bin/env node
/**
 * npm run incidents -- [--consul FILE] [--form FORM] [--only NAME…] [--record]: produces each incident of tests/incidents on practice hosts,
 * then diagnoses, repairs and diagnoses again. `--no-build` uses the command line as it is built. Any failure gives exit code 1.
 *
 *   --form FORM       selects `unit`, `container` or `managed`
 *   --record          saves the reports in tests/fixtures/incidents
 *   --out FOLDER      receives the results and logs
 *   --without-doctor  only produces and repairs an incident, to test a new one
 *
 * With `--blind SET`, it produces a set of tests/incidents/blind instead, and saves what `doctor` and `status` say without judging it. Read
 * summary.md in test-results/blind-SET, which also has the reports and the agents' logs beside each declared cause. `--lanes N` runs N
 * incidents at a time, on three hosts each. This needs Consul 1.16, and `apt-get` with the packages of Debian 12.
 */
import { runOnHosts } from './lib/host-run.mjs';

await runOnHosts('tests/incidents/main.ts', 'incidents');
