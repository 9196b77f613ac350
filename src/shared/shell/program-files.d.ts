/** Vite embeds the text of these files. For the compiler's output, scripts/embed-programs.mjs does. */
declare module '*.sh?raw' {
  const text: string;
  export default text;
}

declare module '*.awk?raw' {
  const text: string;
  export default text;
}
