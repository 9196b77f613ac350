export function onPracticeHosts(
  text: string,
  practice: { readonly id: string; readonly hosts: readonly object[] },
): string;
