/** Verifies that a new agent has the settings and checks of the old one, except for what the plan announced. */
import { z } from 'zod';
import { RELOADABLE } from '../../../shared/desired/agent-config/settings.js';
import { RaftyardError } from '../../../shared/errors.js';
import { subjectsOf } from '../../../shared/plan/adoption/losses.js';
import { quote } from '../../../shared/shell/quote.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { show } from '../../../shared/topology/text.js';
import { attempt } from '../../consul/reading.js';
import { agentOf, retryUntilReady } from '../apply/context.js';
import { type EffectiveSettings, effectiveSettings, isHarmless, shownValue } from './effective-settings.js';
import { type Handover, progressOf } from './handover.js';
import { runOn } from './host-record.js';
import { setsField } from './setting-fields.js';

const SECURITY = /ACL|TLS|Verify|Encrypt/;
const MAX_NAMED = 10;

/** Returns the differences that are neither announced nor harmless. */
export function unannounced(
  before: EffectiveSettings,
  after: EffectiveSettings,
  announced: readonly string[],
): Message[] {
  const [unread, reloaded] = [announced.includes('files:unread'), announced.includes('files:changed')];
  const keys = [...subjectsOf(announced, 'setting'), ...(reloaded ? RELOADABLE.keys() : [])];
  const isAnnounced = (field: string): boolean =>
    (unread && !SECURITY.test(field)) || keys.some((key) => setsField(key, field));
  return Object.keys({ ...before, ...after }).flatMap((subject) => {
    const isAgent = subject === 'agent';
    if (!isAgent && (reloaded || announced.includes(subject))) return [];
    const [old, next, name] = [before[subject], after[subject], show(subject.replace(':', ' '))];
    if (old === undefined) return [msg`${name} was added`];
    if (next === undefined) return [msg`${name} was removed`];
    return Object.keys({ ...old, ...next })
      .filter(
        (field) => old[field] !== next[field] && !isHarmless(field, old) && !(isAgent && isAnnounced(field)),
      )
      .map((field) => {
        const change = `${show(field)} ${shownValue(old[field])} → ${shownValue(next[field])}`;
        return isAgent ? msg`${change}` : msg`${name}: ${change}`;
      });
  });
}

const SAVE = `cd -- "$home"
printf '%s\\n' "$settings" >settings.new
sync settings.new 2>/dev/null || sync
mv settings.new settings.json`;

const saved = z.record(z.string(), z.record(z.string(), z.string())).refine((all) => 'agent' in all);

/** Keeps the old agent's settings on the host until they are compared, because the run may be interrupted. */
async function save(handover: Handover, settings: EffectiveSettings | undefined): Promise<void> {
  const text = settings === undefined ? '' : JSON.stringify(settings);
  await runOn(handover, `settings=${quote(text)}\n${SAVE}`, [], msg`cannot record the adoption`);
}

async function load(handover: Handover): Promise<EffectiveSettings | undefined> {
  const failure = msg`cannot read the recorded settings of the old agent`;
  const text = await runOn(
    handover,
    'cd -- "$home"; [ ! -e settings.json ] || cat settings.json',
    [],
    failure,
  );
  try {
    return text === '' ? undefined : saved.parse(JSON.parse(text));
  } catch (cause) {
    throw new RaftyardError('io', failure, { host: handover.connection.host.name, cause });
  }
}

/** Stops if a check that is to be lost has begun to fail: without it, its instance would count as healthy. */
async function refuseFailing(
  { context, node, connection }: Handover,
  announced: readonly string[],
): Promise<void> {
  const expected = subjectsOf(announced, 'passing');
  if (expected.length === 0) return;
  const failing = (await agentOf(context).agentChecks()).flatMap(({ check, status }) =>
    status !== 'passing' && expected.includes(check) ? show(check) : [],
  );
  if (failing.length > 0)
    throw new RaftyardError(
      'conflict',
      msg`${node} was not adopted: checks that it would lose have begun to fail, so DNS could return unhealthy instances: ${failing}`,
      { host: connection.host.name, hint: msg`Repair the service, or adopt again and accept that.` },
    );
}

/**
 * Call before the old agent stops, and also when a handover is continued.
 * @returns the comparison, to call once the new agent is healthy
 * @throws RaftyardError conflict, and errors of reading the agent; so does the comparison
 */
export async function recordSettings(handover: Handover): Promise<() => Promise<void>> {
  const { context, record, connection, node } = handover;
  const { announced } = record.agent;
  const read = async (): Promise<EffectiveSettings> => {
    let settings: EffectiveSettings = {};
    await retryUntilReady(context, async () => {
      settings = effectiveSettings(await agentOf(context).debugConfig());
    });
    return settings;
  };
  const { stage } = await progressOf(handover);
  const oldRuns =
    stage === undefined ||
    (stage === 'original' && (await attempt(agentOf(context).leader())).state === 'complete');
  if (oldRuns && announced !== undefined) {
    await save(handover, await read());
    await refuseFailing(handover, announced);
  }
  return async () => {
    const before = announced && (await load(handover));
    // An earlier release began this handover, or it follows an unfinished return.
    if (announced === undefined || before === undefined) {
      const message = msg`the settings were not compared, because those of the old agent were not recorded`;
      context.apply.applications?.unverified.push({ node, id: 'agent', message });
      return;
    }
    const changes = unannounced(before, await read(), announced);
    if (changes.length === 0) return await save(handover, undefined);
    const text = msg`the new agent differs from the old one in ways that the plan did not name: ${changes.slice(0, MAX_NAMED)}`;
    throw new RaftyardError(
      'conflict',
      changes.length > MAX_NAMED ? msg`${text} (and ${changes.length - MAX_NAMED} more)` : text,
      { host: connection.host.name },
    );
  };
}
