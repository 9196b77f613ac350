import type { Resolving } from '../../../shared/capabilities/registrar/live/containers.js';
import { type Message, msg } from '../../../shared/text/index.js';
import { useSay } from '../../i18n/index.js';
import {
  ContainerButtons,
  ContainerDetails,
  type ContainerProps,
} from '../../ui/container/ContainerDetails.js';
import { Dot, type Tone } from '../../ui/parts.js';
import { withCode } from '../../ui/with-code.js';
import styles from './containers.module.css';

const RESOLVES: Readonly<Record<Resolving['state'], readonly [Tone, Message]>> = {
  yes: ['good', msg`Yes`],
  no: ['warn', msg`No`],
  unknown: ['muted', msg`Unknown`],
};

export function ContainerRow(props: ContainerProps) {
  const say = useSay();
  const { name, image, state, refused, resolves } = props.container;
  return (
    <tr data-testid={`container-${name}`} data-refused={refused}>
      <th scope="row">
        {name} {state !== 'running' && <span className="mono muted">{state}</span>}
        <div className="mono muted truncate" title={image}>
          {image}
        </div>
      </th>
      <td>
        <ContainerDetails {...props} />
      </td>
      <td data-testid="resolves" data-state={resolves?.state}>
        {resolves === undefined ? (
          <span className="muted">–</span>
        ) : (
          <div className={styles.state}>
            <Dot tone={RESOLVES[resolves.state][0]} size={7} /> {say(RESOLVES[resolves.state][1])}
          </div>
        )}
        {resolves?.hint !== undefined && <div className="muted">{withCode(say(resolves.hint))}</div>}
      </td>
      <td>
        <ContainerButtons {...props} />
      </td>
    </tr>
  );
}
