/** Fields for the registrar, which registers containers as services. */

import { REGISTRAR_IMAGE } from '../../../../shared/capabilities/registrar/desired/image.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import { defaultAt } from '../../../../shared/topology/defaults.js';
import { type DocumentValue, setField, writtenAt } from '../../../../shared/topology/index.js';
import type { RegisterContainers } from '../../../../shared/topology/register-containers.js';
import { secureOf } from '../../../../shared/topology/secure-parts.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { rename, write } from './edit.js';
import { LinesField, SwitchField, TextField, useWritten } from './inputs.js';

const KEY = 'registerContainers';

const isOn = (written: unknown): boolean => written !== undefined && written !== null && written !== false;

/** Returns the container registration summary for the collapsed section. */
export function registrationSummary(written: unknown): Message {
  if (!isOn(written)) return msg`Not registered`;
  return writtenAt(written, ['services']) === undefined ? msg`Registered by labels` : msg`Listed names only`;
}

/** Turns the registrar on or off, and limits the names that containers may claim. */
export function RegistrarFields() {
  const say = useSay();
  const written = useWritten([KEY]);
  const on = isOn(written);
  const document = useDocument((state) => state.shown.value);
  const { acl } = secureOf(document);
  // `true` is the form without options.
  const setOption = (option: keyof RegisterContainers, value: DocumentValue | undefined): void => {
    const others =
      typeof written === 'object' ? Object.keys(written ?? {}).filter((key) => key !== option) : [];
    rename([KEY, option], (text) =>
      others.length > 0
        ? setField(text, [KEY, option], value)
        : setField(text, [KEY], value === undefined ? true : { [option]: value }),
    );
  };
  const switchOf = (option: 'variables' | 'fastChecks' | 'checkOutput') => {
    const byDefault = defaultAt(document, [KEY, option]) ?? false;
    return {
      path: [KEY, option],
      checked: (writtenAt(written, [option]) ?? byDefault) === true,
      onSwitch: (next: boolean) => setOption(option, next === byDefault ? undefined : next),
    };
  };
  return (
    <>
      <SwitchField
        path={[KEY]}
        itself
        label={msg`Register containers as services`}
        help={msg`A registrar on each host registers containers that have a SERVICE_NAME label, even while Raftyard is closed. It mounts the Docker socket, which the plan asks you to confirm.`}
        checked={on}
        onSwitch={(next) => write([KEY], next ? true : undefined)}
      />
      {on && (
        <>
          <LinesField
            path={[KEY, 'services']}
            label={msg`Allowed service names`}
            help={
              acl
                ? msg`One per line. The registrar’s token can register only these.`
                : msg`One per line. The registrar refuses all others.`
            }
            placeholder={say(msg`Any name except consul`)}
            store={(names) => setOption('services', names)}
          />
          <SwitchField
            {...switchOf('variables')}
            label={msg`Also read environment variables`}
            help={msg`SERVICE_* variables count like labels, as with Registrator. A container that uses SERVICE_NAME for another purpose is then registered too.`}
          />
          <SwitchField
            {...switchOf('fastChecks')}
            label={msg`Detect hung containers sooner`}
            help={msg`HTTP and gRPC checks get an interval and a timeout of 5 seconds instead of 10, unless labels set them.`}
          />
          <SwitchField
            {...switchOf('checkOutput')}
            label={msg`Store the responses of HTTP checks`}
            help={msg`A container can then read the loopback services of its host, by redirecting its check to them.`}
          />
          <TextField
            path={[KEY, 'image']}
            label={msg`Node.js image for the registrar`}
            mono
            placeholder={REGISTRAR_IMAGE}
            commit={(next) => setOption('image', next === '' ? undefined : next)}
          />
        </>
      )}
    </>
  );
}
