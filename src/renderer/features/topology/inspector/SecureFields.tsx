import { Button, Collapse } from '@mantine/core';
import { ChevronDown, ChevronRight, FileKey, KeyRound, LifeBuoy, RefreshCw } from 'lucide-react';
import { useState } from 'react';
import { msg } from '../../../../shared/text/index.js';
import { edit } from '../../../../shared/topology/document.js';
import { setSecure } from '../../../../shared/topology/secure-edits.js';
import {
  FULLY_SECURED,
  NOT_SECURED,
  SECURE_PARTS,
  type Secure,
  type SecurePart,
  secureOf,
} from '../../../../shared/topology/secure-parts.js';
import { showPlan } from '../../../commands/commands.js';
import { importCa, restoreKit, saveKit } from '../../../commands/keys.js';
import { useSay } from '../../../i18n/index.js';
import { useDocument } from '../../../stores/document.js';
import { useRun } from '../../../stores/run.js';
import { ActionButton } from '../../../ui/buttons.js';
import { change } from './edit.js';
import { SwitchField } from './inputs.js';
import styles from './inspector.module.css';
import { useSearching } from './Section.js';
import { SettingField } from './SettingField.js';

const PATH = ['secure'] as const;
const TERMS = { gossip: 'gossip-encryption', tls: 'tls', acl: 'acl' } as const;

const SECURE_HELP = {
  on: msg`Traffic between agents is encrypted, servers prove their identity, and only DNS and the catalog can be read without a token. Secrets are created on this computer and kept in your keyring or vault.`,
  part: msg`Only some protections are enabled. See the remaining risks below.`,
  off: msg`No encryption or access control: anyone on the same network can read the cluster’s traffic and join it. Use this only for experiments.`,
};

const PART_LABELS = {
  acl: msg`Access control (ACLs)`,
  tls: msg`TLS between agents`,
  gossip: msg`Encrypted gossip`,
};

const PART_HELP = {
  acl: {
    on: msg`Every request needs a token, except DNS and reading the catalog. Raftyard creates the tokens and uses the least privileged one for each request. A running cluster starts to deny requests after three rounds of restarts; programs that use Consul need tokens from then on.`,
    off: msg`Anyone who can reach port 8500, including every program on the hosts, can read and change everything.`,
  },
  tls: {
    on: msg`Servers prove their identity with certificates from the cluster’s own CA, and issue certificates to clients. HTTPS is on port 8501. The CPU cost is small. Enabling it on a running cluster takes three rounds of restarts.`,
    off: msg`Requests from agents to servers, including keys and values, cross the network unencrypted; anyone who can reach port 8300 is accepted as an agent.`,
  },
  gossip: {
    on: msg`Agents encrypt gossip with a key unique to this cluster. The overhead is negligible. Enabling it on a running cluster takes three rounds of restarts, one server at a time.`,
    off: msg`Anyone who can reach port 8301 can list nodes and services, and join.`,
  },
};

const turn = (parts: Partial<Secure>): void =>
  change((text) => edit(text, (document) => setSecure(document, parts)));

/** Configures the cluster's security: one switch for everything, one for each part, and actions for the keys. */
export function SecureFields({ style }: { readonly style: 'robust' | 'classic' }) {
  const say = useSay();
  const secure = secureOf(useDocument((state) => state.shown.value));
  const on = (part: SecurePart): boolean => secure[part];
  const count = SECURE_PARTS.filter(on).length;
  const all = count === SECURE_PARTS.length;
  const [open, setOpen] = useState(false);
  const searching = useSearching();
  const shown = open || searching || (count > 0 && !all);
  const classic = style === 'classic';
  const state = all ? 'on' : count === 0 ? 'off' : 'part';
  return (
    <>
      <SwitchField
        path={PATH}
        label={msg`Secure`}
        checked={all}
        disabled={count === 0 && classic}
        help={SECURE_HELP[state]}
        hint={
          classic
            ? say(msg`Not available in the classic style, which has no configuration file for secrets.`)
            : undefined
        }
        onSwitch={(checked) => turn(checked ? FULLY_SECURED : NOT_SECURED)}
      />
      <div className={styles.secureParts}>
        <Button
          variant="subtle"
          size="compact-xs"
          aria-expanded={shown}
          disabled={count > 0 && !all}
          leftSection={shown ? <ChevronDown size={13} /> : <ChevronRight size={13} />}
          onClick={() => setOpen(!open)}
          data-testid="secure-parts"
        >
          {say(msg`Individual settings`)}
        </Button>
        <Collapse expanded={shown}>
          <div className={styles.partList}>
            {SECURE_PARTS.map((part) => (
              <SwitchField
                key={part}
                path={[...PATH, part]}
                label={PART_LABELS[part]}
                term={TERMS[part]}
                checked={on(part)}
                disabled={!on(part) && classic}
                help={PART_HELP[part][on(part) ? 'on' : 'off']}
                onSwitch={(checked) => turn({ [part]: checked })}
              />
            ))}
          </div>
        </Collapse>
      </div>
      <SettingField path={['longCertificates']} />
      <SettingField path={['certificateLifetime']} />
      {count > 0 && <KeyActions on={on} />}
    </>
  );
}

function KeyActions({ on }: { readonly on: (part: SecurePart) => boolean }) {
  const say = useSay();
  const busy = useRun((state) => state.phase !== 'idle');
  const valid = useDocument((state) => state.model.topology !== undefined);
  return (
    <div className={styles.keyActions}>
      {on('gossip') && (
        <ActionButton
          label={msg`Rotate gossip key…`}
          size="compact-xs"
          leftSection={<KeyRound size={13} />}
          disabled={busy || !valid}
          onClick={() => showPlan({ rotate: true })}
          data-testid="rotate-key"
        />
      )}
      {on('tls') && (
        <ActionButton
          label={msg`Use your own CA…`}
          size="compact-xs"
          leftSection={<FileKey size={13} />}
          disabled={!valid}
          onClick={importCa}
          title={say(msg`Issues certificates from your own CA. The next apply replaces the current one.`)}
          data-testid="own-ca"
        />
      )}
      {on('acl') && (
        <ActionButton
          label={msg`Reset tokens…`}
          size="compact-xs"
          leftSection={<RefreshCw size={13} />}
          disabled={busy || !valid}
          onClick={() => showPlan({ resetAcl: true })}
          title={say(
            msg`Replaces every token that Raftyard created. Use this if a token was lost or exposed.`,
          )}
          data-testid="reset-acl"
        />
      )}
      <ActionButton
        label={msg`Export recovery kit…`}
        size="compact-xs"
        leftSection={<LifeBuoy size={13} />}
        disabled={!valid}
        onClick={saveKit}
        data-testid="save-kit"
      />
      <Button variant="subtle" size="compact-xs" onClick={restoreKit} data-testid="restore-kit">
        {say(msg`Import recovery kit…`)}
      </Button>
    </div>
  );
}
