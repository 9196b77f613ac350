import { describe, expect, it } from 'vitest';
import { filesOf, rangeConsul } from '../../../scripts/lib/consul-files.mjs';

const HERE = import.meta.filename;

describe('--consul of the scripts', () => {
  it('takes the files up to the next option, and gives them to the practice range', () => {
    expect(filesOf(['--cli', '--consul', HERE, HERE, '--apply', 'x'], '--consul')).toEqual([HERE, HERE]);
    expect(rangeConsul(['--cli', '--consul', HERE, '--apply'])).toEqual(['--consul', HERE]);
  });

  it('leaves the range unchanged if omitted', () => {
    expect(filesOf(['--cli'], '--consul')).toBeUndefined();
    expect(rangeConsul(['--cli'])).toEqual([]);
  });

  it('rejects a missing file and an empty list', () => {
    expect(() => rangeConsul(['--consul', `${HERE}.none`])).toThrow('does not exist');
    expect(() => rangeConsul(['--consul', '--cli'])).toThrow('requires a file');
  });
});
