import { ActionIcon, Button, CloseButton } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { CircleAlert, CircleCheck, ClipboardCopy } from 'lucide-react';
import { useMemo } from 'react';
import type { KvValue } from '../../../shared/ipc/index.js';
import { lastPart, parentOf } from '../../../shared/live/key-paths.js';
import { FORMAT_NAMES, formatOf, valueProblem } from '../../../shared/operations/kv/formats.js';
import { indentedJson } from '../../../shared/operations/kv/json-text.js';
import { msg, plural } from '../../../shared/text/index.js';
import { copyText } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { dropDraft, keepDraft, useKeyDraft } from '../../stores/key-drafts.js';
import { ActionButton } from '../../ui/buttons.js';
import { Concealed } from './Concealed.js';
import styles from './kv.module.css';
import { shownName } from './kv-paths.js';
import { type KeyDialog, reviewOfDrafts } from './requests.js';
import { ValueEditor } from './ValueEditor.js';
import { decoded, encoded, encodingOf } from './value-text.js';

const CHECK_MS = 250;
/** Parsing longer YAML after every pause would hold up typing. */
const MAX_YAML = 64_000;

interface KeyViewProps {
  readonly datacenter: string;
  readonly name: string;
  /** null: the key does not exist; undefined: it has not been read. In both cases, it has a draft. */
  readonly value: KvValue | null | undefined;
  /** The line that a search found. */
  readonly line: number | null;
  open(dialog: KeyDialog): void;
  onClose(): void;
}

/** Shows a key in the editor. Typing makes a draft, which only its review writes. */
export default function KeyView({ datacenter, name: key, value, line, open, onClose }: KeyViewProps) {
  const say = useSay();
  const draft = useKeyDraft(datacenter, key);
  const base = draft === undefined ? (value ?? null) : draft.base;
  const before = base?.text ?? '';
  const readOnly = base !== null && (base.text === null || base.truncated);
  const text = draft?.text ?? base?.text ?? base?.base64 ?? '';
  const encoding = useMemo(() => encodingOf(before), [before]);
  const [checked] = useDebouncedValue(text, CHECK_MS);
  const { format, checks, problem, compact } = useMemo(() => {
    const format = readOnly ? 'text' : formatOf(key, checked, before);
    const checks = format !== 'text' && (format !== 'yaml' || checked.length <= MAX_YAML);
    const problem = checks ? valueProblem(format, checked) : null;
    return {
      format,
      checks,
      problem,
      compact: format === 'json' && problem === null && indentedJson(checked) !== checked,
    };
  }, [key, checked, before, readOnly]);
  const edit = (next: string): void => keepDraft({ datacenter, key, base, text: next });
  return (
    <section className={styles.key} aria-label={key}>
      <header>
        <div>
          <h2>
            <span className="muted">{shownName(parentOf(key))}</span>
            {shownName(lastPart(key))}
          </h2>
          <p className="muted">
            {base === null
              ? say(msg`New key`)
              : say(
                  plural(
                    base.bytes,
                    msg`1 byte · index ${base.modifyIndex} · flags ${base.flags}`,
                    msg`${base.bytes} bytes · index ${base.modifyIndex} · flags ${base.flags}`,
                  ),
                )}
            {encoding.crlf && ' · CRLF'}
            {encoding.bom && ' · BOM'}
            {base?.text === null && ` ${say(msg`· not text, shown in base64`)}`}
            {base?.truncated && ` ${say(msg`· truncated`)}`}
            {value?.session !== undefined && ` · ${say(msg`locked by session ${value.session}`)}`}
          </p>
        </div>
        <ActionIcon
          variant="default"
          size={26}
          aria-label={say(msg`Copy the value`)}
          title={say(msg`Copy the value`)}
          onClick={() => copyText(text, msg`Copied the value.`)}
        >
          <ClipboardCopy size={14} />
        </ActionIcon>
        <CloseButton aria-label={say(msg`Close the key`)} onClick={onClose} />
      </header>
      {value !== undefined && value?.base64 !== base?.base64 && value?.text !== text && (
        <p className={styles.caution} role="status">
          {say(
            value === null
              ? msg`This key was deleted after you began to edit it. Writing creates it again.`
              : msg`This key changed after you began to edit it. The review shows what you would overwrite.`,
          )}
        </p>
      )}
      <Concealed>
        <ValueEditor
          text={decoded(text, encoding)}
          version={base?.modifyIndex ?? 0}
          format={format}
          problem={problem}
          readOnly={readOnly}
          takesFocus={base === null}
          line={line}
          onChange={(next) => edit(encoded(next, encoding))}
        />
      </Concealed>
      <footer>
        {/* On the left, because notices appear on the right. */}
        {draft !== undefined && (
          <>
            <Button size="compact-sm" onClick={() => open(reviewOfDrafts([draft]))} data-testid="kv-review">
              {say(msg`Review change`)}
            </Button>
            <ActionButton
              label={msg`Discard`}
              size="compact-sm"
              mr={8}
              onClick={() => dropDraft(datacenter, key)}
            />
          </>
        )}
        <p className={styles.verdict} role="status" data-broken={problem !== null} data-testid="kv-format">
          {checks &&
            (problem === null ? (
              <CircleCheck size={14} aria-hidden />
            ) : (
              <CircleAlert size={14} aria-hidden />
            ))}
          {format === 'text'
            ? say(readOnly ? msg`This value cannot be edited here.` : msg`Plain text`)
            : problem === null
              ? say(checks ? msg`Valid ${FORMAT_NAMES[format]}` : msg`Long YAML is checked in the review.`)
              : say(msg`Not valid ${FORMAT_NAMES[format]}, line ${problem.line}: ${problem.reason}`)}
        </p>
        {compact && (
          <Button
            size="compact-sm"
            variant="subtle"
            disabled={checked !== text}
            onClick={() => edit(indentedJson(text))}
          >
            {say(msg`Indent`)}
          </Button>
        )}
      </footer>
    </section>
  );
}
