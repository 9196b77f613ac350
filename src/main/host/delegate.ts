import type { HostConnection } from './types.js';

/** Returns a plain object that passes every call to a connection, so that a wrapper can replace some of them. */
export const delegateTo = (connection: HostConnection): HostConnection => ({
  host: connection.host,
  user: connection.user,
  hostKey: connection.hostKey,
  readyMs: connection.readyMs,
  closed: connection.closed,
  exec: (argv, options) => connection.exec(argv, options),
  script: (text, args, options) => connection.script(text, args, options),
  writeFile: (path, content, mode, options) => connection.writeFile(path, content, mode, options),
  readFile: (path) => connection.readFile(path),
  docker: () => connection.docker(),
  forward: (address, port, options) => connection.forward(address, port, options),
  token: async (why) => (await connection.token?.(why)) ?? null,
  allowsUnverified: async (doubt) => (await connection.allowsUnverified?.(doubt)) === true,
  usesSudo: () => connection.usesSudo?.() === true,
  prepare: (target, count, until) => connection.prepare?.(target, count, until),
  http: (request) => connection.http(request),
  httpStream: (request, body) => connection.httpStream(request, body),
});
