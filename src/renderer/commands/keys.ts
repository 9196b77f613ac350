/** Commands for the keys of the open cluster: its CA and recovery kits. Each opens a file dialog. */
import { dateText, msg, plural } from '../../shared/text/index.js';
import { languageNow, sayNow } from '../i18n/index.js';
import { call } from '../lib/ipc.js';
import { useDocument } from '../stores/document.js';
import { notify, notifyError } from './notify.js';

const document = () => ({ text: useDocument.getState().text });

export function importCa(): void {
  call('secrets:ca', document()).then((done) => {
    if (done !== null)
      notify(
        sayNow(msg`The cluster uses this CA, which is valid until ${dateText(done.ends, languageNow())}.`),
      );
  }, notifyError);
}

export function saveKit(): void {
  call('secrets:kit', document()).then((made) => {
    if (made !== null) notify(sayNow(msg`The recovery kit was saved to ${made.path}`));
  }, notifyError);
}

export function restoreKit(): void {
  call('secrets:restore', document()).then((done) => {
    if (done !== null)
      notify(sayNow(plural(done.secrets, msg`1 key restored`, msg`${done.secrets} keys restored`)));
  }, notifyError);
}
