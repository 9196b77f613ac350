/** Why an agent does not run. */

import { startFailureIn } from '../../consul/log-causes.js';
import type { LogEntry } from '../../live/inspection.js';
import { isAboutList } from '../../live/problems.js';
import { fullDiskEffects } from '../../live/rules/disks.js';
import { FREE_DOCKER_SPACE } from '../../plan/checks/vitals.js';
import { isDiskFull, lacksInodes } from '../../probes/disk.js';
import { visibleIn } from '../../reading.js';
import { asAgent, keepCase, type Message, msg } from '../../text/index.js';
import { addressOf, parseEndpoint } from '../../values/index.js';
import type { Observation } from '../types.js';
import {
  type Agent,
  atAgent,
  type Case,
  type Cause,
  type CauseRule,
  isBlamed,
  isOnHost,
  observed,
  ofAgents,
  quoted,
  SLACK_MS,
  saw,
} from './case.js';

/** The lines with which Consul, its image's entrypoint, Docker and systemd give up. */
export const FATAL =
  /^==> (?!Starting|Found address|Consul agent|Log data|Joining|Newer|Caught|Gracefully|WARNING|Failed to check)|Error starting agent|startup error|^panic:|^fatal error:|^SIG(SEGV|BUS|ILL|FPE|ABRT|QUIT):|^flag provided but|^invalid value "|^(chown|su-exec|exec|docker):|Failed (at step|to locate executable)|Max retry attempts|Retry join failed/;
const NOT_EXECUTED = /Failed (at step EXEC|to locate executable)|exec format error/;
const STOPPED_ON_PURPOSE = /Caught(:| ) ?signal[:=] ?(terminated|interrupt)/;
/** An error lists its reasons on further lines. */
const MORE_LINES = 6;
/** An agent exits within this time of its error. */
const LAST_WORDS_MS = 20_000;

/** Returns the error with which an agent's last run ended, or with which it keeps failing. */
function fatalLines({ seen, runtime }: Agent): LogEntry[] {
  const log = visibleIn(seen.log) ?? [];
  const since =
    runtime?.state === 'stopped'
      ? Math.max((log.at(-1)?.at ?? 0) - LAST_WORDS_MS, (runtime.startedAt ?? 0) - SLACK_MS)
      : seen.log.at - 4 * LAST_WORDS_MS;
  const index = log.findLastIndex(({ at, text }) => at >= since && FATAL.test(text));
  const after = index < 0 ? [] : log.slice(index);
  if (after.some(({ text }) => text.includes('Consul agent running'))) return [];
  const end = after.findIndex(
    ({ text }, at) => at > 0 && /^(\[[A-Z]+\]|==>|goroutine|Usage:)|\.service\b/.test(text),
  );
  return after.slice(0, Math.min(end < 0 ? after.length : end, MORE_LINES));
}

const isFull = ({ data }: Agent): boolean | undefined =>
  data?.free === undefined ? undefined : isDiskFull(data);

/** Returns the advice for an agent that keeps running on a full disk. */
function whileFull({ runtime, isServer }: Agent): Message {
  const freeing = runtime?.container === undefined ? msg`Free up space.` : FREE_DOCKER_SPACE;
  return msg`${freeing} ${fullDiskEffects(isServer)}`;
}

function diskCause(c: Case, agent: Agent): Cause | undefined {
  const { node, data, runtime } = agent;
  const path = runtime?.dataDir ?? 'data_dir';
  const explains = (problem: Case['problems'][number]): boolean =>
    (problem.code === 'disk-filling' &&
      c.evidence.datacenters.some(({ planned }) =>
        planned?.some((one) => one.name === node && one.host === problem.host),
      )) ||
    ofAgents(c, [agent])(problem);
  if (data?.readOnly)
    return atAgent(c, agent, {
      code: 'disk-read-only',
      message: msg`${node} cannot store its data: ${path} is read-only`,
      evidence: [
        saw(agent, msg`even root cannot write to ${path}`),
        ...quoted(agent, /read-only file system/),
      ],
      explains,
    });
  if (!isFull(agent)) return undefined;
  return atAgent(c, agent, {
    code: 'disk-full',
    message: msg`${node} cannot store its data: the disk of ${path} is full`,
    evidence: [
      saw(
        agent,
        data?.freeInodes === 0
          ? msg`no inodes are free`
          : lacksInodes(data ?? {})
            ? msg`almost no inodes are free`
            : msg`${data?.free ?? 0} KiB are free`,
      ),
      ...quoted(agent, /no space left/),
    ],
    next: agent.responds ? whileFull(agent) : undefined,
    explains,
  });
}

