/** Measures what a listener on its debug log, as in `doctor --load`, costs an agent that answers as fast as it can. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { loadavg } from 'node:os';
import { withServer } from './local-server.mjs';
import { atMost, median, section } from './report.mjs';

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
    const body = `\`raftyard doctor --load\` finds out what overloads a Consul agent by listening to the agent's debug log. This benchmark measures how much that
listening slows the agent down. One Consul ${server.version} server runs on the same computer as ${CALLERS} HTTP clients, which request the health of a service as fast
as the server answers. In each of ${rounds} rounds, the HTTP clients run for ${TURN_MS / 1000} s while a program listens to the log, and for ${TURN_MS / 1000} s while none does. The load average was ${loadavg()[0].toFixed(1)} at the end.

| Listener | Requests per second | The agent’s CPU time per request, µs |
|---|---|---|
| none | ${Math.round(alone.perS)} | ${Math.round(alone.cpuUs)} |
| one, as in \`doctor --load\` | ${Math.round(heard.perS)} | ${Math.round(heard.cpuUs)} |`;
    return section(
      'load',
      'What listening costs a busy agent',
      [
        atMost('requests per second, without ÷ with a listener', alone.perS, heard.perS, 1.5),
        atMost('CPU time per request, with ÷ without a listener', heard.cpuUs, alone.cpuUs, 1.5),
      ],
      body,
    );
  });
