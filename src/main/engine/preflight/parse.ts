/** Parses the output of the preflight scripts into facts. Pure, and defensive: a host may print anything. */

import { z } from 'zod';
import { cleanField } from '../../../shared/clean.js';
import type {
  FileFacts,
  ListenerFacts,
  ReachableFacts,
  RestartDue,
  VerifiedImage,
} from '../../../shared/plan/facts.js';
import { SECURE_PARTS } from '../../../shared/topology/index.js';
import { canonicalAddress, isLinkLocal, isLoopback, isPrivateAddress } from '../../../shared/values/index.js';
import type { Sections } from '../../host/script-sections.js';
import { jsonAs } from '../../lib/json.js';

type Addresses = ReachableFacts['addresses'];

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

/**
 * Returns host clock minus local clock in milliseconds, measured at the middle of the round trip; null if the answer is not a time.
 *
 * @param answer output of `date +%s%N`; busybox omits the nanoseconds
 */
export function clockOffset(answer: string, sentMs: number, receivedMs: number): number | null {
  const digits = /^\d{9,20}/.exec(answer.trim())?.[0];
  if (digits === undefined) return null;
  const hostMs = digits.length > 12 ? Number(digits) / 1e6 : Number(digits) * 1000 + 500;
  return Math.round(hostMs - (sentMs + receivedMs) / 2);
}

/** Parses `ip -o addr`; omits loopback and link-local addresses. */
export function parseAddresses(all: Sections): Addresses {
  const found: { interface: string; address: string; private: boolean }[] = [];
  const add = (name: string, address: string): void => {
    if (isLoopback(address) || isLinkLocal(address)) return;
    found.push({ interface: name, address, private: isPrivateAddress(address) });
  };
  for (const line of all.get('addr') ?? []) {
    const match = /^\d+:\s+(\S+)\s+inet6?\s+([0-9a-fA-F.:]+)/.exec(line);
    if (match?.[1] !== undefined && match[2] !== undefined) add(match[1].replace(/@.*$/, ''), match[2]);
  }
  for (const address of all.get('plain-addr') ?? []) {
    if (/^[0-9a-fA-F.:]+$/.test(address)) add('', address);
  }
  return found;
}

const portOf = (text: string): { address: string; port: number } | null => {
  const at = text.lastIndexOf(':');
  const port = Number(text.slice(at + 1));
  if (at < 0 || !Number.isInteger(port) || port <= 0 || port > 65535) return null;
  const address = text
    .slice(0, at)
    .replace(/^\[|\]$/g, '')
    .replace(/%.*$/, '');
  return { address: address === '' ? '*' : address, port };
};

/** Returns an address that the kernel prints in words of 32 bits, each in the byte order of the machine, which is little-endian. */
function kernelAddress(hex: string): string {
  const bytes = (hex.match(/.{8}/g) ?? []).flatMap((word) => (word.match(/../g) ?? []).reverse());
  const numbers = bytes.map((byte) => Number.parseInt(byte, 16));
  if (numbers.length === 4) return numbers.join('.');
  return canonicalAddress((bytes.join('').match(/.{4}/g) ?? []).join(':'));
}

/** States of sockets without a peer: LISTEN, and CLOSE for UDP. https://docs.kernel.org/networking/proc_net_tcp.html */
const KERNEL_STATES = { tcp: '0A', udp: '07' } as const;

/** Parses lines of /proc/net/tcp and similar files, `0: 0100007F:2134 00000000:0000 0A …`. */
function kernelListeners(all: Sections): ListenerFacts[] {
  return (['tcp', 'udp'] as const).flatMap((protocol) =>
    [protocol, `${protocol}6`].flatMap((name) =>
      (all.get(`proc-${name}`) ?? []).flatMap((line) => {
        const found = /^\s*\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) \S+ ([0-9A-F]{2}) /.exec(line);
        const [, address = '', port = '', state] = found ?? [];
        if (state !== KERNEL_STATES[protocol]) return [];
        return [{ protocol, address: kernelAddress(address), port: Number.parseInt(port, 16) }];
      }),
    ),
  );
}

/** Parses `ss -lntup` with or without its header, else `netstat -lntup`, else the kernel's lists. */
export function parseListeners(all: Sections): ListenerFacts[] {
  const found: ListenerFacts[] = [];
  const add = (protocol: string, local: string, process: string | undefined): void => {
    const at = portOf(local);
    if (at === null || !/^(tcp|udp)/.test(protocol)) return;
    const name = process === undefined ? '' : cleanField(process, 40);
    found.push({
      protocol: protocol.startsWith('tcp') ? 'tcp' : 'udp',
      ...at,
      ...(name === '' ? {} : { process: name }),
    });
  };
  for (const line of all.get('ss') ?? []) {
    const [protocol = '', , , , local = ''] = line.trim().split(/\s+/);
    add(protocol, local, /users:\(\("([^"]*)"/.exec(line)?.[1]);
  }
  for (const line of all.get('netstat') ?? []) {
    const fields = line.trim().split(/\s+/);
    add(fields[0] ?? '', fields[3] ?? '', /\s\d+\/(\S+)/.exec(line)?.[1]);
  }
  found.push(...kernelListeners(all));
  return found;
}

/** Returns the source addresses in the output of `ip -o route get`, by canonical destination address. */
export function parseSources(lines: readonly string[] = []): ReadonlyMap<string, string> {
  return new Map(
    lines.flatMap((line) => {
      const [, towards] = /^(?:[a-z]+ )?([0-9a-fA-F.:]+) /.exec(line) ?? [];
      const [, source] = /\ssrc ([0-9a-fA-F.:]+)/.exec(line) ?? [];
      return towards === undefined || source === undefined
        ? []
        : [[canonicalAddress(towards), source] as const];
    }),
  );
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

/** Returns the available bytes in a line of `df -Pk`; 0 if it cannot be parsed. */
export function parseDisk(line: string | undefined): number {
  const fields = (line ?? '').trim().split(/\s+/);
  const percent = fields.findIndex((field) => /^\d+%$/.test(field));
  const available = Number(fields[percent - 1]);
  return Number.isFinite(available) ? available * 1024 : 0;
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
