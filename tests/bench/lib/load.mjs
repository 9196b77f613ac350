/** Measures what a listener on its debug log, as in `doctor --load`, costs an agent that answers as fast as it can. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { withServer } from './local-server.mjs';
import { atMost, median, row, series } from './report.mjs';

const CALLERS = 8;
const TURN_MS = 1500;

async function respond(url, agent) {
  const [response] = await once(get(url, { agent }), 'response');
  return response.resume();
}

/** Returns the CPU time of a process in milliseconds: https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html */
function cpuMs(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

/** Returns the requests per second of one turn, and the agent's CPU time for each, which depends less on other work on the machine. */
async function turn({ address, pid }, isHeard) {
  const listener = isHeard && (await respond(`${address}/v1/agent/monitor?loglevel=debug&logjson`));
  const agent = new Agent({ keepAlive: true });
  const [began, usedBefore] = [performance.now(), cpuMs(pid)];
  let count = 0;
  const call = async () => {
    for (; performance.now() - began < TURN_MS; count++)
      await once(await respond(`${address}/v1/health/service/consul`, agent), 'end');
  };
  await Promise.all(Array.from({ length: CALLERS }, call));
  const [ms, used] = [performance.now() - began, cpuMs(pid) - usedBefore];
  if (listener) listener.on('error', () => undefined).destroy();
  agent.destroy();
  return { perS: (count * 1000) / ms, cpuUs: (used * 1000) / count };
}

/** Returns the medians without and with a listener. They take turns, after one round that does not count. */
async function compareTurns(server, rounds) {
  const turns = [[], []];
  for (let round = 0; round <= rounds; round++)
    for (const index of round % 2 === 0 ? [0, 1] : [1, 0]) {
      const result = await turn(server, index === 1);
      if (round > 0) turns[index].push(result);
    }
  return turns.map((all) => ({
    perS: median(all.map(({ perS }) => perS)),
    cpuUs: median(all.map(({ cpuUs }) => cpuUs)),
  }));
}

/** The part `load` of the bench. */
export const loadPart = (hosts, image, rounds) =>
  withServer(hosts, image, async (server) => {
    const [alone, heard] = await compareTurns(server, rounds);
    const verdicts = [
      atMost('requests per second, without ÷ with a listener', alone.perS, heard.perS, 1.5),
      atMost('CPU time per request, with ÷ without a listener', heard.cpuUs, alone.cpuUs, 1.5),
    ];
    const both = (what) => series([alone, heard], (one) => Math.round(one[what]));
    return row('load --consul FILE', 'What `doctor --load` costs an agent', verdicts, {
      result: `without / with a listener on its debug log: ${both('perS')} requests a second, at ${both('cpuUs')} µs of CPU time each`,
      method: `A local Consul ${server.version} server answers ${CALLERS} clients as fast as it can, in turns of ${TURN_MS / 1000} s.`,
    });
  });
