/** What several untidy set-ups are made of. */
import { change } from '../blind/hosts.js';
import { type Placement, type Program, startProgram } from '../blind/programs.js';
import { SUCCEEDS } from '../blind/site.js';
import type { Config } from '../forms.js';
import type { Node } from '../node.js';
import type { Scene } from '../scene.js';

/** Waits until every application succeeds several times in a row, and returns what they printed. */
export async function allWork(...programs: Promise<Program>[]): Promise<string> {
  const lines = programs.map(async (program) => (await program).keepsPrinting(SUCCEEDS));
  return (await Promise.all(lines)).join(' ');
}

/** Starts Consul's image with these options of Docker and flags of the agent, and without the update check. */
export const runAgent = ({ image }: Scene, node: Node, options: string, flags: string): Promise<string> =>
  node.run(
    `docker run --pull never -d -e 'CONSUL_LOCAL_CONFIG={"disable_update_check":true}' ${options} ${image} agent ${flags}`,
  );

export const containerAddress = (node: Node, name: string): Promise<string> =>
  node.run(`docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${name}`);

/** Starts a web server on port 8080 of a container. */
export const serveInContainer = (node: Node, name: string, ...container: string[]): Promise<Program> =>
  startProgram(
    node,
    name,
    `import http.server, socketserver
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
socketserver.TCPServer(('', 8080), Handler).serve_forever()`,
    { container },
  );

/** Registers services with the agent exactly as given, so they may have no check or address. */
export async function announce(node: Node, ...services: Config[]): Promise<void> {
  for (const service of services) await node.api.put('agent/service/register', service);
}

/** Starts a program that holds a lock, as the active member of a database does. */
export const holdLock = (node: Node, name: string, key: string, placement?: Placement): Promise<Program> =>
  startProgram(
    node,
    name,
    `session = json.loads(consul('session/create', {'Name': '${name}', 'TTL': '30s', 'Checks': []}))['ID']
def hold(_):
    consul(f'session/renew/{session}', {})
    if not json.loads(consul(f'kv/${key}?acquire={session}', '${node.role.name}')): raise Exception('the lock is taken')
    return 'reached and holds ${key}'
repeat(hold, 2)`,
    placement,
  );

/** Lists the host itself first and the site's name server second. Without the second, Docker would fall back on a public one. */
export const askLocallyFirst = (node: Node, upstream: string): Promise<string> =>
  change(
    node,
    `printf 'search corp.test\\nnameserver 127.0.0.1\\nnameserver ${upstream}\\n' >/etc/resolv.conf`,
    'cat /etc/raftyard-resolv.conf >/etc/resolv.conf',
  );

/** Adds settings to the right configuration of an agent, before its start. */
export function configure(node: Node, settings: Config): void {
  node.config = { ...node.config, ...settings };
}
