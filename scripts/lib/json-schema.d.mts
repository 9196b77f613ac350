export function outputSchema(): object;
