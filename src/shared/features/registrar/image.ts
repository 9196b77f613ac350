/** The Node.js image that runs the registrar. */

/** The official image, at a fixed version. Changing it re-creates the registrars of existing clusters. */
export const REGISTRAR_IMAGE = 'node:22.22.2-alpine3.23';