/** Returns the failure that an agent's last words name, unless the state of its host shows that it has ended. */
function knownFailure(c: Case, agent: Agent, lines: readonly LogEntry[]): Cause | 'ended' | undefined {
  const { node, runtime, data } = agent;
  const words = lines.map(({ text }) => text).join('\n');
  const at = lines[0]?.at ?? 0;
  const allocated = /Bind for (\S+) failed: port is already allocated/.exec(words)?.[1];
  const failure = startFailureIn(
    allocated ? `listen tcp ${allocated}: bind: address already in use` : words,
    node,
  );
  if (failure === undefined) return undefined;
  const { kind, subject = '', message, hint } = failure;
  const port = Number(parseEndpoint(subject)?.port);
  const holder = agent.machine?.listeners.find((one) => one.port === port);
  const hasEnded = {
    'port-in-use': holder === undefined && runtime?.containerAddress === undefined,
    'bind-address': isOnHost(agent, addressOf(subject)) && runtime?.form !== 'container',
    'disk-full': isFull(agent) === false,
    'disk-read-only': data?.readOnly === false && runtime?.form === 'process',
  } as Partial<Record<typeof kind, boolean>>;
  if (runtime?.state === 'stopped' && hasEnded[kind]) return 'ended';
  const isEdited = runtime?.state === 'stopped' && (runtime.changedAt ?? 0) > at + SLACK_MS;
  const address = addressOf(subject);
  if (kind === 'bind-address' && runtime?.published !== undefined && isOnHost(agent, address))
    return atAgent(c, agent, {
      code: kind,
      message: msg`${node} cannot start: it binds its host’s address ${address}, but its container has a network of its own`,
      evidence: [observed(agent.host, at, words.replaceAll('\n', ' '))],
      next: msg`Recreate the container with -advertise ${address} in place of -bind, or with --net=host.`,
    });
  // An unknown key is reported below the name of its file.
  const target =
    kind === 'config-invalid' ? /(?:failed to parse|failed on) (\S+?)[:.] /.exec(words)?.[1] : subject;
  return atAgent(c, agent, {
    code: kind,
    message:
      kind === 'config-invalid' && target && !String(message.values).includes(target)
        ? msg`${message} (${target})`
        : message,
    ...(isEdited && { likely: true }),
    ...(target && kind !== 'offline-too-long' && { targets: [target] }),
    evidence: [
      observed(agent.host, at, words.replaceAll('\n', ' ')),
      ...(holder?.program ? [saw(agent, msg`${holder.program} listens on port ${port}`)] : []),
      ...(isEdited ? [saw(agent, msg`its configuration has changed since, and may be correct by now`)] : []),
    ],
    next: kind === 'config-invalid' || kind === 'bind-address' ? hint : undefined,
  });
}

function stateText({ runtime, node }: Agent): Message {
  const name = runtime?.unit ?? runtime?.container ?? node;
  if (runtime?.state === 'restarting') return msg`${name} keeps restarting`;
  if (runtime?.state === 'running') return msg`${name} runs, but its API does not respond`;
  return runtime?.exit === undefined
    ? msg`${name} is not running`
    : msg`${name} exited with code ${runtime.exit.code}`;
}

const stateSeen = (agent: Agent): Observation =>
  observed(agent.host, agent.runtime?.exit?.at ?? agent.seen.leader.at, stateText(agent));

