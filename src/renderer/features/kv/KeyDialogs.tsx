/** The page's dialog: a form or a list, and then the review of what it asks for. */
import { type ReactNode, useEffect, useState } from 'react';
import { oncePer } from '../../../shared/memo.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { call } from '../../lib/ipc.js';
import { useRead } from '../../lib/queries.js';
import { useTask } from '../../lib/tasks.js';
import { FormDialog } from '../../ui/dialogs.js';
import { CompareCluster, CompareSnapshot } from './CompareSources.js';
import { KeyHistory } from './KeyHistory.js';
import { KeyReview } from './KeyReview.js';
import { shownName } from './kv-paths.js';
import { NewKey, Relocate } from './NameForms.js';
import { refreshKeys } from './reads.js';
import type { FormProps, KeyChangeRequest, KeyDialog } from './requests.js';
import { Sessions } from './Sessions.js';

interface KeyDialogsProps extends Omit<FormProps, 'onRequest'> {
  readonly dialog: KeyDialog;
  onWritten(request: KeyChangeRequest): void;
}

/** A query's key is serialized on every render, and a request can name thousands of keys. */
const idOf = oncePer(() => crypto.randomUUID());

function formOf(dialog: KeyDialog, props: FormProps): { title: Message; form?: ReactNode; narrow?: boolean } {
  const folder = props.prefix === '' ? msg`all keys` : shownName(props.prefix);
  switch (dialog.kind) {
    case 'review':
      return { title: msg`Review change` };
    case 'new':
      return { title: msg`New key`, form: <NewKey {...props} />, narrow: true };
    case 'sessions':
      return { title: msg`Sessions and locks`, form: <Sessions {...props} /> };
    case 'history':
      return {
        title: msg`History of keys`,
        form: <KeyHistory {...props} name={dialog.key} />,
      };
    case 'snapshot':
      return { title: msg`Compare with a snapshot: ${folder}`, form: <CompareSnapshot {...props} /> };
    case 'cluster':
      return { title: msg`Compare with another cluster: ${folder}`, form: <CompareCluster {...props} /> };
    default: {
      const { kind, paths } = dialog;
      const what = paths.length > 1 ? msg`${paths.length} items` : shownName(paths[0] ?? '');
      const title = kind === 'copy' ? msg`Copy ${what}` : msg`Move or rename ${what}`;
      return { title, form: <Relocate {...props} kind={kind} paths={paths} />, narrow: true };
    }
  }
}

export function KeyDialogs({ dialog, onWritten, ...props }: KeyDialogsProps) {
  const { datacenter, onClose } = props;
  const writing = useTask('keys');
  const [request, setRequest] = useState(dialog.kind === 'review' ? dialog.request : null);
  const plan = useRead(['kv-plan', datacenter, request && idOf(request)], async (task) =>
    request === null ? false : await call('kv:plan', { task, datacenter, request }),
  );
  // The user dismissed the file dialog of an import.
  useEffect(() => {
    if (plan.data === null) onClose();
  }, [plan.data, onClose]);
  // Planning forgets an unfinished operation that has nothing left to do.
  useEffect(() => {
    if (plan.data && plan.data.total === 0) void refreshKeys();
  }, [plan.data]);
  const { title, form, narrow } = formOf(dialog, { ...props, onRequest: setRequest });
  return (
    <FormDialog
      size={narrow && request === null ? 560 : 800}
      onClose={onClose}
      closeOnEscape={!writing.running}
      withCloseButton={!writing.running}
      title={plan.data ? plan.data.title : title}
      datacenter={datacenter}
    >
      <div hidden={request !== null}>{form}</div>
      {request !== null && (
        <KeyReview
          datacenter={datacenter}
          request={request}
          plan={(!plan.loading && plan.error === null && plan.data) || null}
          error={plan.loading ? null : plan.error}
          writing={writing}
          again={plan.again}
          onRequest={setRequest}
          onBack={form === undefined ? null : () => setRequest(null)}
          onClose={onClose}
          onDone={() => onWritten(request)}
        />
      )}
    </FormDialog>
  );
}
