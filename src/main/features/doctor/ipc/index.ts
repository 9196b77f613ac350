/** Request handlers for the checks of this computer, and for the diagnosis and repair of a cluster. */

import { evaluate } from '../../../../shared/doctor/index.js';
import { reportText } from '../../../../shared/doctor/report.js';
import { RaftyardError } from '../../../../shared/errors.js';
import { type EnteredTarget, needsPermission, type RepairView } from '../../../../shared/ipc/doctor.js';
import { hostsIn, msg, namesOr } from '../../../../shared/text/index.js';
import { topologyOf } from '../../../engine/state/topology-of.js';
import { Changes } from '../../../ipc/changes.js';
import type { Dialogs } from '../../../ipc/dialogs.js';
import { hostsOf, promptsFor } from '../../../ipc/entered.js';
import type { Outbox, SomeHandlers } from '../../../ipc/gateway.js';
import type { Questions } from '../../../ipc/questions.js';
import type { Tasks } from '../../../ipc/tasks.js';
import type { ClusterOperations } from '../../../operations/cluster.js';
import {
  prepareRepair,
  type Repaired,
  runRepair,
  verifyRepair,
} from '../../../operations/doctor-fix/index.js';
import { writeFileAtomic } from '../../../store/atomic.js';
import { cannotWrite } from '../../../store/file-error.js';
import { fileName } from '../../export/ipc/index.js';
import { diagnoseCluster } from '../diagnose.js';
import type { DoctorTarget } from '../examine.js';
import { checkComputer } from '../operations.js';
import { HeldDiagnoses } from './held.js';

/** Limits a diagnosis that the user cannot cancel. */
const UNATTENDED_MS = 45_000;
/** The period of the dialog's time line. */
const LAST_DAY = { sinceMs: 86_400_000, asked: true };
const VERIFYING = { title: msg`Diagnosing again, for up to a minute…` };

const documentOf = (text: string) => ({ kind: 'document', topology: topologyOf(text) }) as const;

export function doctorHandlers(
  cluster: ClusterOperations,
  tasks: Tasks,
  questions: Questions,
  dialogs: Dialogs,
  outbox: Outbox,
) {
  const held = new HeldDiagnoses();
  const permission = new Changes(() => outbox.send('doctor:forbidden', undefined));
  let allowedFor: DoctorTarget | undefined;
  const enteredOf = (entered: EnteredTarget): DoctorTarget =>
    entered.kind === 'hosts'
      ? { kind: 'hosts', hosts: hostsOf(entered) }
      : { kind: 'address', connection: entered.connection, prompts: promptsFor(entered, questions).prompts };
  const viewOf = (target: DoctorTarget, { diagnosis, examination, ...outcome }: Repaired): RepairView => ({
    ...outcome,
    diagnosis: held.add({ target, examination, result: diagnosis }),
  });
  return {
    'doctor:check': ({ task }) => tasks.run(task, (signal) => checkComputer({ env: process.env, signal })),
    'doctor:diagnose': ({ task, target: given }) =>
      tasks.run(task, async (signal) => {
        const target = given.kind === 'document' ? documentOf(given.text) : enteredOf(given);
        const note = tasks.note(task);
        const { result, ...examination } = await diagnoseCluster(cluster, target, {
          signal,
          history: LAST_DAY,
          onProgress: (names, total) =>
            note(
              names.length === 0
                ? { title: msg`Diagnosing…` }
                : {
                    title: msg`Waiting for ${namesOr(names, hostsIn(names.length))}…`,
                    ...(names.length < total && { progress: 1 - names.length / total }),
                  },
            ),
        });
        signal.throwIfAborted();
        return held.add({ target, examination, result });
      }),
    'doctor:faults': async ({ text }) => {
      const signal = AbortSignal.timeout(UNATTENDED_MS);
      const { result } = await diagnoseCluster(cluster, documentOf(text), { signal });
      return result.findings.filter(({ severity }) => severity === 'fault');
    },
    'doctor:evaluate': ({ id, text }) => {
      const { target, examination } = held.get(id);
      if (target.kind !== 'document') throw new RaftyardError('usage', msg`only a document can mute risks`);
      const { mute = [] } = topologyOf(text);
      return held.add({
        target: { ...target, topology: { ...target.topology, mute } },
        examination,
        result: evaluate(examination.evidence, mute),
      });
    },
    'doctor:save-report': async ({ id }) => {
      const { target, examination, result } = held.get(id);
      const text = reportText(examination.evidence, target.kind === 'document' ? target.topology.mute : []);
      const path = await dialogs.saveAs(`${fileName(result.cluster)}-report.json`, 'json');
      if (path === null) return null;
      await writeFileAtomic(path, text, 0o600).catch(cannotWrite(path));
      return { path };
    },
    'doctor:allow': ({ id, allow }) => {
      if (allow) {
        allowedFor = held.get(id).target;
        permission.allow();
      } else permission.forbid();
      return permission.until;
    },
    'doctor:repair': ({ task, finding, gone }) =>
      tasks.run(task, async (signal) => {
        const prepared = prepareRepair({ ...held.request(finding), gone });
        const { target, repair } = prepared;
        if (needsPermission(repair.operation) && (permission.until === null || allowedFor !== target))
          throw new RaftyardError('usage', msg`this repair changes the cluster: allow changes first`);
        const onVerify = () => tasks.note(task)(VERIFYING);
        return viewOf(target, await runRepair(cluster, prepared, { signal, onVerify }));
      }),
    'doctor:verify': ({ task, finding }) =>
      tasks.run(task, async (signal) => {
        const request = held.request(finding);
        tasks.note(task)(VERIFYING);
        return viewOf(request.target, await verifyRepair(cluster, request, signal));
      }),
  } satisfies SomeHandlers;
}
