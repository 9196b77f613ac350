/** Returns the container's name for an ID of the form `NODE:CONTAINER:PORT`, whose port is not the published one; otherwise the ID. */
export function instanceLabel({ node, id }: { readonly node: string; readonly id: string }): string {
  const [, prefix, container = id] = /^([^:]+):([^:]+):\d+(?::[a-z]+)?$/.exec(id) ?? [];
  return prefix === node ? container : id;
}
