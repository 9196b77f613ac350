import type { Sentences } from './types.js';

export const registrar: Sentences = [['loading the Node.js image', '载入 Node.js 镜像']];
