import { Button, Checkbox, TextInput } from '@mantine/core';
import { CircleAlert, Info, TriangleAlert } from 'lucide-react';
import { Fragment, type ReactNode, useState } from 'react';
import type { PlanView } from '../../../shared/ipc/index.js';
import { type Remedy, suggestedBy } from '../../../shared/live/index.js';
import type { IssueCode } from '../../../shared/plan/issue-codes.js';
import { statementsOf } from '../../../shared/plan/request/notes.js';
import type { PlanIssue } from '../../../shared/plan/types.js';
import { asNode, english, type Message, msg, nameList, plural } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { call } from '../../lib/ipc.js';
import { useTask } from '../../lib/tasks.js';
import { documentName, useDocument } from '../../stores/document.js';
import { issueKey, useRun } from '../../stores/run.js';
import { ActionButton } from '../../ui/buttons.js';
import { Form } from '../../ui/dialogs.js';
import { RemedyButtons } from '../../ui/HintButtons.js';
import { ErrorNote, TaskProgress } from '../../ui/parts.js';
import { useSentence } from '../../ui/problem-text.js';
import { SimilarFindings } from '../../ui/SimilarFindings.js';
import { withCode } from '../../ui/with-code.js';
import { useByHost, useSayByHost } from './by-host.js';
import { issueGroups } from './issue-groups.js';
import { PortChoices } from './PortChoices.js';
import styles from './plan.module.css';
import { SettingButtons } from './SettingButtons.js';
import { limitWithout, withStoppedDocker } from './without-hosts.js';

const ICON = {
  blocker: CircleAlert,
  conflict: CircleAlert,
  confirm: TriangleAlert,
  warning: TriangleAlert,
  note: Info,
};

/** Issues that can be resolved with an image file from this computer. */
const LOADABLE: ReadonlySet<IssueCode> = new Set<IssueCode>(['schema-1-image', 'image-unavailable']);

/** Issues that can be avoided by leaving their host out. */
const OUT_OF_REACH: ReadonlySet<IssueCode> = new Set<IssueCode>(['host-unreachable', 'docker-not-running']);

/** Returns the actions that resolve an issue. */
function remediesOf(
  issue: PlanIssue,
  others: readonly PlanIssue[],
  checks: PlanView['checks'],
): readonly Remedy[] {
  const hosts = withStoppedDocker([issue, ...others], checks);
  if (hosts.length > 0) return [{ kind: 'start-docker', hosts }];
  // Its advice is for after the adoption.
  if (issue.code === 'adoption-keyring') return [];
  return suggestedBy(issue);
}

interface IssuesProps {
  readonly view: PlanView;
  only(issue: PlanIssue): boolean;
  /** The list stands beside the steps, and asks for no confirmation. */
  readonly isAside?: true;
  readonly label?: Message;
}

/** Lists the issues of a plan, most severe first. */
export function Issues({ view, only, isAside, label }: IssuesProps) {
  const say = useSayByHost();
  const groups = issueGroups(view).filter(([issue]) => only(issue));
  if (groups.length === 0) return null;
  const reviewed = view.operation === 'adoption' ? groups.filter(([one]) => one.severity === 'confirm') : [];
  return (
    <ul
      className={styles.issues}
      aria-label={say(label ?? (isAside ? msg`Plan notes` : msg`Decisions before the plan runs`))}
    >
      {groups.map((group) => {
        const [issue, ...others] = group;
        const isConfirmedElsewhere = reviewed.includes(group) || (isAside && issue.severity === 'confirm');
        return (
          <Fragment key={`${issueKey(issue)}/${english(issue.message)}`}>
            <IssueRow issue={issue} others={others}>
              {!isConfirmedElsewhere && <IssueChoice issue={issue} others={others} />}
              <SettingButtons issue={issue} />
              <RemedyButtons remedies={remediesOf(issue, others, view.checks)} />
            </IssueRow>
            {group === reviewed.at(-1) && <Review groups={reviewed} />}
          </Fragment>
        );
      })}
    </ul>
  );
}

/** Confirms all warnings of an adoption together. */
function Review({ groups }: { readonly groups: readonly (readonly PlanIssue[])[] }) {
  const say = useSayByHost();
  const { confirmed, confirm, phase } = useRun();
  const keys = groups.flat().map(issueKey);
  const given = new Set(confirmed);
  const count = groups.length;
  return (
    <li className={styles.issue} data-severity="confirm" data-testid="review">
      <Checkbox
        size="xs"
        label={say(
          plural(
            count,
            msg`I have read this and confirm it`,
            msg`I have read this and accept all ${count} warnings above`,
          ),
        )}
        disabled={phase !== 'idle'}
        checked={keys.every((key) => given.has(key))}
        onChange={(event) => confirm(keys, event.currentTarget.checked)}
      />
    </li>
  );
}

