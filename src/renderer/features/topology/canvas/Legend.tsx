import { Tooltip } from '@mantine/core';
import { Flag, Lock } from 'lucide-react';
import type { ReactNode } from 'react';
import { type Message, msg } from '../../../../shared/text/index.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useBootstrapHelp } from '../bootstrap-help.js';
import { GLOSSARY } from '../inspector/glossary.js';
import styles from '../topology.module.css';
import type { LinkEdge } from './flow.js';
import { useTunnel } from './useTunnel.js';

/** The name and the explanation of each kind of link. */
export const LINK_TERMS = {
  lan: GLOSSARY['lan-gossip'],
  wan: GLOSSARY['wan-gossip'],
  rpc: { title: msg`Client requests`, text: GLOSSARY.client.text },
};

/** Names the kinds of link that are drawn, and the bootstrap flag. */
export function Legend({ edges }: { readonly edges: readonly LinkEdge[] }) {
  const help = useBootstrapHelp();
  const hasFlag = useDocument(({ shown }) =>
    shown.draft.datacenters.some(({ nodes }) => nodes.some(({ bootstrap }) => bootstrap)),
  );
  const isEncrypted = useTunnel();
  const kinds = new Set(edges.flatMap(({ data }) => data?.link.kind ?? []));
  return (
    <div className={styles.legend} data-testid="legend">
      {[...kinds].map((kind) => (
        <Entry key={kind} {...LINK_TERMS[kind]}>
          <svg width="22" height="4" aria-hidden="true">
            <path d="M 1 2 H 22" className={`${styles.link} ${styles[kind]}`} />
          </svg>
        </Entry>
      ))}
      {isEncrypted && (
        <Entry
          title={msg`Encrypted tunnel`}
          text={msg`The tunnel encrypts Consul’s traffic and that of the services.`}
        >
          <Lock size={12} aria-hidden />
        </Entry>
      )}
      {hasFlag && (
        <Entry title={msg`Bootstrap: where the agents first meet`} text={help}>
          <Flag size={12} fill="currentColor" aria-hidden />
        </Entry>
      )}
    </div>
  );
}

interface EntryProps {
  readonly title: Message;
  readonly text: Message;
  readonly children: ReactNode;
}

function Entry({ title, text, children }: EntryProps) {
  const say = useSay();
  return (
    <Tooltip label={say(text)} multiline maw={340}>
      <span>
        {children}
        {say(title)}
      </span>
    </Tooltip>
  );
}
