/** Types for tests in TypeScript; the code and its explanations are in advice.mjs. */
import type ts from 'typescript';

export function untaggedAdviceIn(source: ts.SourceFile): { template: string; node: ts.Node }[];
