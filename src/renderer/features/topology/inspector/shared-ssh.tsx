/** Values that a host inherits from the top-level `ssh` mapping. */
import { Undo2 } from 'lucide-react';
import { useShallow } from 'zustand/shallow';
import { msg } from '../../../../shared/text/index.js';
import { type DocumentPath, writtenAt } from '../../../../shared/topology/index.js';
import { fields } from '../../../../shared/topology/lenient.js';
import { inheritedSsh } from '../../../../shared/topology/shared-ssh.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { write } from './edit.js';
import styles from './inspector.module.css';

/** Returns the shared value for a host's SSH setting; undefined if there is none, and for any other path. */
export function useInherited([top, index = 0, group, key = '']: DocumentPath): unknown {
  return useDocument(
    useShallow(({ shown: { value } }) => {
      if (top !== 'hosts' || group !== 'ssh') return undefined;
      return inheritedSsh(fields(value['ssh']), { name: writtenAt(value, ['hosts', index, 'name']) })[key];
    }),
  );
}

/** Returns the value that applies at a path: the written one, or else the inherited one. */
export function useEffective(path: DocumentPath): unknown {
  const inherited = useInherited(path);
  return useDocument((state) => writtenAt(state.shown.value, path)) ?? inherited;
}

/** Marks an inherited value, or offers to return to it. */
export function Inherited({ path }: { readonly path: DocumentPath }) {
  const say = useSay();
  const inherited = useInherited(path);
  const own = useDocument((state) => writtenAt(state.shown.value, path) !== undefined);
  if (inherited === undefined) return null;
  return own ? (
    <button type="button" className={styles.back} onClick={() => write(path, undefined)}>
      <Undo2 size={12} aria-hidden /> {say(msg`Use shared value`)}
    </button>
  ) : (
    <span className={styles.inherited} data-testid="inherited">
      {say(msg`shared`)}
    </span>
  );
}
