import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const source = join(import.meta.dirname, '../../../src');
const UNMARKED = /(?<!keepCase\(\s*)msg`(sshd?|sudo|systemd|firewalld|iptables|nftables|ufw|dockerd) /;

it('marks every finding that begins with the name of a program', () => {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /^(main|shared).*\.ts$/.test(name),
  );
  expect(files.length).toBeGreaterThan(0);
  expect(files.filter((name) => UNMARKED.test(readFileSync(join(source, name), 'utf8')))).toEqual([]);
});
