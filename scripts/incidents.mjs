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
 * Each incident declares its cause, which is model-labelled. The first finding of `doctor` must be that cause. After `doctor --fix`, the
 * printed commands or the incident's own repair, both Consul and `doctor` must show a healthy cluster.
 *
 * With `--blind SET`, it produces a set of tests/incidents/blind instead, and saves what `doctor` and `status` say without judging it. Read
 * summary.md in test-results/blind-SET, which also has the reports and the agents' logs beside each declared cause. `--lanes N` runs N
 * incidents at a time, on three hosts each. This needs Consul 1.16, and `apt-get` with the packages of Debian 12.
 *
 * Record a new incident in each of its forms, and again when a rule needs a new reading. An incident waits for what Consul shows, never for
 * `doctor`. If a diagnosis is wrong, fix the rule. A cause with `onlyRisk` must be found while the cluster stays healthy.
 *
 * The unit tests also reduce each recording to what each single agent shows. Advice that bootstraps, removes a peer or moves data must then
 * begin with a check of the other servers.
 *
 * Three further fixtures hold reports of real clusters that no script produces again: `doctor-paths.json.br` for DNS forwarders, `episodes`
 * for faults that have ended, and `doctor-reports` for load, misleading signs, lost data and returned servers.
 *
 * `npm run incidents -- --blind untidy --consul FILE` runs `doctor` on the twelve working clusters of `tests/incidents/untidy`. Each takes its
 * shape from the public files that it names, and adds invented leftovers, such as stale registrations or a retired server. A stand-in
 * application proves that it works; that an owner would call it healthy is model-labelled. `--record` saves the reports, and
 * `tests/unit/doctor/untidy.test.ts` replays them. It allows five lines of notes, and no fault but the three names that are really down.
 */
import { runOnHosts } from './lib/host-run.mjs';

await runOnHosts('tests/incidents/main.ts', 'incidents');
