import { Autocomplete, Combobox } from '@mantine/core';
import { CircleCheck, Info, TriangleAlert } from 'lucide-react';
import { msg } from '../../../shared/text/index.js';
import { versionNamed } from '../../../shared/values/index.js';
import {
  isOutOfSupport,
  NEWEST_TESTED,
  offeredImages,
  versionAdvice,
} from '../../../shared/versions/index.js';
import { useSay } from '../../i18n/index.js';
import { imageOf } from './new-cluster.js';
import styles from './new-cluster.module.css';

interface VersionFieldProps {
  /** A version, or the reference of an image. */
  readonly value: string;
  onChange(value: string): void;
}

const VERSIONS = offeredImages().map(({ version }) => version);

/** Selects the Consul version of a new cluster. Renders two grid items: the field, and the advice on its version. */
export function VersionField({ value, onChange }: VersionFieldProps) {
  const say = useSay();
  const image = imageOf(value);
  const advice = image === undefined ? undefined : versionAdvice(versionNamed(image));
  const unsupported = image !== undefined && isOutOfSupport(versionNamed(image)) === true;
  const isUntestedDefault = advice?.recommended === true && !advice.tested;
  const text = isUntestedDefault
    ? msg`Only this version gets security fixes. It is untested with Raftyard.`
    : advice?.text;
  const Icon = unsupported ? TriangleAlert : advice?.tested === true ? CircleCheck : Info;
  return (
    <>
      <Autocomplete
        label={say(msg`Consul version or image`)}
        data={VERSIONS}
        filter={({ options }) => options}
        rightSection={<Combobox.Chevron />}
        rightSectionPointerEvents="none"
        maxDropdownHeight={320}
        renderOption={({ option }) => <Option version={option.value} />}
        value={value}
        onChange={onChange}
        onFocus={(event) => event.currentTarget.select()}
        error={image === undefined}
        aria-describedby="version-advice"
        data-testid="new-version"
      />
      <p
        id="version-advice"
        className={styles.advice}
        data-wrong={image === undefined}
        data-testid="version-advice"
      >
        <Icon size={14} aria-hidden />
        <span>
          {say(
            image === undefined
              ? msg`Enter a version such as ${NEWEST_TESTED}, or an image reference.`
              : (text ??
                  msg`The tag names no Consul version, so Raftyard may not have been run on this image.`),
          )}{' '}
          {advice?.tested === false && (
            <button type="button" onClick={() => onChange(NEWEST_TESTED)}>
              {say(msg`Use ${NEWEST_TESTED} (partly tested, no fixes)`)}
            </button>
          )}
        </span>
      </p>
    </>
  );
}

function Option({ version }: { readonly version: string }) {
  const say = useSay();
  const advice = versionAdvice(version);
  return (
    <span className={styles.version}>
      {version}
      {advice?.recommended === true && <strong>{say(msg`Default{#version}`)}</strong>}
      <span className="muted">
        {say(advice?.tested === true ? msg`release line tested` : msg`not tested`)}
      </span>
    </span>
  );
}
