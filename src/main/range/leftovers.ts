/** Changes that a range and its engine make to the computer outside their own files, and how they are reverted. */
import { access, constants, readFile, rm, writeFile } from 'node:fs/promises';
import { run, which } from './process.js';

const FORWARDING = '/proc/sys/net/ipv4/ip_forward';

async function iptables(...argv: string[]): Promise<{ code: number; output: string }> {
  return (await which('iptables')) === null ? { code: 1, output: '' } : run('iptables', ['-w', ...argv]);
}

/**
 * Returns the iptables rules for a range's bridge. Raftyard's engine runs with iptables disabled: an engine flushes Docker's chains when it
 * starts, and with them the published ports of any other engine on the computer. These rules let the hosts reach each other, if the
 * computer filters bridged traffic, and outside networks unless they are isolated. If they cannot be set, the range works without outside
 * access.
 */
function bridgeRules(bridge: string, subnet: string, isolated: boolean): { table: string; rule: string[] }[] {
  if (isolated)
    return [
      { table: 'filter', rule: ['FORWARD', '-i', bridge, '-o', bridge, '-j', 'ACCEPT'] },
      // Traffic from other ranges arrives with an address of this computer, which the hosts would answer. This table is evaluated before
      // the rules of those ranges.
      { table: 'mangle', rule: ['FORWARD', '-i', bridge, '!', '-o', bridge, '-j', 'DROP'] },
      { table: 'mangle', rule: ['FORWARD', '!', '-i', bridge, '-o', bridge, '-j', 'DROP'] },
    ];
  return [
    { table: 'nat', rule: ['POSTROUTING', '-s', subnet, '!', '-o', bridge, '-j', 'MASQUERADE'] },
    { table: 'filter', rule: ['FORWARD', '-i', bridge, '-j', 'ACCEPT'] },
    { table: 'filter', rule: ['FORWARD', '-o', bridge, '-j', 'ACCEPT'] },
  ];
}

/** Adds the missing rules for a bridge. */
export async function openBridge(bridge: string, subnet: string, isolated: boolean): Promise<void> {
  for (const { table, rule } of bridgeRules(bridge, subnet, isolated)) {
    if ((await iptables('-t', table, '-C', ...rule)).code !== 0) await iptables('-t', table, '-I', ...rule);
  }
}

/** Returns the arguments that delete the rules in `iptables -S` output that name a bridge. */
export function deletions(listing: string, bridge: string): string[][] {
  return listing
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((words) => words[0] === '-A' && words.includes(bridge))
    .map((words) => ['-D', ...words.slice(1)]);
}

/** Deletes every rule for forwarded traffic that names the bridge. */
export async function closeBridge(bridge: string): Promise<void> {
  for (const [table, chain] of [
    ['nat', 'POSTROUTING'],
    ['filter', 'FORWARD'],
    ['mangle', 'FORWARD'],
  ] as const) {
    const { code, output } = await iptables('-t', table, '-S', chain);
    if (code !== 0) continue;
    for (const argv of deletions(output, bridge)) await iptables('-t', table, ...argv);
  }
}

/** Records the IP forwarding setting before Raftyard's engine first enables it. Keeps an older record. */
export async function recordForwarding(file: string): Promise<void> {
  const value = (await readFile(FORWARDING, 'utf8').catch(() => '')).trim();
  await writeFile(file, `${value}\n`, { flag: 'wx' }).catch(() => undefined);
}

/** Disables IP forwarding if it was disabled before, unless another Docker Engine has rules that need it. */
export async function restoreForwarding(file: string): Promise<void> {
  const before = (await readFile(file, 'utf8').catch(() => '')).trim();
  if (before !== '0') return;
  const { output } = await iptables('-t', 'filter', '-S', 'FORWARD');
  if (!/-A FORWARD /.test(output)) await writeFile(FORWARDING, '0\n').catch(() => undefined);
}

const INOTIFY = '/proc/sys/fs/inotify/max_user_instances';
/** A host's systemd, its services and one login use about fifteen; Linux allows root 128 by default. */
const INOTIFY_WANTED = 1024;

/**
 * Raises the kernel's limit of inotify instances per user, which all hosts share, and records the old value. Does nothing if it is high
 * enough, or cannot be changed (then about eight hosts fit).
 */
export async function raiseInotify(note: string): Promise<void> {
  const value = Number((await readFile(INOTIFY, 'utf8').catch(() => '')).trim());
  if (!Number.isInteger(value) || value <= 0 || value >= INOTIFY_WANTED) return;
  try {
    await writeFile(INOTIFY, `${INOTIFY_WANTED}\n`);
  } catch {
    return;
  }
  await writeFile(note, `${value}\n`, { flag: 'wx' }).catch(() => undefined);
}

/** Returns the limit that {@link raiseInotify} can guarantee; 0 if this user cannot change it. */
export const raisableInotify = (): Promise<number> =>
  access(INOTIFY, constants.W_OK).then(
    () => INOTIFY_WANTED,
    () => 0,
  );

/** Restores the recorded limit, unless it has been changed since. */
export async function restoreInotify(note: string): Promise<void> {
  const before = (await readFile(note, 'utf8').catch(() => '')).trim();
  const now = (await readFile(INOTIFY, 'utf8').catch(() => '')).trim();
  if (/^\d+$/.test(before) && now === String(INOTIFY_WANTED)) {
    await writeFile(INOTIFY, `${before}\n`).catch(() => undefined);
  }
  await rm(note, { force: true });
}

/** Returns the mount points at or below a folder in /proc/self/mountinfo text, deepest first. */
export function mountsBelow(mountinfo: string, folder: string): string[] {
  return mountinfo
    .split('\n')
    .map((line) =>
      (line.split(' ')[4] ?? '').replaceAll(/\\([0-7]{3})/g, (_, o: string) =>
        String.fromCharCode(parseInt(o, 8)),
      ),
    )
    .filter((path) => path === folder || path.startsWith(`${folder}/`))
    .reverse();
}

/** Unmounts what a killed engine left below a folder: mount points cannot be removed. */
export async function unmountBelow(folder: string): Promise<void> {
  const info = await readFile('/proc/self/mountinfo', 'utf8').catch(() => '');
  for (const path of mountsBelow(info, folder)) await run('umount', ['-l', path]);
}
