/** The header and the library that every program has. */
import { chmodSync, statSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type ProgramValues, programText } from '../../../src/shared/shell/program.js';
import { POSIX_SHELLS, StubbedHost } from './stubbed-host.js';

const FILE = '/etc/settings';

describe.each(POSIX_SHELLS)('under %s', (shell) => {
  function hostWith(body: string, values: ProgramValues = {}): StubbedHost {
    const host = new StubbedHost(shell);
    host.write('/opt/program.sh', programText(`#!/bin/sh\n# A test.\n\n${body}\n`, values));
    host.write(FILE, 'old\n');
    return host;
  }

  it('a value arrives unchanged', async () => {
    const value = `-n 'a' "b" $(touch made) \`touch made\` \\n *\n\n~ 界`;
    const host = hostWith('log "$value"; fail "$count"', { value, count: 3 });
    expect(await host.run('/opt/program.sh')).toMatchObject({ code: 1, stdout: `${value}\n`, stderr: '3\n' });
    expect(host.read('/made')).toBeUndefined();
  });

  it('write_file flushes the content before the rename, and keeps the mode', async () => {
    const host = hostWith(`write_file ${FILE} echo new`);
    host.stub({ mv: 'mv "$@"' });
    host.write(`${FILE}.new`, 'left by an interruption\n');
    chmodSync(host.path(FILE), 0o640);
    const { code, calls } = await host.run('/opt/program.sh');
    expect(calls).toEqual([`sync -- ${FILE}.new`, `mv -f -- ${FILE}.new ${FILE}`, 'sync -- /etc']);
    expect([code, host.read(FILE), statSync(host.path(FILE)).mode & 0o777]).toEqual([0, 'new\n', 0o640]);
  });

  it('write_file flushes everything if sync takes no names', async () => {
    const host = hostWith(`write_file ${FILE} echo new`);
    host.stub({ sync: '[ $# = 0 ]' });
    const { code, calls } = await host.run('/opt/program.sh');
    expect([code, calls.filter((call) => call === 'sync').length]).toEqual([0, 2]);
  });

  it.each(['cat', 'cp', 'sync', 'mv'])('write_file keeps the old content if %s fails', async (command) => {
    const host = hostWith(`if write_file ${FILE} cat /opt/program.sh; then exit 0; else exit 9; fi`);
    host.stub({ [command]: 'echo part; exit 1' });
    const { code } = await host.run('/opt/program.sh');
    expect([code, host.read(FILE), host.read(`${FILE}.new`)]).toEqual([9, 'old\n', undefined]);
  });
});
