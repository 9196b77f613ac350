/** The examples of the guide's pages. The stories and the host tests run exactly these. */
import { readFileSync } from 'node:fs';

/** Returns the pages' YAML examples by the name in their first line. */
export function guideExamples(language: 'en' | 'zh' = 'en'): ReadonlyMap<string, string> {
  const pages = ['containers', 'grow', 'applications', 'recipes']
    .map((name) => readFileSync(`docs/guide/${language}/${name}.md`, 'utf8'))
    .join('\n');
  return new Map(
    [...pages.matchAll(/^```yaml\n# ([^\n]+)\n(.*?)^```/gms)].map(([, name = '', text = '']) => [name, text]),
  );
}

/** Returns the script of a page: that for redeploying a service, or that for rebooting the hosts. */
export function guideScript(name: 'containers' | 'restart', language: 'en' | 'zh' = 'en'): string {
  const page = readFileSync(`docs/guide/${language}/${name}.md`, 'utf8');
  const [, script] = /^```sh\n(#!\/bin\/sh\n.*?)^```/ms.exec(page) ?? [];
  if (script === undefined) throw new Error(`the guide has no script in ${name}.md`);
  return script;
}

/** Returns the files of the page on the internet, by the name in their first line. Some have the same names as those of other pages. */
export function internetExamples(language: 'en' | 'zh' = 'en'): ReadonlyMap<string, string> {
  const page = readFileSync(`docs/guide/${language}/internet.md`, 'utf8');
  const blocks = [...page.matchAll(/^```(?:yaml|caddyfile)\n# ([^\n]+)\n(.*?)^```/gms)];
  return new Map(blocks.map(([, name = '', text = '']) => [name, text]));
}

/** Returns one example. */
export function guideExample(name: string): string {
  const text = guideExamples().get(name);
  if (text === undefined) throw new Error(`the guide has no example ${name}`);
  return text;
}
