import { ChevronRight, TriangleAlert } from 'lucide-react';
import { useState } from 'react';
import type { Finding } from '../../../shared/doctor/types.js';
import type { ShownFinding } from '../../../shared/ipc/doctor.js';
import { msg, plural } from '../../../shared/text/index.js';
import type { Mute } from '../../../shared/values/mutes.js';
import { addMutes } from '../../commands/mute.js';
import { attempt } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { ActionButton } from '../../ui/buttons.js';
import { Paged } from '../../ui/Paged.js';
import styles from './doctor.module.css';
import { Facts, type FindingProps, RepairButton } from './Fault.js';
import { Sentence } from './Sentences.js';

const RISKS_PER_PAGE = 8;

/** Returns the mutes of a risk: the state of its name, which holds in every command, or else its code at its place. */
function mutesOf({ mutes, code, datacenter, node, host, service }: Finding): readonly Mute[] {
  const given = Object.entries({ code, datacenter, node, host, service }).filter(([, value]) => value);
  return mutes ?? [Object.fromEntries(given)];
}

interface RisksProps extends Omit<FindingProps, 'finding'> {
  readonly risks: readonly ShownFinding[];
  /** The number of those that the document mutes. */
  readonly muted: number;
}

/** Lists the risks, a line each. */
export function Risks({ risks, muted, ...shared }: RisksProps) {
  const say = useSay();
  const text = useDocument((state) => state.text);
  const editable = useDocument(({ model }) => model.topology !== undefined);
  /** The document's text after the last mute, which is then the last step of the undo history. */
  const [edited, setEdited] = useState<string | null>(null);
  const mute = (risk: Finding): void =>
    attempt(() => {
      addMutes(mutesOf(risk));
      setEdited(useDocument.getState().text);
    });
  if (risks.length + muted === 0) return null;
  return (
    <section className={styles.section}>
      <h3>{say(msg`Risks`)}</h3>
      <ul>
        <Paged items={risks} step={RISKS_PER_PAGE} as="li">
          {(risk) => (
            <li
              key={`${risk.code}/${risk.datacenter}/${say(risk.message)}`}
              className={styles.risk}
              data-testid={`risk-${risk.code}`}
            >
              <TriangleAlert size={15} className="warn" aria-hidden />
              <details className={styles.folded}>
                <summary>
                  <span>
                    <Sentence text={risk.likely ? msg`Likely: ${risk.message}` : risk.message} />
                  </span>
                  <ChevronRight size={14} aria-hidden />
                </summary>
                <Facts finding={risk} {...shared} />
              </details>
              <RepairButton finding={risk} {...shared} />
              {shared.hasDocument && (
                <ActionButton
                  label={msg`Mute`}
                  size="compact-sm"
                  title={say(
                    editable ? msg`Add it to the muted risks of the document` : msg`The document has errors`,
                  )}
                  disabled={!editable}
                  onClick={() => mute(risk)}
                  data-testid="doctor-mute"
                />
              )}
            </li>
          )}
        </Paged>
      </ul>
      {muted > 0 && (
        <p className={styles.muted} data-testid="doctor-muted">
          {say(plural(muted, msg`The document mutes 1 finding.`, msg`The document mutes ${muted} findings.`))}
          {edited === text && (
            <ActionButton label={msg`Undo`} size="compact-xs" onClick={() => useDocument.getState().undo()} />
          )}
        </p>
      )}
    </section>
  );
}
