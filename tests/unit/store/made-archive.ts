/** Valid archives with a chosen Raft index and servers, laid out as Consul writes them. */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';

const sumOf = (text: string): string => createHash('sha256').update(text).digest('hex');

export async function archiveOf(index: number, servers: readonly string[], state = ''): Promise<Buffer> {
  const Servers = servers.map((ID) => ({ Suffrage: 0, ID, Address: '192.0.2.1:8300' }));
  const fields = { Version: 1, ID: `2-${index}-1`, Index: index, Term: 2, Configuration: { Servers } };
  const meta = `${JSON.stringify({ ...fields, ConfigurationIndex: 1, Size: state.length })}\n`;
  const files = pack();
  files.entry({ name: 'meta.json' }, meta);
  files.entry({ name: 'state.bin' }, state);
  files.entry({ name: 'SHA256SUMS' }, `${sumOf(meta)}  meta.json\n${sumOf(state)}  state.bin\n`);
  files.finalize();
  return gzipSync(await buffer(files));
}
