/** Parses the output of the preflight scripts into facts. Pure, and defensive: a host may print anything. */

import { z } from 'zod';
import { cleanField } from '../../../shared/clean.js';
import type { FileFacts, ReachableFacts, RestartDue, VerifiedImage } from '../../../shared/plan/facts.js';
import { SECURE_PARTS } from '../../../shared/topology/index.js';
import type { Sections } from '../../host/script-sections.js';
import { jsonAs } from '../../lib/json.js';

const MACHINES: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  amd64: 'amd64',
  aarch64: 'arm64',
  arm64: 'arm64',
  armv7l: 'arm',
  armv6l: 'arm',
  i386: '386',
  i686: '386',
  ppc64le: 'ppc64le',
  s390x: 's390x',
  riscv64: 'riscv64',
};

/** Returns Docker's name for an architecture reported by `uname -m`. */
export function dockerArchitecture(machine: string): string {
  return MACHINES[machine] ?? (cleanField(machine, 20) || 'unknown');
}

/** Returns mode and SHA-256 of the given files that exist on the host. */
export function parseFiles(all: Sections, paths: readonly string[]): FileFacts[] {
  return (all.get('file') ?? []).flatMap((line) => {
    const match = /^(\d+) ([0-7]{3,4}) ([0-9a-f]{64})(?: ([0-9a-f]{64})?)?$/.exec(line);
    const path = paths[Number(match?.[1])];
    if (match === null || path === undefined) return [];
    const [, , mode = '0', sha256 = '', gossipKey] = match;
    return [
      { path, mode: Number.parseInt(mode, 8), sha256, ...(gossipKey === undefined ? {} : { gossipKey }) },
    ];
  });
}

/** Returns distribution, kernel and architecture of the host. */
export function parseOs(all: Sections): ReachableFacts['os'] {
  const value = (key: string): string => {
    const line = (all.get('os') ?? []).find((entry) => entry.startsWith(`${key}=`));
    return cleanField((line ?? '').slice(key.length + 1).replace(/^(["'])(.*)\1$/, '$2'));
  };
  return {
    id: value('ID') || 'unknown',
    pretty: value('PRETTY_NAME') || 'Linux',
    kernel: cleanField(all.get('kernel')?.[0] ?? ''),
    architecture: dockerArchitecture(all.get('machine')?.[0] ?? ''),
  };
}

/** Parses `DIGEST ID`, as the image-load step writes it; undefined for other text. */
export function parseVerifiedImage(line: string): VerifiedImage | undefined {
  const match = /^(\S+:[0-9a-f]{32,128}) (sha256:[0-9a-f]{64})$/.exec(line);
  const [, digest, id] = match ?? [];
  return digest === undefined || id === undefined ? undefined : { digest, id };
}

const reached = z.union([z.literal(0), z.literal(1), z.literal(2), z.literal(3)]);
const restartDue = z.object({
  container: z.string(),
  startedAt: z.string(),
  inForce: z.partialRecord(z.enum(SECURE_PARTS), reached),
});

/** Parses `<workdir>/.raftyard/restart-due.json`; undefined if it is absent or invalid. */
export function parseRestartDue(base64: string | undefined): RestartDue | undefined {
  return jsonAs(restartDue, Buffer.from(base64 ?? '', 'base64'));
}
