import { run, which } from './process.js';

/**
 * Returns the Debian mirror to build from, as mmdebstrap's last argument: RAFTYARD_DEBIAN_MIRROR, else the one that this computer's apt
 * uses, which may be nearby; empty (mmdebstrap's own default) if neither is known.
 */
export async function debianMirror(): Promise<string[]> {
  const own = process.env['RAFTYARD_DEBIAN_MIRROR'];
  if (own !== undefined && own !== '') return [own];
  if ((await which('apt-get')) === null) return [];
  const format = '$(REPO_URI)|$(ORIGIN)|$(LABEL)|$(COMPONENT)|$(RELEASE)';
  const { code, output } = await run('apt-get', ['indextargets', '--format', format, 'Identifier: Packages']);
  const mirror = code === 0 ? pickMirror(output) : null;
  return mirror === null ? [] : [mirror];
}

/** Returns the mirror to build from, and the archive of releases that have left the mirrors. */
export async function debianSources(): Promise<{ readonly mirror: string; readonly archive: string }> {
  const [mirror = 'http://deb.debian.org/debian'] = await debianMirror();
  return { mirror, archive: process.env['RAFTYARD_DEBIAN_ARCHIVE'] || 'http://archive.debian.org/debian' };
}

/** Returns the mirror of Debian's releases in `apt-get indextargets` lines, not -security or a third party's; null if absent. */
export function pickMirror(lines: string): string | null {
  for (const line of lines.split('\n')) {
    const [uri = '', origin, label, component, release = ''] = line.split('|');
    const plain = /^[a-z]+$/.test(release) && label === 'Debian';
    if (origin === 'Debian' && component === 'main' && plain && /^https?:\/\//.test(uri))
      return uri.replace(/\/+$/, '');
  }
  return null;
}