interface IssueProps {
  readonly issue: PlanIssue;
  /** The same issue on other hosts; a choice applies to all of them. */
  readonly others: readonly PlanIssue[];
}

const SEVERITY_LABELS = {
  blocker: msg`Blocker`,
  conflict: msg`Conflict`,
  confirm: msg`Confirmation required`,
  warning: msg`Warning`,
  note: msg`Note`,
};

const headingOf = ({ severity, leaving }: PlanIssue): Message =>
  leaving === undefined ? SEVERITY_LABELS[severity] : msg`Outage`;

const portsToChoose = ({ code, ports }: PlanIssue) =>
  code === 'public-ports-needed' && ports?.length !== 0 ? ports : undefined;

function IssueRow({ issue, others, children }: IssueProps & { readonly children: ReactNode }) {
  const say = useSayByHost();
  const sentence = useByHost(useSentence());
  const Icon = ICON[issue.severity];
  // A choice replaces the hint that offers the same.
  const choices = useRun(({ view }) => (view?.operation === 'apply' ? portsToChoose(issue) : undefined));
  const hint = choices === undefined && issue.code !== 'node-leaves' ? issue.hint : undefined;
  const { statements, similar } = statementsOf([issue, ...others]);
  return (
    <li
      className={styles.issue}
      data-severity={issue.severity}
      data-outage={issue.leaving !== undefined}
      data-testid={`issue-${issue.code}`}
    >
      <Icon size={16} aria-hidden className={styles.issueIcon} />
      <div className={styles.issueBody}>
        {statements.map(({ host, hosts = host, message }) => (
          <p key={`${host}/${english(message)}`}>
            <strong>
              {say(headingOf(issue))}
              {hosts === undefined ? '' : ` · ${say(msg`${hosts}`)}`}
            </strong>{' '}
            {withCode(sentence(message))}
          </p>
        ))}
        {hint !== undefined && <p className="muted">{withCode(say(hint))}</p>}
        {choices !== undefined && <PortChoices ports={choices} />}
        <SimilarFindings others={similar} />
        {children}
      </div>
    </li>
  );
}

function confirmationLabel(
  { code, loss, leaving, ports, scope = [] }: PlanIssue,
  hosts: readonly string[],
): Message {
  if (code === 'host-unreachable') return msg`I have read this; continue without ${hosts}`;
  if (code === 'node-leaves') return msg`I have read this; remove Raftyard from there`;
  if (code === 'node-dead') return msg`I have read this; the old agent will never start again`;
  if (ports !== undefined && code !== 'labeled-address-closes')
    return msg`I accept that these ports close: ${ports.map(({ entry }) => entry)}`;
  if (leaving !== undefined) return msg`I accept the loss of ${scope}`;
  return loss === undefined ? msg`I have read this and confirm it` : msg`I accept the loss ${loss}`;
}

