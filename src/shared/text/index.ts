export { actionsOf, type HintAction, suggest, withoutCommands } from './actions.js';
export { causeOf, folded, type Noted, subjectOf } from './alike.js';
export * from './counts.js';
export { format, formatAll, type Language, loadLanguage, resolveLanguage } from './format.js';
export * from './locale.js';
export {
  english,
  isMessage,
  type Message,
  type MessageValue,
  msg,
  plural,
  type Said,
  said,
  strong,
  type Text,
} from './message.js';
export { named, patternOf, type Told, together } from './together.js';
