import { Button, Tooltip } from '@mantine/core';
import { Check, CircleAlert, Info, TriangleAlert } from 'lucide-react';
import { useMemo, useState } from 'react';
import { type Remedy, suggestedBy } from '../../../shared/live/index.js';
import type { CheckName, CheckSeverity, HostCheck } from '../../../shared/plan/checks/index.js';
import { checksByHosts } from '../../../shared/plan/index.js';
import { english, type HintAction, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import { fieldOfCheck } from '../../stores/host-problems.js';
import { ActionButton } from '../../ui/buttons.js';
import { Fold } from '../../ui/Fold.js';
import { RemedyButtons } from '../../ui/HintButtons.js';
import { CHECK_NAMES } from '../../ui/labels.js';
import { SimilarFindings } from '../../ui/SimilarFindings.js';
import { withCode } from '../../ui/with-code.js';
import { checkGroups } from './issue-groups.js';
import styles from './plan.module.css';

const ORDER: readonly CheckSeverity[] = ['blocker', 'warning', 'note', 'ok'];
const ICON: Readonly<Record<CheckSeverity, typeof Check>> = {
  ok: Check,
  note: Info,
  warning: TriangleAlert,
  blocker: CircleAlert,
};

const ROWS_AT_ONCE = 50;
/** A row of equal findings has the buttons of its first hosts. */
const HOSTS_WITH_REMEDIES = 3;

interface ChecksProps {
  readonly checks: readonly HostCheck[];
  /** A plan is shown above, whose issues can block it although all checks pass. */
  readonly planned: boolean;
}

/** Shows the preflight results: a table of hosts × checks, folded if all pass, then each finding with its remedy. */
export function Checks({ checks, planned }: ChecksProps) {
  const say = useSay();
  const [apart, setApart] = useState(false);
  const [limit, setLimit] = useState(ROWS_AT_ONCE);
  const rows = useMemo(() => checksByHosts(checks, apart), [checks, apart]);
  const names = useMemo(() => [...new Set(checks.map((check) => check.check))], [checks]);
  const found = useMemo(() => checkGroups(checks), [checks]);
  // The plan's conflict has the Adopt button.
  const isOffered = ({ action }: { readonly action: HintAction }): boolean =>
    !planned || action !== 'adoption';
  const matrix = (
    <>
      <table className={styles.matrix}>
        <thead>
          <tr>
            <th scope="col">{say(msg`Host`)}</th>
            {names.map((name) => (
              <th key={name} scope="col">
                {say(CHECK_NAMES[name])}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map(([own, ...others]) => (
            <tr key={own[0].host}>
              <th scope="row">
                {own[0].host}
                {others.length > 0 && (
                  <Button
                    ml={6}
                    size="compact-xs"
                    variant="subtle"
                    title={say(msg`Show each host`)}
                    onClick={() => setApart(true)}
                  >
                    {say(msg`and ${others.length} more`)}
                  </Button>
                )}
              </th>
              {names.map((name) => (
                <Cell key={name} name={name} checks={own.filter(({ check }) => check === name)} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {Math.max(rows.length, found.length) > limit && (
        <ActionButton
          label={msg`Show more hosts`}
          size="compact-sm"
          w="fit-content"
          onClick={() => setLimit(limit + ROWS_AT_ONCE)}
        />
      )}
    </>
  );
  return (
    <div className={styles.checks} data-testid="checks">
      {found.length > 0 ? (
        matrix
      ) : (
        <Fold title={msg`All host checks passed`} needed={false} className={styles.checks}>
          {matrix}
        </Fold>
      )}
      {found.length > 0 && (
        <ul className={styles.issues} aria-label={say(msg`Findings`)}>
          {found.slice(0, limit).map(([check, ...others]) => {
            const Icon = ICON[check.severity];
            const remedies = [check, ...others]
              .slice(0, HOSTS_WITH_REMEDIES)
              .flatMap((one) => [...suggestedBy(one).filter(isOffered), ...editOf(one)]);
            return (
              <li
                key={`${check.host}/${check.check}/${english(check.message)}`}
                className={styles.issue}
                data-severity={check.severity}
              >
                <Icon size={16} aria-hidden className={styles.issueIcon} />
                <div className={styles.issueBody}>
                  <p>
                    <strong>{`${check.host} · ${say(CHECK_NAMES[check.check])}`}</strong>{' '}
                    {withCode(say(check.message))}
                  </p>
                  {check.hint !== undefined && <p className="muted">{withCode(say(check.hint))}</p>}
                  <SimilarFindings others={others} />
                  <RemedyButtons
                    remedies={[...new Map(remedies.map((one) => [JSON.stringify(one), one])).values()]}
                  />
                </div>
              </li>
            );
          })}
        </ul>
      )}
    </div>
  );
}

/** Leads to the field of the document that can correct a check, if there is one. */
function editOf(check: HostCheck): readonly Remedy[] {
  const field = fieldOfCheck(check);
  return field.length === 0 ? [] : [{ kind: 'host', host: check.host, field }];
}

const LEVEL_LABELS = {
  ok: msg`OK`,
  note: msg`note`,
  warning: msg`warning`,
  blocker: msg`blocker`,
};

function Cell({ name, checks }: { readonly name: CheckName; readonly checks: readonly HostCheck[] }) {
  const say = useSay();
  const worst = ORDER.find((severity) => checks.some((check) => check.severity === severity));
  if (worst === undefined) return <td className="muted">–</td>;
  const Icon = ICON[worst];
  const words = checks.map((check) => say(check.message)).join('\n');
  return (
    <td>
      <Tooltip label={<span className={styles.tip}>{withCode(words)}</span>} multiline maw={360}>
        <span
          className={styles.cell}
          data-severity={worst}
          role="img"
          aria-label={`${say(CHECK_NAMES[name])}: ${say(LEVEL_LABELS[worst])}. ${words}`}
        >
          <Icon size={15} strokeWidth={2.2} aria-hidden />
        </span>
      </Tooltip>
    </td>
  );
}
