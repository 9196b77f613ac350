/** Request handlers that read and change keys. The window confirms what was planned by its ID, and only while changes are allowed. */
import { randomUUID } from 'node:crypto';
import { RaftyardError } from '../../../../shared/errors.js';
import type { Request } from '../../../../shared/ipc/index.js';
import { CHANGES_PAGE } from '../../../../shared/ipc/kv.js';
import { type KeyChange, undoing } from '../../../../shared/live/index.js';
import { gapOf, visibleIn } from '../../../../shared/reading.js';
import { msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { Changes } from '../../../ipc/changes.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { SomeHandlers } from '../../../ipc/gateway.js';
import type { Tasks } from '../../../ipc/tasks.js';
import { writeFileAtomic } from '../../../store/atomic.js';
import { targetOf } from '../../../store/cluster-identities.js';
import { readTopologyFile } from '../../../store/topology-file.js';
import type { ClusterOperations } from '../../cluster.js';
import { placeOf } from '../../snapshot/ipc/index.js';
import { completeness, Keys } from '../changes.js';
import { fatesOf, type Relocation, relocationOf, reversed } from '../drafts.js';
import { exportedKeys, readTree } from '../export.js';
import { keyHistory } from '../history.js';
import type { KeySource } from '../operation.js';
import { planEdit, planOperation, planRest, type TitledPlan } from '../plan.js';
import { countKv, readKv, readKvRows, readKvValue } from '../read.js';
import { refuseRejected } from '../rejected-names.js';
import { reviewOf } from '../review.js';
import { searchKeys } from '../search.js';
import type { SourceAccess } from '../sources.js';
import { findUnfinished, forget, unfinished, unfinishedId } from '../unfinished.js';
import { writePlan } from '../write.js';

const MAX_EDITS = 100;
const MAX_PLANS = 4;
const MAX_MATCHES = 1000;

interface Planned {
  readonly id: string;
  readonly keys: Keys;
  /** See {@link targetOf}. */
  readonly target: string;
  readonly changes: readonly KeyChange[];
  /** ID of the edit that this undoes as a whole. */
  readonly reverts: string | undefined;
  readonly relocation: Relocation | undefined;
}

interface Edit extends Planned {
  readonly at: string;
  /** Number of `changes` that Consul has confirmed. */
  readonly confirmed: number;
  readonly finished: boolean;
  /** The keys to which this has moved unwritten edits. */
  readonly carried: Set<string>;
}

/** The latest comparison is kept, because it stays open behind the reviews of its parts. */
const isComparison = ({ plan: { operation } }: { readonly plan: TitledPlan }): boolean =>
  operation?.kind === 'sync' && operation.prune && operation.only === undefined;

/**
 * @param watched returns the document of the live view
 * @param compared receives the files of other clusters' documents, so that their secrets files are found
 */
export function keyHandlers(
  cluster: ClusterOperations,
  tasks: Tasks,
  watched: () => Topology,
  dialogs: Dialogs,
  compared: Set<string>,
) {
  const permission = new Changes(() => undefined);
  let allowedFor: string | undefined;
  let held: readonly (Planned & { readonly plan: TitledPlan })[] = [];
  /** Latest first. Never on disk: values may be secrets. */
  let edits: readonly Edit[] = [];
  const keysOf = (datacenter: string, signal?: AbortSignal): Keys =>
    new Keys(cluster, watched(), datacenter, signal);
  const editsOf = (datacenter: string) => {
    const current = targetOf(watched());
    return edits.filter(({ keys, target }) => target === current && keys.datacenter === datacenter);
  };
  const untilFor = (topology: Topology): number | null =>
    targetOf(topology) === allowedFor ? permission.until : null;
  const heldPlan = (id: string) => {
    const found = held.find((one) => one.id === id);
    if (found === undefined || found.target !== targetOf(found.keys.topology))
      throw new RaftyardError('plan-outdated', msg`this plan is no longer available`);
    return found;
  };
  const access: SourceAccess = {
    async open(document) {
      const topology = topologyOf(await readTopologyFile(document));
      compared.add(document);
      return { cluster, topology };
    },
    bucket() {
      throw new RaftyardError(
        'usage',
        msg`this operation reads from a bucket: resume it with raftyard kv resume`,
      );
    },
  };
  const planOf = async (keys: Keys, request: Request<'kv:plan'>['request']): Promise<TitledPlan | null> => {
    switch (request.kind) {
      case 'undo': {
        const edit = editsOf(keys.datacenter).find(({ id }) => id === request.edit);
        const changes = edit?.changes.filter(({ key }) => key === (request.key ?? key)) ?? [];
        return { ...(await keys.plan(undoing(changes))), title: msg`Undo an edit` };
      }
      case 'set':
        return await planEdit(
          keys,
          ...request.values.map(({ key, text, seen }) => ({
            key,
            seen,
            after: text === null ? null : { base64: Buffer.from(text).toString('base64') },
          })),
        );
      case 'import': {
        const file = await dialogs.openKeys();
        return file === null ? null : await planOperation(keys, { kind: 'import', file }, access);
      }
      case 'sync': {
        const given = request.source;
        const source: KeySource =
          given.kind === 'cluster'
            ? given
            : { kind: 'snapshot', place: await placeOf(keys.topology, given.name, given.file) };
        return await planOperation(keys, { ...request, source }, access);
      }
      case 'resume':
        return await planRest(keys, await findUnfinished(keys, request.operation), access);
      default:
        return await planOperation(keys, request, access);
    }
  };
  return {
    'kv:list': async ({ datacenter, prefix, through, search, limit }) => {
      const listing = await readKv(keysOf(datacenter), prefix, through, search);
      return { ...listing, keys: listing.keys.slice(0, limit) };
    },
    'kv:rows': ({ datacenter, keys, through }) => readKvRows(keysOf(datacenter), keys, through),
    'kv:counts': ({ datacenter, prefix, through }) => countKv(keysOf(datacenter), prefix, through),
    'kv:search': ({ task, datacenter, prefix, text }) =>
      tasks.run(task, (signal) => searchKeys(keysOf(datacenter, signal), prefix, text, MAX_MATCHES)),
    'kv:history': ({ task, datacenter, key }) => {
      const note = tasks.note(task);
      const onProgress = (done: number, total: number): void =>
        note({ title: msg`Reading snapshot ${done + 1} of ${total}…`, progress: done / total });
      return tasks.run(task, (signal) => keyHistory(keysOf(datacenter, signal), key, { onProgress }));
    },
    'kv:other-cluster': async ({ document: given }) => {
      const document = given ?? (await dialogs.openTopology());
      if (document === null) return null;
      const { topology } = await access.open(document);
      const datacenters = await cluster.open(topology, (other) => other.datacenters(), { unlock: false });
      return { document, name: topology.name, datacenters };
    },
    'kv:value': ({ datacenter, key, through }) => readKvValue(keysOf(datacenter), key, through),
    'kv:allow': ({ allow }) => {
      if (allow === true) {
        allowedFor = targetOf(watched());
        permission.allow();
      } else if (allow === false) permission.forbid();
      return untilFor(watched());
    },
    'kv:plan': ({ task = randomUUID(), datacenter, request }) =>
      tasks.run(task, async (signal) => {
        const keys = keysOf(datacenter, signal);
        const target = targetOf(keys.topology);
        const plan = await planOf(keys, request);
        if (plan === null) return null;
        if (!isComparison({ plan })) refuseRejected(plan);
        const { changes, ...review } = await reviewOf(plan);
        const id = randomUUID();
        const comparison = held.find(isComparison);
        const reverts = request.kind === 'undo' && request.key === undefined ? request.edit : undefined;
        const reverted = edits.find((one) => one.id === reverts);
        const relocation = reverted
          ? reversed(reverted.relocation, reverted.carried)
          : relocationOf(plan.operation);
        held = [{ id, keys, target, changes, plan, reverts, relocation }, ...held].filter(
          (one, at) => at < MAX_PLANS || one === comparison,
        );
        return {
          id,
          ...review,
          ...(plan.operation && { unfinishedId: unfinishedId(plan.operation) }),
          total: changes.length,
          changes: changes.slice(0, CHANGES_PAGE),
        };
      }),
    'kv:changes': ({ id, offset }) => heldPlan(id).changes.slice(offset, offset + CHANGES_PAGE),
    'kv:write': ({ id, task = randomUUID() }) =>
      tasks.run(task, async (signal) => {
        const {
          plan,
          keys: { topology, datacenter },
          target,
          changes: all,
          reverts,
          relocation,
        } = heldPlan(id);
        if (untilFor(topology) === null)
          throw new RaftyardError('usage', msg`keys are read-only: allow changes first`);
        const keys = new Keys(cluster, topology, datacenter, signal);
        const note = tasks.note(task);
        const changes: KeyChange[] = [];
        let confirmed = 0;
        try {
          await writePlan(cluster, {
            keys,
            plan,
            onBegin: () => {
              held = held.filter((one) => one.id !== id);
            },
            onWritten: (some, done) => {
              confirmed = done;
              changes.push(...some);
              note({
                title: plan.title,
                detail: msg`${done} of ${all.length} changes written`,
                progress: done / all.length,
              });
            },
          });
        } finally {
          if (changes.length > 0)
            edits = [
              {
                id,
                keys,
                target,
                changes,
                reverts: changes.length === all.length ? reverts : undefined,
                relocation,
                at: new Date().toISOString(),
                confirmed,
                finished: confirmed === all.length,
                carried: new Set<string>(),
              },
              ...edits,
            ].slice(0, MAX_EDITS);
        }
        return undefined;
      }),
    'kv:drafts': ({ id, drafts, written }) => {
      if (!written) return fatesOf(drafts, { ...heldPlan(id), finished: true });
      const edit = edits.find((one) => one.id === id && one.target === targetOf(watched()));
      if (edit === undefined) return [];
      const fates = fatesOf(drafts, { ...edit, changes: edit.changes.slice(0, edit.confirmed) });
      for (const one of fates) if (one.fate === 'moved') edit.carried.add(one.to);
      return fates;
    },
    'kv:unfinished': async ({ datacenter, discard }) => {
      const keys = keysOf(datacenter);
      if (discard !== undefined) await forget(keys, (await findUnfinished(keys, discard)).operation);
      return (await unfinished(keys)).map(({ id, at, title }) => ({ id, at, title }));
    },
    'kv:edits': ({ datacenter, key }) =>
      editsOf(datacenter).flatMap(({ id, at, changes, reverts }) => {
        const change = key === undefined ? undefined : changes.find((one) => one.key === key);
        if (key !== undefined && change === undefined) return [];
        return { id, at, key: changes[0]?.key ?? '', count: changes.length, reverts, change };
      }),
    'kv:sessions': async ({ datacenter, prefix }) => {
      const sessions = await keysOf(datacenter).sessions(prefix);
      return { sessions: visibleIn(sessions), ...completeness(gapOf(sessions)) };
    },
    'kv:export': async ({ datacenter, prefix }) => {
      const tree = await readTree(keysOf(datacenter), prefix);
      const state = completeness(gapOf(tree));
      // The format has no place for a warning, and the file should not replace a complete export.
      const path = await dialogs.saveAs(`${datacenter}-keys${state.complete ? '' : '-partial'}.json`, 'json');
      if (path === null) return null;
      await writeFileAtomic(path, exportedKeys(visibleIn(tree)), 0o600);
      return { path, ...state };
    },
  } satisfies SomeHandlers;
}
