/** What to tell the owner of a container that does not use its host's resolver, or cannot reach it. */
import { type Message, msg } from '../text/index.js';

/** Returns the options that give a container its name servers. */
export const dnsOptions = (servers: readonly string[]): Message =>
  msg`\`dns: [${servers.join(', ')}]\` in Compose, or \`${servers.map((one) => `--dns ${one}`).join(' ')}\` for docker run`;

/** @param servers the name servers that the resolver asks, without those on its own host */
export const cutOffAdvice = (servers: readonly string[]): Message =>
  msg`Recreate each such container with a DNS server that its network can reach: ${dnsOptions(servers.length === 0 ? ['ADDRESS'] : [...new Set(servers)])}. It then resolves all names except Consul’s.`;
