import { type Message, msg } from '../../../shared/text/index.js';
import { useDocument } from '../../stores/document.js';

const HELP = {
  robust: msg`The bootstrap server introduces the agents to each other when the cluster is deployed. Any server can become the leader, and they can start in any order.`,
  classic: msg`The only server with -bootstrap-expect; the others join it. A new cluster cannot form while it is down.`,
};

/** Returns what the bootstrap flag means in the style of the open document. */
export const useBootstrapHelp = (): Message =>
  useDocument(({ shown }) => HELP[shown.draft.bootstrap === 'classic' ? 'classic' : 'robust']);
