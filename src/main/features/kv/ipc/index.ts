/** Request handlers that read and change keys. The window confirms what was planned by its ID, and only while changes are allowed. */
import { randomUUID } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { RaftyardError } from '../../../../shared/errors.js';
import type { Request } from '../../../../shared/ipc/index.js';
import { type KeyChange, undoing } from '../../../../shared/live/index.js';
import { msg, nameList } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { ClusterOperations, UseCaseContext } from '../../../cluster/index.js';
import { Changes } from '../../../ipc/changes.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import type { Outbox, SomeHandlers } from '../../../ipc/gateway.js';
import { writeFileAtomic } from '../../../store/atomic.js';
import { fileError } from '../../../store/file-error.js';
import { Keys } from '../changes.js';
import { readKv, readKvValue } from '../read.js';

const MAX_EDITS = 100;
const MAX_BYTES = 32 * 1024 * 1024;

interface Planned {
  readonly id: string;
  readonly keys: Keys;
  readonly changes: readonly KeyChange[];
}

async function readExport(path: string): Promise<Uint8Array> {
  const failed = (error: unknown): never => {
    throw fileError(msg`cannot read ${path}`, error);
  };
  if ((await stat(path).catch(failed)).size > MAX_BYTES)
    throw new RaftyardError('usage', msg`${path} is larger than 32 MiB: use consul kv import`);
  return await readFile(path).catch(failed);
}

/** @param watched returns the document of the live view */
export function keyHandlers(
  cluster: ClusterOperations,
  watched: () => Topology,
  dialogs: Dialogs,
  outbox: Outbox,
) {
  const permission = new Changes(() => outbox.send('kv:forbidden', undefined));
  let allowedFor: string | undefined;
  let held: Planned | undefined;
  /** Latest first. Never on disk: values may be secrets. */
  let edits: readonly (Planned & { readonly at: string })[] = [];
  const keysOf = (datacenter: string): Keys => new Keys(cluster, watched(), datacenter);
  const editsOf = (datacenter: string) =>
    edits.filter(({ keys }) => keys.topology.id === watched().id && keys.datacenter === datacenter);
  const untilFor = ({ id }: Topology): number | null => (id === allowedFor ? permission.until : null);
  const plan = async (
    keys: Keys,
    request: Request<'kv:plan'>['request'],
  ): Promise<readonly KeyChange[] | null> => {
    if (request.kind === 'undo')
      return await keys.plan(
        undoing(editsOf(keys.datacenter).find(({ id }) => id === request.edit)?.changes ?? []),
      );
    if (request.kind === 'set')
      return await keys.plan([
        {
          ...request,
          after: request.text === null ? null : { base64: Buffer.from(request.text).toString('base64') },
        },
      ]);
    const path = await dialogs.openKeys();
    return path === null ? null : await keys.planImport(await readExport(path));
  };
  return {
    'kv:list': ({ datacenter, prefix, through, search }) => {
      const topology = watched();
      const list = (context: UseCaseContext) =>
        readKv(topology, datacenter, prefix, context, through, search);
      return cluster.ask(topology, list, { unlock: false });
    },
    'kv:value': ({ datacenter, key, through }) => {
      const topology = watched();
      const read = (context: UseCaseContext) => readKvValue(topology, datacenter, key, context, through);
      return cluster.ask(topology, read, { unlock: false });
    },
    'kv:allow': ({ allow }) => {
      if (allow === true) {
        allowedFor = watched().id;
        permission.allow();
      } else if (allow === false) permission.forbid();
      return untilFor(watched());
    },
    'kv:plan': async ({ datacenter, request }) => {
      const keys = keysOf(datacenter);
      const changes = await plan(keys, request);
      if (changes === null) return null;
      held = { id: randomUUID(), keys, changes };
      return { id: held.id, changes };
    },
    'kv:write': async ({ id }) => {
      const planned = held;
      if (planned?.id !== id) throw new RaftyardError('plan-outdated', msg`this plan is no longer available`);
      if (untilFor(planned.keys.topology) === null)
        throw new RaftyardError('usage', msg`keys are read-only: allow changes first`);
      const deleted = planned.changes.filter(({ after }) => after === null).map(({ key }) => key);
      if (deleted.length > 0)
        await cluster.confirmProduction(planned.keys.topology, [
          msg`This deletes from the KV store: ${nameList(deleted)}`,
        ]);
      held = undefined;
      const changes: KeyChange[] = [];
      try {
        await planned.keys.write(planned.changes, (some) => changes.push(...some));
      } finally {
        if (changes.length > 0)
          edits = [{ ...planned, changes, at: new Date().toISOString() }, ...edits].slice(0, MAX_EDITS);
      }
      return undefined;
    },
    'kv:edits': ({ datacenter }) =>
      editsOf(datacenter).map(({ id, at, changes }) => ({
        id,
        at,
        key: changes[0]?.key ?? '',
        count: changes.length,
      })),
    'kv:sessions': ({ datacenter, prefix }) => keysOf(datacenter).sessions(prefix),
    'kv:export': async ({ datacenter, prefix }) => {
      const keys = keysOf(datacenter);
      const path = await dialogs.saveAs(`${datacenter}-keys.json`, 'json');
      if (path !== null) await writeFileAtomic(path, await keys.export(prefix), 0o600);
      return path;
    },
  } satisfies SomeHandlers;
}
