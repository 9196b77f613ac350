/** A valid document for tests to break, and compact views of the findings. */
import { parseDocument } from 'yaml';
import { type Rendered, renderMessages } from '../../../src/shared/text/index.js';
import { type Finding, readTopology } from '../../../src/shared/topology/index.js';

export const GOOD = `raftyard: 1
id: 5b0d7a52-93f4-4e0b-8a7c-d1e2f3a4b5c6
name: good
image: hashicorp/consul:1.22
datacenters:
  - name: dc1
    nodes:
      - name: node1
        host: a
      - name: node2
        host: b
      - name: node3
        host: c
hosts:
  - name: a
    address: 192.0.2.1
  - name: b
    address: 192.0.2.2
  - name: c
    address: 192.0.2.3
`;

/** The good document with one value changed (removed where undefined). */
export function spoil(path: readonly (string | number)[], value: unknown): string {
  const document = parseDocument(GOOD);
  if (value === undefined) document.deleteIn(path);
  else document.setIn(path, document.createNode(value));
  return document.toString({ lineWidth: 0 });
}

export const codes = (text: string): string[] => readTopology(text).findings.map((f) => f.code);

/** The one finding of a code, its message in English; fails where there are none or several. */
export function only(text: string, code: string): Rendered<Finding> {
  const found = readTopology(text).findings.filter((f) => f.code === code);
  const [first] = found;
  if (first === undefined || found.length !== 1) {
    throw new Error(`${found.length} × ${code} in ${JSON.stringify(codes(text))}`);
  }
  return renderMessages(first);
}

/** Returns the text at a finding's position. */
export function textAt(text: string, finding: Pick<Finding, 'line' | 'column'>, length: number): string {
  const line = text.split(/\r?\n/)[(finding.line ?? 0) - 1] ?? '';
  return line.slice((finding.column ?? 0) - 1, (finding.column ?? 0) - 1 + length);
}
