import { Button, Modal, SimpleGrid, Switch, TextInput } from '@mantine/core';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import {
  canBeSecure,
  fromTemplate,
  hostsOf,
  TEMPLATES,
  type TemplateName,
} from '../../../shared/topology/index.js';
import { isSshAddress } from '../../../shared/values/index.js';
import { firstWith } from '../../../shared/versions/index.js';
import { openText } from '../../commands/files.js';
import { useSay } from '../../i18n/index.js';
import { useUi } from '../../stores/ui.js';
import { TemplatePicture } from './TemplatePicture.js';
import { TEMPLATE_TEXTS } from './templates.js';
import styles from './welcome.module.css';

/** Creates a cluster from a template, a name and the host addresses known so far. */
export function TemplateDialog({ initial }: { readonly initial: TemplateName | undefined }) {
  const say = useSay();
  const closeDialog = useUi((state) => state.closeDialog);
  const [template, setTemplate] = useState<TemplateName>(initial ?? 'three');
  const [name, setName] = useState('');
  const [user, setUser] = useState('root');
  const [secure, setSecure] = useState(true);
  const [addresses, setAddresses] = useState<readonly string[]>([]);
  const count = hostsOf(template);
  const possible = canBeSecure(template);
  const wrong = (address: string): boolean => address.trim() !== '' && !isSshAddress(address.trim());
  const create = (): void => {
    closeDialog();
    openText(
      fromTemplate(template, {
        name: name.trim() || say(msg`my cluster`),
        addresses,
        user: user.trim(),
        secure,
      }),
    );
  };
  /** A pasted list fills this field and the following ones. */
  const setFrom = (index: number, value: string): void => {
    const parts = value.split(/[\s,;]+/).filter((part) => part !== '');
    const given = parts.length > 1 ? parts : [value];
    setAddresses(
      Array.from({ length: count }, (_, i) =>
        i >= index && i < index + given.length ? (given[i - index] ?? '') : (addresses[i] ?? ''),
      ),
    );
  };
  return (
    <Modal opened onClose={closeDialog} title={<strong>{say(msg`New cluster`)}</strong>} size="lg">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (!addresses.some(wrong)) create();
        }}
      >
        <div className={styles.choices} role="radiogroup" aria-label={say(msg`Template`)}>
          {TEMPLATES.map((choice) => (
            <label key={choice} className={styles.choice} data-checked={choice === template}>
              <input
                type="radio"
                name="template"
                className="visually-hidden"
                checked={choice === template}
                onChange={() => setTemplate(choice)}
              />
              <TemplatePicture template={choice} />
              <span>{say(TEMPLATE_TEXTS[choice].title)}</span>
            </label>
          ))}
        </div>
        <p className="muted">{say(TEMPLATE_TEXTS[template].text)}</p>
        <SimpleGrid cols={2} mt="md">
          <TextInput
            data-autofocus
            label={say(msg`Cluster name`)}
            placeholder={say(msg`my cluster`)}
            value={name}
            onChange={(event) => setName(event.currentTarget.value)}
          />
          <TextInput
            label={say(msg`SSH user`)}
            value={user}
            onChange={(event) => setUser(event.currentTarget.value)}
          />
        </SimpleGrid>
        <fieldset className={styles.addresses}>
          <legend>{say(msg`Host addresses`)}</legend>
          <SimpleGrid cols={3} spacing="xs">
            {Array.from({ length: count }, (_, i) => i).map((i) => {
              const value = addresses[i] ?? '';
              return (
                <TextInput
                  key={i}
                  aria-label={say(msg`Address of host ${i + 1}`)}
                  placeholder={`docker${String(i + 1).padStart(2, '0')}`}
                  classNames={{ input: 'mono' }}
                  value={value}
                  error={wrong(value) ? say(msg`Invalid address`) : undefined}
                  onChange={(event) => setFrom(i, event.currentTarget.value)}
                  onPaste={(event) => {
                    const pasted = event.clipboardData.getData('text');
                    if (!/[\s,;]/.test(pasted.trim())) return;
                    event.preventDefault();
                    setFrom(i, pasted);
                  }}
                />
              );
            })}
          </SimpleGrid>
          <p className="muted">{say(msg`You can enter these later. Paste a list to fill all fields.`)}</p>
        </fieldset>
        <Switch
          mt="md"
          label={say(msg`Secure`)}
          description={say(
            possible
              ? secure
                ? msg`Traffic is encrypted, servers prove their identity, and every request needs a token. Keys are created on this computer and kept in your keyring or vault. Requires Consul ${firstWith('feature', 'secure.acl')}.`
                : msg`No encryption or access control. You can enable security later, while the cluster is running.`
              : msg`Not available in the classic style: there is no encryption or access control.`,
          )}
          disabled={!possible}
          checked={possible && secure}
          onChange={(event) => setSecure(event.currentTarget.checked)}
          data-testid="template-secure"
        />
        <div className="dialog-buttons">
          <Button variant="default" onClick={closeDialog}>
            {say(msg`Cancel`)}
          </Button>
          <Button type="submit" data-testid="create">
            {say(msg`Create`)}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
