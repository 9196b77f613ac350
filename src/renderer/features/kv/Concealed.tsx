import { EyeOff } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { useValuesHidden } from '../../stores/hidden-values.js';
import { ActionButton } from '../../ui/buttons.js';
import styles from './kv.module.css';

/** While values are hidden, shows one only on request. */
export function Concealed({ children }: { readonly children: ReactNode }) {
  // Hiding again starts with a new state.
  return useValuesHidden() ? <OnRequest>{children}</OnRequest> : children;
}

function OnRequest({ children }: { readonly children: ReactNode }) {
  const say = useSay();
  const [shown, setShown] = useState(false);
  if (shown) return children;
  return (
    <div className={styles.concealed}>
      <EyeOff size={14} aria-hidden />
      {say(msg`Values are hidden.`)}
      <ActionButton label={msg`Show this value`} size="compact-xs" onClick={() => setShown(true)} />
    </div>
  );
}
