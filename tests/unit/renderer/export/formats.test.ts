import { describe, expect, it } from 'vitest';
import { firstFile, highlight, languageOf } from '../../../../src/renderer/features/export/formats.js';

describe('export preview', () => {
  it('shows the script before the README', () => {
    expect(firstFile(['README.md', 'docker01/consul-start.sh'])).toBe('docker01/consul-start.sh');
    expect(firstFile(['README.md', 'inventory.yaml', 'playbook.yaml'])).toBe('playbook.yaml');
    expect(firstFile([])).toBeUndefined();
  });

  it('detects file types by name', () => {
    expect(['a/consul-start.sh', 'compose.yaml', 'x.json', 'README.md', 'LICENSE'].map(languageOf)).toEqual([
      'bash',
      'yaml',
      'json',
      'markdown',
      'plaintext',
    ]);
  });

  it('escapes all highlighted text', () => {
    for (const language of ['bash', 'yaml', 'json', 'markdown', 'ini', 'plaintext'] as const)
      expect(highlight('x: <img src=x onerror=alert(1)>', language)).not.toContain('<img');
  });
});
