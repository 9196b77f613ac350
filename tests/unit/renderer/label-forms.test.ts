import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { labelForms } from '../../../src/renderer/ui/container/label-forms.js';

it('adds the resolver to both forms, only if the host requires it', () => {
  const { run, compose } = labelForms(['SERVICE_NAME=web'], '172.17.0.1');
  expect(run).toBe('--dns 172.17.0.1 -l SERVICE_NAME=web');
  expect(parse(compose)).toEqual({ dns: ['172.17.0.1'], labels: ['SERVICE_NAME=web'] });
  expect(JSON.stringify(labelForms(['SERVICE_NAME=web'], undefined))).not.toContain('dns');
});
