/** Changes a document's file in place. */
import { realpath } from 'node:fs/promises';
import { RaftyardError } from '../../../shared/errors.js';
import { msg } from '../../../shared/text/index.js';
import { decodeText, FILE_KINDS } from '../../../shared/user-files.js';
import { readBytes } from '../../store/input-file.js';
import { writeTopologyFile } from '../../store/topology-file.js';

const BOM = '\ufeff';

export interface DocumentFile {
  readonly text: string;
  /** Writes UTF-8, and keeps its byte order mark, the file's permissions and symbolic link. @throws RaftyardError conflict if it has changed since, io */
  replace(text: string): Promise<void>;
}

/** @throws RaftyardError io */
export async function openDocumentFile(file: string): Promise<DocumentFile> {
  const bytes = await readBytes(file, FILE_KINDS.document);
  return {
    text: decodeText(file, bytes, FILE_KINDS.document),
    replace: async (text) => {
      if (!bytes.equals(await readBytes(file, FILE_KINDS.document)))
        throw new RaftyardError('conflict', msg`${file} was changed in the meantime, and was not written`, {
          hint: msg`Run the command again.`,
        });
      const mark = bytes.toString('utf8', 0, 3) === BOM ? BOM : '';
      await writeTopologyFile(await realpath(file), mark + text);
    },
  };
}
