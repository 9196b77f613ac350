/** The size of a document. See docs/design/window.md. */

/** Maximum length of a document, in UTF-16 code units. */
export const MAX_TEXT = 4 * 1024 * 1024;
/** Maximum number of hosts and, since each runs one at most, of nodes. No list or mapping is longer. */
export const MAX_HOSTS = 10_000;
export const MAX_DATACENTERS = 64;
