/** The remarks that the window and `raftyard containers` show for a container. Pure. */
import { type Message, msg } from '../../../text/index.js';
import type { ListedContainer } from './containers.js';

const STAYS_DOWN = msg`It has no restart policy, so it stays down after a reboot. Use \`restart: unless-stopped\`.`;

export const remarksOf = ({ remarks = [], noRestartPolicy }: ListedContainer): readonly Message[] =>
  noRestartPolicy ? [...remarks, STAYS_DOWN] : remarks;
