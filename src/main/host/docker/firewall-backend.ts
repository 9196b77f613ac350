/** Docker's choice between iptables and nftables. */

/** The part of `docker info` that names the backend. */
interface Info {
  readonly FirewallBackend?: { readonly Driver?: string } | null;
}

/** Docker reports `nftables` or `nftables+firewalld`, whether a flag or its file has chosen that. Older engines have only iptables. */
export const usesNftables = (info: Info): boolean =>
  info.FirewallBackend?.Driver?.startsWith('nftables') === true;
