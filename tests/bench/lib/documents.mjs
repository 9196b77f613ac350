/** Documents of any size, for the bench and for tests. */

/** Returns a valid document with that many nodes, each on a host with a pinned key: up to three servers in each datacenter, and clients. */
export function documentOf(count, datacenters = 1) {
  const all = Array.from({ length: count }, (_, i) => i + 1);
  const node = (n, place) => {
    const role = place < 3 ? 'server' : 'client';
    return `      - name: ${role}-${n}\n        host: host-${n}\n        role: ${role}\n`;
  };
  const datacenter = (dc) =>
    `  - name: dc${dc}\n    nodes:\n${all
      .filter((n) => (n - dc) % datacenters === 0)
      .map(node)
      .join('')}`;
  const host = (n) => `  - name: host-${n}
    address: 198.18.${Math.floor(n / 250)}.${(n % 250) + 1}
    ssh:
      user: root
      hostKeys:
        - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${String(n).padStart(43, 'A')}
`;
  return `raftyard: 1
id: 11111111-2222-4333-8444-555555555555
name: large
image: hashicorp/consul:1.21.4
datacenters:
${all.slice(0, datacenters).map(datacenter).join('')}hosts:
${all.map(host).join('')}`;
}
