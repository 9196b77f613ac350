/** Names and descriptions of the layouts of a new cluster. */
import { msg } from '../../../shared/text/index.js';

export const LAYOUT_TEXTS = {
  automatic: {
    title: msg`Automatic`,
    text: msg`Uses the roles in your list. Otherwise the first three hosts are servers, and the rest are clients.`,
  },
  empty: {
    title: msg`Empty canvas`,
    text: msg`Starts without nodes. Drag servers and clients onto the canvas.`,
  },
  one: { title: msg`One server`, text: msg`For learning and development. No redundancy.` },
  three: { title: msg`Three servers`, text: msg`The standard cluster. Tolerates the loss of one server.` },
  tutorial: {
    title: msg`Classic bootstrap`,
    text: msg`Three servers in the classic style: one bootstrap server, which the others join.`,
  },
  five: { title: msg`Five servers`, text: msg`Tolerates the loss of two servers.` },
  clients: {
    title: msg`Servers and clients`,
    text: msg`Three servers, and two clients for your services.`,
  },
  services: {
    title: msg`Service discovery and DNS`,
    text: msg`Two clients, each with a web service on port 80 and its check; containers find it through DNS.`,
  },
  'two-datacenters': { title: msg`Two datacenters`, text: msg`Three servers in each, for WAN federation.` },
  'three-datacenters': {
    title: msg`Three datacenters`,
    text: msg`Three servers in each; each one keeps working when another is disconnected.`,
  },
};