function whyDown(c: Case, agent: Agent): Cause | undefined {
  const { node, runtime, responds } = agent;
  if (runtime === undefined || (runtime.state === 'running' && responds)) return undefined;
  if (runtime.state === 'paused')
    return atAgent(c, agent, {
      code: 'agent-paused',
      message: msg`${node} is paused`,
      evidence: [saw(agent, msg`its process is stopped or frozen`)],
    });
  const listed = c.problems.find((one) => one.node === node && isAboutList(one));
  if (listed !== undefined)
    return atAgent(c, agent, {
      code: 'work-unfinished',
      message: listed.message,
      evidence: [stateSeen(agent)],
      next: listed.hint,
    });
  const lines = fatalLines(agent);
  const known = knownFailure(c, agent, lines);
  if (typeof known === 'object') return known;
  const words = lines
    .slice(0, 1)
    .map(({ at }) => observed(agent.host, at, lines.map(({ text }) => text).join(' ')));
  const evidence = [stateSeen(agent), ...words];
  const text = lines[0]?.text ?? '';
  if (runtime.exit?.outOfMemory || /out of memory/.test(text))
    return atAgent(c, agent, {
      code: 'out-of-memory',
      message: msg`${node} ran out of memory, and was killed`,
      evidence,
    });
  if (lines.length > 0 && known === undefined) {
    // Errors before the agent has a logger are those of its configuration.
    const isOfConfig =
      (/^(==>|invalid value)/.test(text) && !/Error starting|Failed to (setup|start)/i.test(text)) ||
      /Scripts are disabled|Failed to (register|load) (service|check)/.test(text);
    return atAgent(c, agent, {
      code: isOfConfig ? 'config-invalid' : 'agent-crashed',
      message: msg`${node} cannot start: ${text.replace(/^==> |^\[ERROR\] \S+ /, '')}`,
      evidence,
      next: NOT_EXECUTED.test(text)
        ? msg`Check that the program exists at that path, is executable (chmod +x), and is built for this processor. Then start the agent.`
        : undefined,
    });
  }
  if (runtime.state === 'running') return undefined;
  const isKilled = runtime.exit?.code === 137;
  // systemd gives up after a few restarts.
  const kills = (visibleIn(agent.seen.log) ?? []).filter(
    ({ at, text }) => /status=9\/KILL/.test(text) && at > (runtime.startedAt ?? 0) - LAST_WORDS_MS,
  );
  if (runtime.state === 'restarting' || (isKilled && kills.length > 2))
    return atAgent(c, agent, {
      code: isKilled ? 'out-of-memory' : 'agent-crashed',
      message: isKilled
        ? msg`${node} is killed again and again, as for a lack of memory`
        : msg`${node} exits again and again`,
      ...(isKilled && { likely: true }),
      evidence: [
        ...evidence,
        ...(visibleIn(agent.seen.log) ?? []).slice(-2).map(({ at, text }) => observed(agent.host, at, text)),
      ],
    });
  const signal = visibleIn(agent.seen.log)?.findLast(
    (line) => STOPPED_ON_PURPOSE.test(line.text) && line.at >= (runtime.startedAt ?? 0),
  );
  return atAgent(c, agent, {
    code: 'agent-stopped',
    message: isKilled
      ? msg`${asAgent(node)} was killed, and is not running`
      : msg`${asAgent(node)} is stopped`,
    evidence: [...evidence, ...(signal ? [observed(agent.host, signal.at, signal.text)] : [])],
  });
}

/** An agent with `retry_join` reports its start as soon as it joins, so the rules on joining apply to it. */
function neverReady(c: Case, agent: Agent): Cause | undefined {
  const { node, runtime, settings } = agent;
  if (!runtime?.isAwaited || settings?.join.length !== 0 || (agent.responds && !agent.leader))
    return undefined;
  const line = visibleIn(agent.seen.log)?.findLast(({ text }) => text.includes('start operation timed out'));
  return atAgent(c, agent, {
    code: 'start-timeout',
    message: keepCase(
      msg`systemd stops ${asAgent(node)} after its start timeout: an agent that joins nobody never reports its start`,
    ),
    evidence: [
      saw(agent, msg`${runtime.unit ?? node} has Type=notify, and the agent has no retry_join`),
      ...(line ? [observed(agent.host, line.at, line.text)] : []),
    ],
  });
}

export const START_RULES: readonly CauseRule[] = [
  (c) =>
    c.agents.map(
      (agent) =>
        !isBlamed(c, agent.node) && (diskCause(c, agent) ?? neverReady(c, agent) ?? whyDown(c, agent)),
    ),
];
