/** Selects another datacenter: local servers forward the request to its leader. Absent: the local datacenter, any server. */
export interface OtherDatacenter {
  readonly datacenter: string;
}

/** Returns the `?dc=` query for a datacenter; empty for the local one. */
export const datacenterQuery = (place: OtherDatacenter | undefined): string =>
  place === undefined ? '' : `?dc=${encodeURIComponent(place.datacenter)}`;

/** Any server answers for the local datacenter; for another datacenter, its leader does. */
export const routingQuery = (from: OtherDatacenter | undefined): string =>
  from === undefined ? 'stale' : `dc=${encodeURIComponent(from.datacenter)}`;
