import { isNode } from 'yaml';
import { msg } from '../../../../shared/text/index.js';
import type { DocumentPath, DraftCheck, DraftService } from '../../../../shared/topology/index.js';
import { readSource } from '../../../../shared/topology/source.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useUi } from '../../../stores/ui.js';
import { otherFindings } from './fields.js';
import styles from './inspector.module.css';

/** Returns the line on which the value at a path begins, 1-based. */
function lineOf(text: string, path: DocumentPath): number {
  const node = readSource(text).document?.getIn(path, true);
  return text.slice(0, isNode(node) ? (node.range?.[0] ?? 0) : 0).split('\n').length;
}

interface OtherKeysProps {
  readonly of: DraftService | DraftCheck;
  /** Keys that have a field. */
  readonly shown: readonly string[];
}

/** Lists the keys that the form preserves but has no field for, with their findings. */
export function OtherKeys({ of: { path, written }, shown }: OtherKeysProps) {
  const say = useSay();
  const findings = useDocument((state) => state.shown.findings);
  const keys = Object.keys(written).filter((key) => !shown.includes(key));
  if (keys.length === 0) return null;
  const about = otherFindings(
    findings,
    path,
    shown.map((key) => [...path, key]),
  ).filter((finding) => finding.path.length > path.length);
  const edit = (): void => useUi.getState().goToText(lineOf(useDocument.getState().text, path), 1);
  return (
    <div data-testid="other-keys">
      <p className={styles.note}>
        {say(msg`Also set: ${keys}.`)}{' '}
        <button type="button" className={styles.inlineLink} onClick={edit}>
          {say(msg`Edit in YAML`)}
        </button>
      </p>
      {about.map(({ path: at, code, severity, message }) => (
        <p key={`${at.join('.')} ${code}`} className={styles.otherFinding} data-severity={severity}>
          {at.slice(path.length).join('.')}: {say(message)}
        </p>
      ))}
    </div>
  );
}
