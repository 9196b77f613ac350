import type { Connection } from 'ssh2';

interface Protocol {
  channelOpenFail(id: number, reason: number, text: string): void;
}

/** Gives a server's refusals the text of an sshd that SELinux keeps from connecting. ssh2 has no option for it. */
export function sayOpenFailed(client: Connection): void {
  const protocol = (client as unknown as { readonly _protocol: Protocol })._protocol;
  const fail = protocol.channelOpenFail.bind(protocol);
  protocol.channelOpenFail = (id, reason) => fail(id, reason, 'open failed');
}
