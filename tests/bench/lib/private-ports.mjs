/** Measures what the rules of a private port cost the connections between two hosts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { raftyard } from './methods.mjs';
import { median, row, within } from './report.mjs';

const PORT = 6379;
const SECONDS = 0.5;
/** Single turns differ by more than the rules cost, so each round has several. */
const TURNS_PER_ROUND = 8;
const MOST_PERCENT = 5;

const SINK = `import socket
server, buffer = socket.create_server(("", 80), backlog=1024), bytearray(1 << 20)
while True:
    with server.accept()[0] as one:
        try:
            while one.recv_into(buffer): pass
        except OSError: pass`;

/** Prints bytes and connections per second. A reset ends each connection, so that none waits in a table. */
const source = (address) => `import socket, struct, time
def connect():
    one = socket.create_connection(("${address}", ${PORT}))
    one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return one
def rate(work):
    done, began = 0, time.monotonic()
    while time.monotonic() < began + ${SECONDS}: done += work()
    return done / (time.monotonic() - began)
def visit():
    with connect() as one:
        one.shutdown(socket.SHUT_WR)
        one.recv(1)
    return 1
block = bytes(1 << 20)
with connect() as one: print(rate(lambda: one.send(block)))
print(rate(visit))`;

/** The part `private-ports` of the bench. @param text a document of a server and a client */
export async function privatePortsPart(hosts, text, image, rounds) {
  const [home, caller] = hosts.list;
  const at = (host, command, input) => hosts.ssh(host, command, { shared: true, input });
  const document = join(hosts.folder, 'private.raftyard');
  writeFileSync(document, `${text}privatePorts: [consul, ${PORT}]\n`);
  await raftyard(['apply', document, '--yes', '--json']);
  await at(
    home,
    `docker run -d --name sink -p ${PORT}:80 --entrypoint sleep ${image} 3600; cat >/run/sink.py`,
    SINK,
  );
  await at(
    home,
    `systemd-run -q --collect --unit sink nsenter -n -t "$(docker inspect -f '{{.State.Pid}}' sink)" python3 /run/sink.py; sleep 1`,
  );
  const guard = (isOn) =>
    at(
      home,
      isOn
        ? 'systemctl reset-failed; systemctl start "$(cd /etc/systemd/system; echo raftyard-api-guard-*)"; sleep 0.5'
        : "systemctl stop 'raftyard-api-guard-*'; sh /opt/consul/consul-api-guard.sh --remove; sleep 0.5",
    );
  const ratios = [];
  try {
    for (let turn = 0; turn < rounds * TURNS_PER_ROUND; turn++) {
      const rates = new Map();
      for (const isOn of turn % 2 === 0 ? [true, false] : [false, true]) {
        await guard(isOn);
        rates.set(isOn, (await at(caller, 'python3 -', source(home.address))).trim().split('\n').map(Number));
      }
      ratios.push(rates.get(true).map((rate, index) => rate / rates.get(false)[index]));
    }
  } finally {
    await at(home, 'systemctl stop sink');
    await hosts.wipe();
  }
  const [bytes, connections] = [0, 1].map((index) => median(ratios.map((pair) => pair[index])));
  const cost = (what, ratio) => within(what, 100 * (1 - ratio), MOST_PERCENT, '%', 1);
  return row(
    'private-ports',
    'A private port',
    [cost('the loss of throughput', bytes), cost('the loss of new connections', connections)],
    {
      result: `${bytes.toFixed(2)} of the throughput and ${connections.toFixed(2)} of the new connections per second of an open port`,
      method: `One host calls a container’s published port on another, ${ratios.length} times with the rules and without them. The figures are the medians of the pairs’ ratios.`,
    },
  );
}
