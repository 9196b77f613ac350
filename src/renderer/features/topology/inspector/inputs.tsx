/** Input types of the inspector; each reads and writes the document at its path. */

import { NumberInput, Select, Switch, Textarea, TextInput } from '@mantine/core';
import { type CSSProperties, type ReactNode, useId } from 'react';
import { effectiveAt } from '../../../../shared/topology/defaults.js';
import { writtenAt } from '../../../../shared/topology/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { rename, useDraft, write } from './edit.js';
import { asList, asText, fieldKey, linesToList, linesToMeta, listToLines, metaToLines } from './fields.js';
import styles from './inspector.module.css';
import { Field, type FieldProps, Glossary, useNotes } from './Panel.js';
import { linesToPorts, portsToLines, withPortLines } from './private-ports.js';
import { useSetting } from './Section.js';
import { Inherited } from './shared-ssh.js';

/** Returns the value at a path in the last text that could be parsed. */
export function useWritten(path: FieldProps['path']): unknown {
  return useDocument((state) => writtenAt(state.shown.value, path));
}

interface TextFieldProps extends FieldProps {
  readonly mono?: boolean;
  /** The default that applies while nothing is written. */
  readonly placeholder?: string | undefined;
  /** Whether an empty field removes the entry from the document. */
  readonly optional?: boolean;
  readonly rightSection?: ReactNode;
  /** Replaces writing to the path itself. */
  readonly commit?: (value: string) => void;
  /** Returns what `commit` writes to the path, if that differs from the typed text. */
  readonly normalise?: (value: string) => string;
  /** Called when the field loses focus. */
  readonly onLeave?: () => void;
}

export function TextField(props: TextFieldProps) {
  const { mono, placeholder, optional, rightSection, commit, normalise, onLeave, ...field } = props;
  const value = asText(useWritten(field.path));
  const store = commit ?? ((next: string) => write(field.path, next === '' && optional ? undefined : next));
  const draft = useDraft(value, store, normalise);
  return (
    <Field {...field} {...(commit === undefined ? {} : { onDefault: () => commit('') })}>
      {(input) => (
        <TextInput
          {...input}
          {...draft}
          onBlur={() => {
            draft.onBlur();
            onLeave?.();
          }}
          onChange={(event) => draft.onChange(event.currentTarget.value)}
          className={mono ? styles.mono : undefined}
          placeholder={placeholder}
          rightSection={rightSection}
          autoComplete="off"
        />
      )}
    </Field>
  );
}

interface TextareaFieldProps extends FieldProps {
  readonly placeholder?: string;
  readonly onDefault?: () => void;
  readonly minRows: number;
  readonly maxRows: number;
  /** Current value as lines. */
  readonly value: string;
  /** Returns lines in the form that the document stores. */
  readonly normalise: (lines: string) => string;
  /** Called only if the value differs from the current one. */
  readonly commit: (lines: string) => void;
}

/** Returns the styles of a textarea that grows with its text. Mantine's `autosize` would lay out the page several times at each render. */
export function growing(minRows: number, maxRows: number): { readonly input: CSSProperties } {
  const height = (rows: number): string => `calc(${rows}lh + 2 * var(--input-padding-y) + 2px)`;
  return { input: { fieldSizing: 'content', minHeight: height(minRows), maxHeight: height(maxRows) } };
}

/** Renders a multi-line input for a value that is not plain text. */
function TextareaField(props: TextareaFieldProps) {
  const { placeholder, minRows, maxRows, value, normalise, commit, ...field } = props;
  const draft = useDraft(
    value,
    (lines) => {
      if (normalise(lines) !== value) commit(lines);
    },
    normalise,
  );
  return (
    <Field {...field}>
      {(input) => (
        <Textarea
          {...input}
          {...draft}
          onChange={(event) => draft.onChange(event.currentTarget.value)}
          className={styles.mono}
          placeholder={placeholder}
          styles={growing(minRows, maxRows)}
        />
      )}
    </Field>
  );
}

interface LinesFieldProps extends FieldProps {
  /** The list that applies while the document has none. */
  readonly fallback?: readonly string[];
  readonly placeholder?: string;
  /** Replaces writing to the path itself; undefined stands for an empty list. */
  readonly store?: (list: readonly string[] | undefined) => void;
}