function IssueChoice({ issue, others }: IssueProps) {
  const say = useSayByHost();
  const { confirmed, confirm, plan, options, phase, summary, view } = useRun();
  const topology = useDocument((state) => state.model.topology);
  const busy = phase !== 'idle';
  const keys = [issue, ...others].map(issueKey);
  const given = new Set(confirmed);
  const isConfirmed = keys.every((key) => given.has(key));
  const hosts = [issue, ...others].map(({ host = '' }) => host);
  const limit =
    OUT_OF_REACH.has(issue.code) && topology !== undefined && view !== null
      ? limitWithout(hosts, topology, view, options)
      : null;
  if (limit !== null && !isConfirmed) {
    const leaveOut = async (): Promise<void> => {
      await plan({ ...options, limit });
      const refused = useRun.getState().view?.plan.issues.some(({ code }) => code === 'limit-refused');
      if (refused !== true || issue.severity !== 'confirm') return;
      // The full plan skips an unreachable host too, and postpones what needs it.
      await plan(options);
      confirm(keys, true);
    };
    return (
      <ActionButton
        label={msg`Continue without ${nameList(hosts)}`}
        mt={6}
        size="compact-sm"
        disabled={busy}
        onClick={() => void leaveOut()}
        data-testid="continue-without"
      />
    );
  }
  if (issue.severity === 'confirm') {
    const label = confirmationLabel(issue, hosts);
    return (
      <>
        {issue.code === 'node-leaves' && (
          <Checkbox
            mt={6}
            size="xs"
            label={say(msg`Keep Consul’s data`)}
            disabled={busy || summary !== null}
            checked={options.keepData === true}
            onChange={(event) => void plan({ ...options, keepData: event.currentTarget.checked })}
            data-testid="keep-data"
          />
        )}
        <Checkbox
          mt={6}
          size="xs"
          label={
            others.length === 0
              ? say(label)
              : say(msg`I have read this and confirm it for all ${keys.length}`)
          }
          disabled={busy || summary !== null}
          checked={isConfirmed}
          onChange={(event) => confirm(keys, event.currentTarget.checked)}
        />
      </>
    );
  }
  if (issue.code === 'no-leader')
    return (
      <TypedName
        name={documentName(useDocument.getState())}
        label={say(msg`Plan to recreate without a leader`)}
        id="without-leader"
        disabled={busy}
        go={(typed) => plan({ ...options, withoutLeader: typed })}
      />
    );
  if (issue.code === 'maybe-there' && issue.node !== undefined) {
    const { node } = issue;
    return (
      <TypedName
        name={say(asNode(node))}
        label={say(msg`It is permanently lost`)}
        id={`gone-${node}`}
        disabled={busy}
        go={() => plan({ recover: [...(options.recover ?? []), node] })}
      />
    );
  }
  return LOADABLE.has(issue.code) ? <ImageAlternatives /> : null;
}

/** Offers to plan again with an image that comes from this computer. */
export function ImageAlternatives() {
  const { plan, options, phase } = useRun();
  const busy = phase !== 'idle';
  const choose = async (): Promise<void> => {
    const chosen = await call('cluster:choose-archive');
    if (chosen !== null) await plan({ ...options, imageArchive: chosen.path });
  };
  return (
    <>
      <ActionButton
        label={msg`Load the image from a file…`}
        mt={6}
        size="compact-xs"
        disabled={busy}
        onClick={() => void choose()}
      />
      <FetchImage disabled={busy} />
    </>
  );
}

interface TypedNameProps {
  /** What has to be typed. */
  readonly name: string;
  /** Text of the button. */
  readonly label: string;
  readonly id: string;
  readonly disabled: boolean;
  go(typed: string): Promise<void>;
}

/** Requires a typed name before planning a change that is too risky for a checkbox. */
function TypedName({ name, label, id, disabled, go }: TypedNameProps) {
  const say = useSay();
  const [typed, setTyped] = useState('');
  return (
    <Form ready={typed === name} className={styles.typed} onSubmit={() => void go(typed)}>
      <TextInput
        size="xs"
        label={say(msg`Type “${name}” to continue`)}
        value={typed}
        disabled={disabled}
        onChange={(event) => setTyped(event.currentTarget.value)}
      />
      <Button
        type="submit"
        size="compact-xs"
        color="red"
        disabled={disabled || typed !== name}
        data-testid={id}
      >
        {label}
      </Button>
    </Form>
  );
}

/** For hosts that cannot reach the registry: the Docker on this computer pulls the image once, and it is copied through SSH. */
function FetchImage({ disabled }: { readonly disabled: boolean }) {
  const say = useSayByHost();
  const { plan, options, view } = useRun();
  const { running, note, error, run, cancel } = useTask('fetch');
  const fetch = async (): Promise<void> => {
    if (view === null) return;
    await run(async (task) => {
      const { path } = await call('cluster:fetch-image', { task, plan: view.plan.id });
      await plan({ ...options, imageArchive: path });
    });
  };
  if (running)
    return (
      <div className={styles.fetching} role="status" data-testid="fetching-image">
        <TaskProgress note={note} title={say(msg`Pulling with Docker on this computer…`)} />
        <ActionButton label={msg`Cancel`} size="compact-xs" onClick={cancel} />
      </div>
    );
  return (
    <>
      <ActionButton
        label={msg`Pull it on this computer and send it over SSH`}
        mt={6}
        ml={6}
        size="compact-xs"
        disabled={disabled}
        onClick={() => void fetch()}
        data-testid="fetch-image"
      />
      {error !== null && (
        <div className={styles.fetchError}>
          <ErrorNote error={error} />
        </div>
      )}
    </>
  );
}
