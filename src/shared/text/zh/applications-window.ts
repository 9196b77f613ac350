import type { Sentences } from './types.js';

export const applicationsWindow: Sentences = [
  ['No snapshot is saved before these changes.', '执行这些变更前不会保存快照。'],
];