/** Edits a list, one entry per line. */
export function LinesField({ store, fallback = [], ...field }: LinesFieldProps) {
  return (
    <TextareaField
      {...field}
      {...(store === undefined ? {} : { onDefault: () => store(undefined) })}
      minRows={2}
      maxRows={8}
      value={listToLines(asList(useWritten(field.path) ?? fallback))}
      normalise={(lines) => listToLines(linesToList(lines))}
      commit={(lines) => {
        const list = linesToList(lines);
        const value = listToLines(list) === listToLines(fallback) ? undefined : list;
        if (store === undefined) write(field.path, value);
        else store(value);
      }}
    />
  );
}

/** Edits the private ports, one entry per line. */
export function PortsField(field: FieldProps & { readonly placeholder: string }) {
  const ports = useDocument((state) => effectiveAt(state.shown.value, field.path));
  return (
    <TextareaField
      {...field}
      minRows={3}
      maxRows={8}
      value={portsToLines(ports)}
      normalise={(lines) => portsToLines(linesToPorts(lines))}
      commit={(lines) => rename(field.path, (text) => withPortLines(text, lines, field.path))}
    />
  );
}

/** Edits a string mapping as lines of `key=value`. */
export function MetaField(field: FieldProps) {
  return (
    <TextareaField
      {...field}
      minRows={1}
      maxRows={6}
      value={metaToLines(useWritten(field.path))}
      normalise={(lines) => metaToLines(linesToMeta(lines))}
      commit={(lines) => {
        const meta = linesToMeta(lines);
        write(field.path, Object.keys(meta).length === 0 ? undefined : meta);
      }}
    />
  );
}

interface NumberFieldProps extends FieldProps {
  readonly min: number;
  readonly max: number;
  readonly fallback: number;
}

/** Edits a whole number; the default and an empty field remove the entry. */
export function NumberField({ min, max, fallback, ...field }: NumberFieldProps) {
  const written = useWritten(field.path);
  const draft = useDraft(asText(written ?? fallback), (next) => {
    const number = Number(next);
    if (next === '') write(field.path, undefined);
    // A number out of range is written too, and reported as a finding.
    else if (Number.isSafeInteger(number)) write(field.path, number === fallback ? undefined : number);
  });
  return (
    <Field {...field}>
      {(props) => (
        <NumberInput
          {...props}
          value={draft.value}
          onChange={(next) => draft.onChange(String(next))}
          onFocus={draft.onFocus}
          onBlur={draft.onBlur}
          min={min}
          max={max}
          clampBehavior="none"
        />
      )}
    </Field>
  );
}

export interface Choice {
  readonly value: string;
  readonly label: string;
  readonly disabled?: boolean;
}

interface ChoiceFieldProps extends FieldProps {
  readonly value: string;
  readonly data: readonly Choice[];
  readonly onChoose: (value: string) => void;
}

/** Selects one of several values; its explanation is shown below. */
export function ChoiceField({ value, data, onChoose, ...field }: ChoiceFieldProps) {
  return (
    <Field {...field}>
      {(props) => (
        <Select
          {...props}
          // null, not an empty string: no option is selected.
          value={data.some((choice) => choice.value === value) ? value : null}
          placeholder={value}
          data={data}
          rightSectionWidth={22}
          onChange={(next) => next !== null && next !== value && onChoose(next)}
        />
      )}
    </Field>
  );
}

interface SwitchFieldProps extends FieldProps {
  readonly checked: boolean;
  readonly disabled?: boolean;
  /** Reason why the switch is disabled. */
  readonly hint?: string | undefined;
  readonly onSwitch: (checked: boolean) => void;
}

export function SwitchField({
  path,
  label,
  term,
  help,
  hint,
  problem,
  itself = false,
  checked,
  disabled,
  onSwitch,
}: SwitchFieldProps) {
  const say = useSay();
  const id = useId();
  const { description, error } = useNotes(path, { help, hint, problem, itself });
  return (
    <div className={styles.field} data-field={fieldKey(path)} {...useSetting(label, help, fieldKey(path))}>
      <div className={styles.switchRow}>
        <Switch
          id={id}
          label={say(label)}
          checked={checked}
          disabled={disabled === true}
          classNames={{ label: styles.switchLabel }}
          aria-describedby={`${id}-notes`}
          onChange={(event) => onSwitch(event.currentTarget.checked)}
        />
        {term !== undefined && <Glossary term={term} />}
        {path[2] === 'ssh' && <Inherited path={path} />}
      </div>
      <div id={`${id}-notes`}>
        {description !== null && <div className={styles.description}>{description}</div>}
        {error !== null && <div className={styles.error}>{error}</div>}
      </div>
    </div>
  );
}
