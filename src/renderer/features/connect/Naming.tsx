/** The name and label of a cluster: their fields, and the dialog that changes them. */
import { Autocomplete, Button, TextInput } from '@mantine/core';
import { useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import * as rule from '../../../shared/topology/fields.js';
import { setField } from '../../../shared/topology/index.js';
import { LABELS } from '../../../shared/values/index.js';
import { attempt } from '../../commands/notify.js';
import { useSay } from '../../i18n/index.js';
import { documentLabel, documentName, useDocument } from '../../stores/document.js';
import { closeDialog } from '../../stores/ui.js';
import { DialogButtons, Form, FormDialog } from '../../ui/dialogs.js';
import styles from './connect.module.css';

/** Returns the fields for the name and label, and a function that writes them into a document. An empty name keeps the document's own. */
export function useNaming() {
  const say = useSay();
  const before = { name: useDocument(documentName), label: useDocument(documentLabel) ?? '' };
  const [typed, setTyped] = useState(before);
  const [name, label] = [typed.name.trim(), typed.label.trim()];
  const nameProblem = name === '' ? undefined : rule.clusterName(name);
  const labelProblem = label === '' ? undefined : rule.label(label);
  const write = (text: string): string => {
    // An unchanged name is not written, because a generated one follows the address.
    const named = name === '' || name === before.name ? text : setField(text, ['name'], name);
    return label === before.label ? named : setField(named, ['label'], label === '' ? undefined : label);
  };
  const fields = (
    <div className={styles.grid}>
      <TextInput
        data-autofocus
        label={say(msg`Name`)}
        placeholder={before.name || say(msg`Optional`)}
        value={typed.name}
        error={nameProblem && say(nameProblem.message)}
        onChange={(event) => setTyped({ ...typed, name: event.currentTarget.value })}
        data-testid="cluster-name"
      />
      <Autocomplete
        label={say(msg`Label`)}
        placeholder={say(msg`Optional`)}
        maxLength={24}
        data={LABELS}
        filter={({ options }) => options}
        value={typed.label}
        error={labelProblem && say(labelProblem.message)}
        onChange={(next) => setTyped({ ...typed, label: next })}
        data-testid="cluster-label"
      />
    </div>
  );
  return { fields, valid: nameProblem === undefined && labelProblem === undefined, write };
}

export function NamingDialog() {
  const say = useSay();
  const { fields, valid, write } = useNaming();
  const change = (): void => {
    closeDialog();
    attempt(() => useDocument.getState().edit(write));
  };
  return (
    <FormDialog title={msg`Name and label`} onClose={closeDialog}>
      <Form ready={valid} onSubmit={change}>
        {fields}
        <p className="muted">
          {say(msg`Clusters labeled “production” ask you to type their name before risky changes.`)}
        </p>
        <DialogButtons onCancel={closeDialog}>
          <Button type="submit" disabled={!valid}>
            {say(msg`Change{#verb}`)}
          </Button>
        </DialogButtons>
      </Form>
    </FormDialog>
  );
}
