/** Measures the time to quorum of three new servers, for each method of deploying them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { heading, Stop } from '../../../scripts/lib/run.mjs';
import { output } from './hosts.mjs';
import { ansible, apply, baseline, classicScript, scripts } from './methods.mjs';
import { atMost, median, row, s, withRange } from './report.mjs';

async function measure(hosts, method) {
  await hosts.bare();
  await method.prepare?.();
  await sleep(1000); // let background work of the previous round finish
  const observer = hosts.observe();
  const began = performance.timeOrigin + performance.now();
  try {
    const [agreed, own] = await Promise.all([observer.agreed, method.run()]);
    const created = await hosts.firstCreated();
    return { quorum: agreed - created, whole: agreed - began, own };
  } finally {
    observer.stop();
  }
}

async function versionsOf(hosts) {
  const text = await output('ansible-playbook', ['--version'], {
    env: { ...process.env, LC_ALL: 'C.UTF-8' },
  });
  return {
    ansible: /core (\d[\w.]*)/.exec(text)?.[1] ?? 'unknown',
    consul: await hosts.consulVersion(),
  };
}

/** The part `quorum` of the bench. @param text a document of three servers */
export async function quorumPart(hosts, text, rounds) {
  const { folder } = hosts;
  const image = (family) => {
    const found = hosts.range.images.find((name) => name.startsWith(family));
    if (found === undefined) throw new Stop(`The range has no ${family} image.`);
    return found;
  };
  const document = join(folder, 'bench.raftyard');
  writeFileSync(document, text);
  await hosts.bare();
  const start = await baseline(hosts, document);
  const methods = {
    scripts: {
      run: scripts(hosts, image('progrium/consul')),
    },
    ansible: {
      run: ansible(
        hosts,
        hosts.list.map((_, index) => classicScript(hosts.list, index, image('progrium/consul'))),
        folder,
      ),
    },
    baseline: start,
    apply: { run: apply(document) },
  };
  const names = Object.keys(methods);
  const results = Object.fromEntries(names.map((name) => [name, { quorum: [], own: [] }]));
  let versions;
  for (let round = 0; round < rounds; round++) {
    heading(`Round ${round + 1} of ${rounds}`);
    for (let turn = 0; turn < names.length; turn++) {
      const name = names[(round + turn) % names.length];
      const { quorum, whole, own } = await measure(hosts, methods[name]);
      results[name].quorum.push(quorum);
      if (typeof own === 'number') results[name].own.push(own);
      console.log(
        `${name.padEnd(8)} ${(quorum / 1000).toFixed(2).padStart(6)} s  (whole ${(whole / 1000).toFixed(2)} s)`,
      );
    }
    versions ??= await versionsOf(hosts);
  }
  console.log(`Raftyard’s own quorumMs: ${withRange(results.apply.own)} s`);
  const of = (name) => median(results[name].quorum);
  const slower = (what, name, least) => {
    const ratio = of(name) / of('apply');
    return { what, ratio: ratio.toFixed(2), target: `at least ${least}`, met: ratio >= least };
  };
  const verdicts = [
    atMost('Raftyard ÷ parallel `docker run`', of('apply'), of('baseline'), 1.25),
    slower('classic scripts ÷ Raftyard', 'scripts', 3),
    slower('Ansible playbook ÷ Raftyard', 'ansible', 5),
  ];
  return row('quorum', 'From the first container to a leader', verdicts, {
    result: `\`apply\` ${s(of('apply'))} s; parallel \`docker run\` ${s(of('baseline'))} s; classic scripts in turn ${s(of('scripts'))} s, or at once by Ansible ${s(of('ansible'))} s`,
    method: `Three Consul ${versions.consul} servers start without a firewall. With the scripts, one that joins too early waits 30 s, which is most of the time of Ansible ${versions.ansible}.`,
  });
}
