import { ActionIcon, Badge, Button, TextInput, Tooltip } from '@mantine/core';
import { Check, Copy, SearchCheck, X } from 'lucide-react';
import { useEffect, useState } from 'react';
import {
  type ExplainedInstance,
  endpointText,
  hostNameIn,
  type LiveState,
  type LookupResult,
  NAME_PROBLEMS,
  NO_CHECK,
  noteText,
  offersMute,
  parseLookup,
  reasonsOf,
} from '../../../shared/live/index.js';
import { instanceLabel } from '../../../shared/live/instance-label.js';
import { english, msg, type Text } from '../../../shared/text/index.js';
import { copyText } from '../../commands/notify.js';
import { useSay, useTime } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { offers, useCan } from '../../stores/connection.js';
import { agentOf, useDatacenter } from '../../stores/datacenter.js';
import { machineOf } from '../../stores/machines.js';
import { ActionButton } from '../../ui/buttons.js';
import { PathLine } from '../../ui/DatacenterBar.js';
import { Form } from '../../ui/dialogs.js';
import { Fold } from '../../ui/Fold.js';
import { Machine } from '../../ui/Machine.js';
import { Paged } from '../../ui/Paged.js';
import { EmptyState, ErrorNote } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import { withCode } from '../../ui/with-code.js';
import { OriginFields, useOrigin } from './LookupOrigin.js';
import { PathPicture } from './LookupPath.js';
import styles from './lookup.module.css';

/** Keeps the name while other tabs are open. */
let lastName = '';

/** Shows which instances a name resolves to now, and why others are left out. */
export function LookupPanel({ liveState }: { readonly liveState: LiveState }) {
  const say = useSay();
  const { datacenter, agent } = useDatacenter();
  const asked = agentOf(liveState, agent)?.node ?? null;
  const about = datacenter === '' ? liveState.datacenters[0]?.name : datacenter;
  const [written, setWritten] = useState(lastName);
  const name = hostNameIn(written);
  const origin = useOrigin();
  const { from } = origin;
  const hasHosts = useCan('lookup --from');
  const [result, setResult] = useState<LookupResult | null>(null);
  const { running, error, run, cancel } = useTask('look-up');
  const problem = name.trim() === '' ? undefined : parseLookup(name).problem;
  const wrong = problem !== undefined && problem !== 'no-kind';
  const ready = name.trim() !== '' && !wrong && !origin.undecided;
  useEffect(() => {
    lastName = written;
  }, [written]);
  // Leaving the view cancels the lookup.
  useEffect(() => cancel, [cancel]);
  const go = async (): Promise<void> => {
    const found = await run((task) =>
      call('live:look-up', {
        task,
        name: written,
        ...(from === undefined ? { node: asked ?? undefined, about } : { from }),
      }),
    );
    // A cancelled or failed lookup keeps the previous result.
    if (found !== null) setResult(found);
  };
  return (
    <section className={styles.panel} aria-label={say(msg`Look up`)}>
      <Form ready={ready} className={styles.form} onSubmit={() => void go()}>
        <TextInput
          className={styles.name}
          aria-label={say(msg`Name to look up`)}
          placeholder={say(msg`web · v1.web.service.consul · node2.node.consul`)}
          value={written}
          autoFocus
          error={wrong && problem !== undefined ? say(NAME_PROBLEMS[problem]) : undefined}
          onChange={(event) => setWritten(event.currentTarget.value)}
          data-testid="lookup-name"
        />
        {hasHosts && <OriginFields {...origin} />}
        <Button type="submit" loading={running} disabled={!ready} data-testid="lookup-go">
          {say(msg`Look up`)}
        </Button>
        {running && <ActionButton label={msg`Cancel`} onClick={cancel} data-testid="lookup-cancel" />}
      </Form>
      <p className={styles.asking} role="status">
        {running &&
          (from !== undefined
            ? say(msg`Following the path from ${from.host}…`)
            : asked === null
              ? say(msg`Querying a server of ${about ?? ''}…`)
              : say(msg`Querying the agent of ${machineOf(asked)}…`))}
      </p>
      {error !== null ? (
        <ErrorNote error={error} />
      ) : result === null ? (
        <EmptyState
          icon={<SearchCheck size={26} />}
          title={say(msg`Which instances does a name resolve to?`)}
          text={say(
            !offers().hosts
              ? msg`Enter a service or a node. Raftyard queries the HTTP API, and shows whether each registered instance is in the response, and if not, why.`
              : msg`Enter a service or a node. Raftyard queries the agent over DNS and HTTP, and shows whether each registered instance is in the response, and if not, why.`,
          )}
        />
      ) : (
        <Answer result={result} />
      )}
    </section>
  );
}

