import { SegmentedControl } from '@mantine/core';
import {
  PRESETS,
  type Preset,
  type Snippet,
} from '../../../shared/capabilities/applications/desired/presets.js';
import { msg, type Text } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { CopyableCode } from '../../ui/Code.js';

/** Shows snippets, each with a button that copies it. */
export function Snippets({ snippets }: { readonly snippets: readonly Snippet[] }) {
  return snippets.map(({ title, text }) => (
    <CopyableCode key={title} title={title} text={text} testId="snippet" />
  ));
}

const PRESET_NAMES: Readonly<Record<Preset, Text>> = {
  spring: 'Spring Cloud',
  traefik: 'Traefik',
  prometheus: 'Prometheus',
  patroni: 'Patroni',
  vault: 'Vault',
  nomad: 'Nomad',
  generic: msg`Generic`,
};

interface PresetChoiceProps {
  readonly value: Preset;
  readonly size?: 'xs' | 'sm';
  onChoose(preset: Preset): void;
}

/** Selects the kind of an application. */
export function PresetChoice({ value, size = 'sm', onChoose }: PresetChoiceProps) {
  const say = useSay();
  return (
    <SegmentedControl
      size={size}
      aria-label={say(msg`Application type`)}
      value={value}
      onChange={(next) => onChoose(next as Preset)}
      data={PRESETS.map((preset) => ({ value: preset, label: say(PRESET_NAMES[preset]) }))}
    />
  );
}
