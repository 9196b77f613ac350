import { Copy, Eye, EyeOff } from 'lucide-react';
import type { ReactNode } from 'react';
import { msg } from '../../shared/text/index.js';
import { copyText } from '../commands/notify.js';
import { useSay } from '../i18n/index.js';
import { ActionButton } from './buttons.js';
import styles from './code.module.css';

interface CodeProps {
  readonly title: string;
  readonly text: string;
  /** Buttons next to the title. */
  readonly children: ReactNode;
  readonly testId: string;
}

/** Shows the content of a file, or a command. */
export function Code({ title, text, children, testId }: CodeProps) {
  return (
    <figure className={styles.code}>
      <figcaption>
        <span className="mono">{title}</span>
        {children}
      </figcaption>
      <pre data-testid={testId}>{text.trimEnd()}</pre>
    </figure>
  );
}

/** Shows a text with a button that copies it. */
export function CopyableCode({ title, text, testId }: Omit<CodeProps, 'children'>) {
  const say = useSay();
  return (
    <Code title={title} text={text} testId={testId}>
      <ActionButton
        label={msg`Copy`}
        size="compact-xs"
        leftSection={<Copy size={12} />}
        aria-label={say(msg`Copy ${title}`)}
        onClick={() => copyText(text, msg`Copied ${title}`)}
      />
    </Code>
  );
}

/** Shows or hides a token. */
export function RevealButton({
  revealed,
  onReveal,
}: {
  readonly revealed: boolean;
  onReveal(reveal: boolean): void;
}) {
  return (
    <ActionButton
      label={revealed ? msg`Hide token` : msg`Reveal token`}
      size="compact-xs"
      leftSection={revealed ? <EyeOff size={12} /> : <Eye size={12} />}
      onClick={() => onReveal(!revealed)}
      data-testid="reveal-token"
    />
  );
}