/** Shows the path of a lookup that has one, with the agent's answers folded below it; otherwise those answers. */
function Answer({ result }: { readonly result: LookupResult }) {
  const say = useSay();
  const sentence = useSentence();
  const time = useTime();
  const { name, at, path, notes, verdict, dns } = result;
  const muteHint = verdict?.hints.find(offersMute);
  return (
    <div className={styles.answer} data-testid="lookup-answer">
      <h2>
        <span className="mono">{name}</span> <span className="muted">{say(msg`at ${time(at)}`)}</span>
      </h2>
      {verdict && (
        <Verdict {...verdict} fails={verdict.state === 'down' && !verdict.muted} id="lookup-verdict" />
      )}
      {dns.verdict && (
        <Verdict {...dns.verdict} fails={dns.verdict.state === 'failed'} id="lookup-dns-verdict" />
      )}
      {path !== undefined && <PathPicture path={path} />}
      {notes.map((note) => (
        <p key={english(noteText(note))} className={styles.note} data-testid={`note-${note.code}`}>
          {say(noteText(note))}
        </p>
      ))}
      {path === undefined ? (
        <AgentAnswers result={result} />
      ) : (
        <Fold
          title={msg`Consul’s answers and commands`}
          needed={path.hops.some(({ kind, state }) => kind === 'catalog' && state === 'broken')}
        >
          <AgentAnswers result={result} />
        </Fold>
      )}
      {muteHint && <p className={styles.note}>{withCode(sentence(muteHint))}</p>}
    </div>
  );
}

interface VerdictProps {
  readonly message: Text;
  readonly hints: readonly Text[];
  readonly fails: boolean;
  readonly id: string;
}

function Verdict({ message, hints, fails, id }: VerdictProps) {
  const sentence = useSentence();
  return (
    <p className={styles.note} data-testid={id}>
      <strong className={fails ? 'bad' : undefined}>{sentence(message)}</strong>
      <br />
      {withCode(hints.flatMap((hint) => (offersMute(hint) ? [] : sentence(hint))).join(' '))}
    </p>
  );
}

