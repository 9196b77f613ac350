import { describe, expect, it } from 'vitest';
import { filesOf, rangeConsul } from '../../../scripts/lib/consul-files.mjs';

const HERE = import.meta.filename;

describe('--consul of the scripts', () => {
  it('takes the files up to the next option, and gives them to the practice range', () => {
    expect(filesOf(['--cli', '--consul', HERE, HERE, '--apply', 'x'], '--consul')).toEqual([HERE, HERE]);
    expect(rangeConsul(['--cli', '--consul', HERE, '--apply'])).toEqual(['--consul', HERE]);
  });

  it('leaves a range what it has where it is not given', () => {
    expect(filesOf(['--cli'], '--consul')).toBeUndefined();
    expect(rangeConsul(['--cli'])).toEqual([]);
  });

  it('refuses what is not there, and no file at all', () => {
    expect(() => rangeConsul(['--consul', `${HERE}.none`])).toThrow('does not exist');
    expect(() => rangeConsul(['--consul', '--cli'])).toThrow('requires a file');
  });
});
