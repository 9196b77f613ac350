/** Finds advice to apply that lacks its action. Only advice with the action is withheld while data is lost or a cluster is split. */
import ts from 'typescript';
import { messagesIn } from './messages.mjs';

/** The sources of what status, doctor, lookup and the window say about a running cluster. */
const DIAGNOSES = [
  /^src\/shared\/(live|doctor|consul|probes)\//,
  /^src\/shared\/capabilities\/[^/]+\/live\//,
  /^src\/main\/(consul|probes|engine\/observe|features\/(status|doctor|lookup|watch))\//,
  /^src\/main\/capabilities\/[^/]+\/(health|lookup|resolving)\.ts$/,
  /^src\/renderer\/features\/(overview|doctor)\//,
];

/** The beginnings of the messages there that use the word, but advise no apply. */
const NO_ADVICE = [
  'it lacks {0} entries that another server had applied',
  'nothing listens on {0}, and the iptables redirect',
  'Their data is not merged. Do not apply',
  'The hosts already match the document',
  'An apply renews them when they near expiry.',
];

/** The title of a repair, which `repairOf` withholds by its operation. */
const REPAIR = 'Apply the document';

/** The actions whose command is an apply. */
const TAG = /^(apply$|suggest(Command)?\(\s*'(apply|install-docker|keep-data|start-empty)')/;

const isTagged = ({ template }) =>
  ts.isTemplateExpression(template) &&
  template.templateSpans.some(({ expression }) => TAG.test(expression.getText()));

/** Returns the messages of a source file that mention an apply without its action. */
export const untaggedAdviceIn = (source) =>
  DIAGNOSES.some((paths) => paths.test(source.fileName))
    ? messagesIn(source).filter(
        ({ template, node }) =>
          /\bappl(y|ying|ied)\b/i.test(template) &&
          !isTagged(node) &&
          template !== REPAIR &&
          !NO_ADVICE.some((start) => template.startsWith(start)),
      )
    : [];
