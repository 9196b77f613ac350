/** Inspector fields for the settings that shared/topology/settings.ts declares. */

import { Autocomplete, TextInput } from '@mantine/core';
import { type Message, msg } from '../../../../shared/text/index.js';
import { defaultAt } from '../../../../shared/topology/defaults.js';
import { formatOf } from '../../../../shared/topology/format.js';
import { type DocumentPath, writtenAt } from '../../../../shared/topology/index.js';
import { effectText } from '../../../../shared/topology/setting-effects.js';
import { helpText } from '../../../../shared/topology/setting-kinds.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useDraft, write } from './edit.js';
import { asList, asText, listToLines } from './fields.js';
import {
  ChoiceField,
  LinesField,
  NumberField,
  PortsField,
  SwitchField,
  TextField,
  useWritten,
} from './inputs.js';
import styles from './inspector.module.css';
import { Field, type FieldProps } from './Panel.js';
import { SECTIONS, type SectionName, settingAt } from './settings.js';

export const yesOrNo = (value: boolean): Message => (value ? msg`Yes` : msg`No`);

/** Offers known values, and accepts any other. */
function SuggestingField({
  suggestions,
  ...field
}: FieldProps & { readonly suggestions: readonly string[] }) {
  const draft = useDraft(
    asText(useWritten(field.path)),
    (next) => write(field.path, next.trim() || undefined),
    (next) => next.trim(),
  );
  return (
    <Field {...field}>
      {(input) => <Autocomplete {...input} {...draft} data={suggestions} filter={({ options }) => options} />}
    </Field>
  );
}

/** Shows the limit that applies, so that an empty field always means that there is none. */
function LogLimitField({
  fallback,
  placeholder,
  ...field
}: FieldProps & { readonly fallback: unknown; readonly placeholder: string }) {
  const limit = useWritten(field.path) ?? fallback;
  const draft = useDraft(limit === false ? '' : asText(limit), (typed) => {
    const next = typed === '' ? false : typed;
    write(field.path, next === fallback ? undefined : next);
  });
  return (
    <Field {...field}>
      {(input) => (
        <TextInput
          {...input}
          {...draft}
          onChange={(event) => draft.onChange(event.currentTarget.value)}
          className={styles.mono}
          placeholder={placeholder}
          autoComplete="off"
        />
      )}
    </Field>
  );
}

interface SettingFieldProps {
  readonly path: DocumentPath;
  /** Sentences that follow the help. */
  readonly notes?: readonly string[];
}

/** Renders the field of a setting, or the fields of a group. Settings with their own component render nothing. */
export function SettingField({ path, notes = [] }: SettingFieldProps) {
  const say = useSay();
  const document = useDocument((state) => state.shown.value);
  const { field, settings = {}, required = false, default: declared } = settingAt(path) ?? {};
  if (field === undefined)
    return Object.keys(settings).map((key) => <SettingField key={key} path={[...path, key]} />);
  const written = writtenAt(document, path);
  if (written === undefined && field.visible?.(document) === false) return null;
  const fallback = defaultAt(document, path) ?? declared;
  const help = helpText(field.help, written ?? fallback, document);
  const sentences = [help, effectText(field.onChange)].flatMap((text) =>
    text === undefined ? [] : say(text),
  );
  const common = {
    path,
    label: field.label,
    term: field.term,
    help: sentences.length === 0 ? undefined : [...sentences, ...notes].join(' '),
  };
  const placeholder = say(field.placeholder ?? listToLines(asList([fallback].flat())));
  switch (field.control) {
    case 'switch':
      return (
        <SwitchField
          {...common}
          checked={(written ?? fallback) === true}
          onSwitch={(on) => write(path, on === fallback ? undefined : on)}
        />
      );
    case 'number':
      return (
        <NumberField
          {...common}
          min={fallback === undefined ? 0 : field.min}
          max={field.max}
          fallback={Number(fallback ?? 0)}
        />
      );
    case 'lines':
      return <LinesField {...common} fallback={asList(fallback)} placeholder={placeholder} />;
    case 'ports':
      return <PortsField {...common} placeholder={placeholder} />;
    case 'choice':
      return (
        <ChoiceField
          {...common}
          value={asText(written) || asText(fallback)}
          data={Object.entries(field.choices).map(([value, { label }]) => ({ value, label: say(label) }))}
          // Format 1 spells out its choices.
          onChoose={(value) => write(path, value === fallback && formatOf(document) === 2 ? undefined : value)}
        />
      );
    case 'yes-no':
      return (
        <ChoiceField
          {...common}
          value={asText(written) || 'unchanged'}
          data={[
            { value: 'unchanged', label: placeholder },
            ...[true, false].map((value) => ({ value: String(value), label: say(yesOrNo(value)) })),
          ]}
          onChoose={(value) => write(path, value === 'unchanged' ? undefined : value === 'true')}
        />
      );
    case 'text': {
      if (field.suggestions !== undefined)
        return <SuggestingField {...common} suggestions={field.suggestions} />;
      if (path[0] === 'logLimit')
        return <LogLimitField {...common} fallback={fallback} placeholder={placeholder} />;
      const commit = (text: string): void =>
        write(
          path,
          field.numeric && /^[1-9]\d*$/.test(text) ? Number(text) : text || (required ? '' : undefined),
        );
      return <TextField {...common} mono={field.mono ?? false} placeholder={placeholder} commit={commit} />;
    }
  }
}

/** Settings whose fields are placed by another component. */
const PLACED = ['longCertificates', 'certificateLifetime', 'logLimit', 'autopilot'];

/** Renders the declared fields of a section. */
export function SettingFields({ section }: { readonly section: SectionName }) {
  return SECTIONS[section]
    .filter((key) => !PLACED.includes(key))
    .map((key) => <SettingField key={key} path={[key]} />);
}
