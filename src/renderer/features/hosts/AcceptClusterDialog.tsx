import { type NewClusterQuestion, newClusterText } from '../../../shared/live/identity.js';
import { msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import page from '../../ui/page.module.css';
import styles from './hosts.module.css';
import { PromptDialog } from './PromptDialog.js';

interface AcceptClusterDialogProps {
  readonly question: NewClusterQuestion;
  onAnswer(accept: boolean): void;
}

/** Shows the servers that answer at a document's address, and asks whether the document shall stand for them. */
export function AcceptClusterDialog({ question, onAnswer }: AcceptClusterDialogProps) {
  const say = useSay();
  const { finding, effect } = newClusterText(question);
  return (
    <PromptDialog
      title={msg`Accept the new cluster?`}
      size="lg"
      confirm={{ color: 'red', label: msg`Accept the new cluster`, testId: 'accept-cluster' }}
      refuse={{ label: msg`Cancel`, testId: 'refuse-cluster' }}
      onConfirm={() => onAnswer(true)}
      onCancel={() => onAnswer(false)}
    >
      <p className={styles.text}>{say(finding)}</p>
      <div className={page.frame}>
        <table className={page.table} data-testid="new-servers">
          <thead>
            <tr>
              <th scope="col">{say(msg`Server`)}</th>
              <th scope="col">{say(msg`Address`)}</th>
              <th scope="col">{say(msg`Node ID`)}</th>
            </tr>
          </thead>
          <tbody>
            {question.servers.map(({ id, name, address }) => (
              <tr key={id}>
                <th scope="row">{name}</th>
                <td>{address}</td>
                <td>{id}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p>{say(effect)}</p>
    </PromptDialog>
  );
}
