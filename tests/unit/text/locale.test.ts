import { describe, expect, it } from 'vitest';
import {
  dateText,
  dateTimeText,
  numberText,
  shortTimeText,
  timeText,
} from '../../../src/shared/text/index.js';

describe('formatting for display', () => {
  it('groups digits as the language does', () => {
    expect(numberText(1234567, 'en')).toBe('1,234,567');
    expect(numberText(0.26, 'zh')).toBe('0.3');
    expect([numberText(0, 'en'), numberText(null, 'en')]).toEqual(['0', '–']);
  });

  it('uses a 24-hour clock that starts at 00', () => {
    const at = new Date(2026, 2, 4, 0, 5, 9).getTime();
    expect([timeText(at, 'en'), shortTimeText(at, 'en')]).toEqual(['00:05:09', '00:05']);
    expect(dateTimeText(at, 'en')).toBe('Mar 4, 2026, 00:05');
    expect(dateText(at, 'zh')).toBe('2026年3月4日');
  });
});