/** Shows the DNS and HTTP answers, why registered instances are missing from them, and the commands for a manual lookup. */
function AgentAnswers({ result }: { readonly result: LookupResult }) {
  const say = useSay();
  const { dns, http, instances } = result;
  const records = dns.replies.flatMap(({ answers }) => answers);
  const statuses = [...new Set(dns.replies.map(({ status }) => status))].join(', ');
  return (
    <div>
      <div className={styles.two}>
        <section aria-label="DNS" className={styles.box} data-testid="lookup-dns">
          <h3>DNS</h3>
          {!dns.unavailable && <PathLine path={dns.path} />}
          {dns.problem !== undefined && (
            <p className={dns.unavailable ? 'muted' : 'bad'}>{say(dns.problem)}</p>
          )}
          {dns.problem === undefined && records.length === 0 && (
            <p className="muted">{say(msg`No record (${statuses})`)}</p>
          )}
          {records.length > 0 && (
            <table className={styles.records}>
              <tbody>
                {records.map((record) => (
                  <tr key={`${record.type} ${record.data}`}>
                    <th scope="row">{record.type}</th>
                    <td className="mono">{record.data}</td>
                    <td className="muted">TTL {record.ttl}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          )}
        </section>
        <section aria-label="HTTP" className={styles.box} data-testid="lookup-http">
          <h3>
            HTTP{' '}
            <span className={`mono ${styles.url}`}>{result.http.url.replace(/^https?:\/\/[^/]+/, '')}</span>
          </h3>
          <PathLine path={http.path} />
          {http.problem !== undefined && <p className="bad">{say(http.problem)}</p>}
          {http.problem === undefined && http.answers.length === 0 && (
            <p className="muted">{say(msg`No instance is healthy.`)}</p>
          )}
          <ul className={styles.answers}>
            <Paged items={http.answers} step={50} as="li">
              {(answer) => (
                <li key={answer} className="mono">
                  {answer}
                </li>
              )}
            </Paged>
          </ul>
        </section>
      </div>
      {instances.length > 0 && (
        <section aria-label={say(msg`Registered instances`)}>
          <h3 className={styles.heading}>{say(msg`Registered instances`)}</h3>
          <ul>
            <Paged items={instances} step={50} as="li">
              {(instance) => (
                <LookedUpInstance
                  key={`${instance.node}/${instance.id}`}
                  instance={instance}
                  withDns={!dns.unavailable}
                />
              )}
            </Paged>
          </ul>
        </section>
      )}
      <section aria-label={say(msg`Equivalent command`)}>
        <h3 className={styles.heading}>
          {say(dns.unavailable ? msg`Equivalent command` : msg`Equivalent command on ${result.asked.host}`)}
        </h3>
        <ul className={styles.commands}>
          {result.commands.map((command) => (
            <Command key={command} command={command} />
          ))}
        </ul>
      </section>
    </div>
  );
}

const LEFT_OUT_LABELS = {
  both: msg`Excluded:`,
  dns: msg`Excluded from DNS:`,
  http: msg`Excluded from HTTP:`,
};

/** Shows whether an instance is in each response, and if not, why. */
export function LookedUpInstance({
  instance,
  withDns,
}: {
  readonly instance: ExplainedInstance;
  readonly withDns: boolean;
}) {
  const say = useSay();
  const { node, id, tags, inDns, inHttp } = instance;
  return (
    <li
      className={styles.instance}
      data-testid={`lookup-${id === '' ? node : id}`}
      data-in-dns={withDns ? inDns : undefined}
    >
      <div className={styles.head}>
        <strong>{id === '' ? node : <Machine node={node} />}</strong>
        {id !== '' && <span className="muted">{instanceLabel(instance)}</span>}
        <span className="mono">{endpointText(instance)}</span>
        {tags.map((tag) => (
          <Badge key={tag} size="sm" variant="default" tt="none">
            {tag}
          </Badge>
        ))}
        {instance.checkCount === 0 && <span className="muted">{say(NO_CHECK)}</span>}
        <span className={styles.marks}>
          {withDns && <Mark name="DNS" is={inDns} />}
          {inHttp !== null && <Mark name="HTTP" is={inHttp} />}
        </span>
      </div>
      {reasonsOf(instance)
        .filter(({ of }) => withDns || of !== 'dns')
        .map(({ text, of }) => (
          <p key={english(text)} className={styles.reason}>
            <span className="muted">{say(LEFT_OUT_LABELS[of])}</span> {say(text)}
          </p>
        ))}
    </li>
  );
}

function Mark({ name, is }: { readonly name: string; readonly is: boolean }) {
  const say = useSay();
  const Icon = is ? Check : X;
  return (
    <span className={styles.mark} data-is={is}>
      <Icon size={14} aria-hidden /> {name}
      <span className="visually-hidden">{say(is ? msg`included` : msg`excluded`)}</span>
    </span>
  );
}

function Command({ command }: { readonly command: string }) {
  const say = useSay();
  return (
    <li>
      <code className="mono">{command}</code>
      <Tooltip label={say(msg`Copy the command`)}>
        <ActionIcon
          variant="subtle"
          size="sm"
          aria-label={say(msg`Copy the command`)}
          onClick={() => copyText(command, msg`Copied the command.`)}
        >
          <Copy size={13} />
        </ActionIcon>
      </Tooltip>
    </li>
  );
}
