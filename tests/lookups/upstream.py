"""Usage: upstream.py ADDRESS LOG NAME=ANSWER...

A name server that knows the IPv4 addresses of some names, answers NXDOMAIN at once for every other name, and logs each name that it is asked.
SIGUSR1 makes it answer every query with SERVFAIL, until the next SIGUSR1.
"""
import signal, socket, socketserver, struct, sys, threading

address, log_path, *pairs = sys.argv[1:]
records = dict(pair.split('=') for pair in pairs)
log = open(log_path, 'a', buffering=1)
failing = threading.Event()
signal.signal(signal.SIGUSR1, lambda *_: failing.clear() if failing.is_set() else failing.set())


def answer(query):
    at, labels = 12, []
    while query[at]:
        labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
        at += query[at] + 1
    name = '.'.join(labels)
    log.write(name + '\n')
    known = name in records and not failing.is_set()
    code = 0 if known else 2 if failing.is_set() else 3
    has_record = known and struct.unpack('>H', query[at + 1:at + 3])[0] == 1
    header = query[:2] + struct.pack('>HHHHH', 0x8580 | code, 1, has_record, 0, 0)
    record = b'\xc0\x0c' + struct.pack('>HHIH', 1, 1, 5, 4) + socket.inet_aton(records[name]) if has_record else b''
    return header + query[12:at + 5] + record


class Udp(socketserver.BaseRequestHandler):
    def handle(self):
        query, connection = self.request
        connection.sendto(answer(query), self.client_address)


class Tcp(socketserver.StreamRequestHandler):
    def handle(self):
        while length := self.rfile.read(2):
            reply = answer(self.rfile.read(struct.unpack('>H', length)[0]))
            self.wfile.write(struct.pack('>H', len(reply)) + reply)


socketserver.TCPServer.allow_reuse_address = True
threading.Thread(target=socketserver.ThreadingTCPServer((address, 53), Tcp).serve_forever, daemon=True).start()
socketserver.UDPServer((address, 53), Udp).serve_forever()
