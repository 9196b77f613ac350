/** Diagnoses that the window has been shown. It refers to findings by ID, and never sends evidence or an operation. */
import { randomUUID } from 'node:crypto';
import { repairOf } from '../../../../shared/doctor/repairs/index.js';
import type { DoctorResult } from '../../../../shared/doctor/result.js';
import { RaftyardError } from '../../../../shared/errors.js';
import type { DiagnosisView, FindingRef } from '../../../../shared/ipc/doctor.js';
import { msg } from '../../../../shared/text/index.js';
import { defined } from '../../../../shared/values/defined.js';
import type { RepairRequest } from '../../../operations/doctor-fix/index.js';
import type { DoctorTarget, Examination } from '../examine.js';

interface Held {
  readonly target: DoctorTarget;
  readonly examination: Examination;
  readonly result: DoctorResult;
}

/** The window shows one, and may wait for the plan of another. */
const HELD = 4;

const outdated = (): RaftyardError =>
  new RaftyardError('usage', msg`this diagnosis is no longer available`, { hint: msg`Diagnose again.` });

export class HeldDiagnoses {
  readonly #held = new Map<string, Held>();

  /** Keeps a diagnosis, and returns what the window shows of it. */
  add(held: Held): DiagnosisView {
    const id = randomUUID();
    this.#held.set(id, held);
    for (const old of [...this.#held.keys()].slice(0, -HELD)) this.#held.delete(old);
    const { result, examination } = held;
    const findings = result.findings.map((finding) => ({
      ...finding,
      ...defined({ repair: repairOf(finding, examination.evidence) }),
    }));
    return { ...result, id, findings };
  }

  /** @throws RaftyardError usage */
  get(id: string): Held {
    const held = this.#held.get(id);
    if (held === undefined) throw outdated();
    return held;
  }

  /** @throws RaftyardError usage */
  request({ id, index }: FindingRef): RepairRequest {
    const { target, examination, result } = this.get(id);
    const finding = result.findings[index];
    if (finding === undefined) throw outdated();
    return { target, examination, finding };
  }
}
