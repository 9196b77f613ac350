import { Autocomplete } from '@mantine/core';
import { useState } from 'react';
import { imageFamily } from '../../../../shared/consul/index.js';
import { msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useDraft, write } from './edit.js';
import { asText } from './fields.js';
import {
  askRegistry,
  cancelRegistry,
  offersOf,
  releaseNotes,
  sourceKey,
  useRegistry,
  type Versions,
} from './image-offers.js';
import { useWritten } from './inputs.js';
import styles from './inspector.module.css';
import { Field } from './Panel.js';

const PATH = ['image'];
const MIRROR = ['pull', 'mirror'];
const USER = ['pull', 'user'];

/** Heading of the known images, shown below or instead of the registry's list. */
const HEADING = {
  none: msg`Known versions`,
  asking: msg`Known versions; querying the registry…`,
  failed: msg`Known versions; the registry returned no list`,
  listed: msg`Other images`,
};

const RELEASE_MARK_LABELS = {
  fault: msg`has a known issue`,
  ended: msg`no longer supported`,
  untried: msg`not tested with Raftyard`,
};

/** Renders an image in the list, with notes on its Consul release. */
function Offer({ image }: { readonly image: string }) {
  const say = useSay();
  const marks = releaseNotes(image, imageFamily(image).version);
  return (
    <span className={styles.offer}>
      <span className={styles.offered}>{image}</span>
      {marks.map(({ mark, reason }) => (
        <span key={`${mark}${reason}`} className={mark === 'untried' ? styles.offerNote : styles.mark}>
          {say(RELEASE_MARK_LABELS[mark])}
          {reason !== undefined && say(msg`: ${reason}`)}
        </span>
      ))}
    </span>
  );
}

const familyWithoutVersion = (dataDir: string) => ({
  hashicorp: msg`HashiCorp’s image; the tag does not contain the version. Data in ${dataDir}.`,
  progrium: msg`A progrium/consul image with an old Consul version. Data in ${dataDir}.`,
  plain: msg`Custom image: its entrypoint must be the consul binary. Data in ${dataDir}.`,
});

const imageFamilyLabels = (version: string, dataDir: string) => ({
  hashicorp: msg`HashiCorp’s image, Consul ${version}. Data in ${dataDir}.`,
  progrium: msg`The progrium/consul image from 2015, Consul ${version}: it does not report voters or round-trip times. Data in ${dataDir}.`,
  plain: msg`Custom image, Consul ${version}: its entrypoint must be the consul binary. Data in ${dataDir}.`,
});

const releaseLabels = (reason: string) => ({
  fault: msg`This version has a known issue: ${reason}.`,
  ended: msg`It is no longer supported and receives no fixes.`,
  untried: msg`Raftyard has not been tested with this version; support is based on its documentation only.`,
});

/** Edits the Docker image, with notes on its image family and Consul release. The registry is queried when the list opens. */
export function ImageField() {
  const say = useSay();
  const image = asText(useWritten(PATH));
  const place = sourceKey(image, asText(useWritten(MIRROR)), asText(useWritten(USER)));
  const versions = useRegistry(place);
  const [typing, setTyping] = useState(false);
  const draft = useDraft(image, (next) => write(PATH, next));
  const ask = (thorough: boolean): void => {
    const { model } = useDocument.getState();
    // The registry of an invalid document is unknown.
    if (model.topology !== undefined) void askRegistry(place, thorough);
  };
  const { family, version, dataDir } = imageFamily(image);
  const kind =
    version === undefined
      ? say(familyWithoutVersion(dataDir)[family])
      : say(imageFamilyLabels(version, dataDir)[family]);
  const notes = releaseNotes(image, version).map(({ mark, reason }) =>
    say(releaseLabels(reason === undefined ? '' : say(reason))[mark]),
  );
  const found = versions?.state === 'listed' ? versions : undefined;
  const { listed, known } = offersOf(image, found?.versions, typing ? draft.value : '');
  const groups = [
    {
      group:
        found?.host == null
          ? say(msg`Available at ${found?.registry ?? ''}`)
          : say(msg`Available at ${found.registry}, queried through ${found.host}`),
      items: [...listed],
    },
    {
      // The dropdown covers the line below the field, so its heading repeats the state.
      group: say(HEADING[versions?.state ?? 'none']),
      items: [...known],
    },
  ].filter(({ items }) => items.length > 0);
  return (
    <Field path={PATH} label={say(msg`Image`)} help={image === '' ? undefined : [kind, ...notes].join(' ')}>
      {(props) => (
        <>
          <Autocomplete
            {...props}
            {...draft}
            onChange={(next) => {
              setTyping(true);
              draft.onChange(next);
            }}
            onDropdownOpen={() => {
              setTyping(false);
              ask(false);
            }}
            data={groups}
            // No filtering: the options are alternatives to the current text and do not start with it.
            filter={({ options }) => options}
            renderOption={({ option: { value } }) => <Offer image={value} />}
            maxDropdownHeight={340}
            className={styles.mono}
            spellCheck={false}
          />
          <RegistryLine
            versions={versions}
            onThorough={() => ask(true)}
            onCancel={() => void cancelRegistry(place)}
          />
        </>
      )}
    </Field>
  );
}

/** Shows the state of the registry query, and why only known images are listed. */
function RegistryLine({
  versions,
  onThorough,
  onCancel,
}: {
  readonly versions: Versions | undefined;
  readonly onThorough: () => void;
  readonly onCancel: () => void;
}) {
  const say = useSay();
  if (versions?.state === 'asking')
    return (
      <div className={styles.description} role="status" data-testid="registry-line">
        <span>{say(msg`Querying the registry…`)}</span>
        <button type="button" className={styles.link} onClick={onCancel}>
          {say(msg`Cancel`)}
        </button>
      </div>
    );
  if (versions?.state !== 'failed') return null;
  const { code, message, hint, retryable } = versions.error;
  const again =
    code === 'secrets-needed'
      ? msg`Enter the password`
      : retryable
        ? msg`Retry, also through a host`
        : msg`Try again`;
  return (
    <div className={styles.description} role="status" data-testid="registry-line">
      <span>{say(msg`Showing Raftyard’s built-in list: ${message}.`)}</span>
      {hint !== undefined && <span>{say(hint)}</span>}
      <button type="button" className={styles.link} onClick={onThorough} data-testid="registry-again">
        {say(again)}
      </button>
    </div>
  );
}
