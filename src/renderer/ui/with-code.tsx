/** Renders the parts of a text that are between backticks as code. */
export const withCode = (text: string) =>
  [...text.matchAll(/`([^`]+)`|[^`]+|`/g)].map(({ 0: plain, 1: code, index }) =>
    code === undefined ? plain : <code key={index}>{code}</code>,
  );
