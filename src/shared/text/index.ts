export { actionsOf, type HintAction, ifManaged, suggest, withoutCommands } from './actions.js';
export * from './counts.js';
export { type EditName, editsIn, offering } from './edits.js';
export { format, formatAll, type Language, loadLanguage, resolveLanguage } from './format.js';
export { asAgent, asName, asNode, keepCase } from './kinds.js';
export * from './locale.js';
export { because, joinReasons, mergeTexts, type NamedText, nameList, patternOf } from './merge.js';
export {
  english,
  isMessage,
  type Message,
  type MessageValue,
  msg,
  plural,
  type Rendered,
  renderMessages,
  strong,
  type Text,
} from './message.js';
export { causeOf, type FindingLike, groupSimilar, subjectOf } from './similar.js';
