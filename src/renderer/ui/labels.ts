/** Labels that several features display. */
import { msg } from '../../shared/text/index.js';

export const ERROR_TITLES = {
  usage: msg`Action not available`,
  'invalid-topology': msg`The document has errors`,
  'host-unreachable': msg`Host unreachable`,
  'host-key-unknown': msg`Unknown host key`,
  'host-key-changed': msg`Host key has changed`,
  'host-key-revoked': msg`Host key is revoked`,
  'auth-failed': msg`Login refused`,
  'connection-lost': msg`Connection lost`,
  timeout: msg`Timed out`,
  cancelled: msg`Cancelled`,
  'sudo-denied': msg`No root access`,
  'docker-not-installed': msg`Docker is not installed`,
  'docker-not-running': msg`Docker is not running`,
  'docker-denied': msg`Docker access denied`,
  'docker-failed': msg`Docker failed`,
  'command-failed': msg`A command failed`,
  'forwarding-refused': msg`Forwarding refused by sshd`,
  conflict: msg`Conflict with an unmanaged resource`,
  blocked: msg`Blocked`,
  'image-unavailable': msg`Image not available`,
  'lock-held': msg`Another run is changing this cluster`,
  'plan-outdated': msg`The plan is outdated`,
  regression: msg`Applications are affected`,
  'quorum-not-reached': msg`No quorum`,
  'consul-api': msg`Consul returned an error`,
  'secrets-needed': msg`Secret not available`,
  io: msg`File error`,
  internal: msg`Unexpected error`,
};

export const CHECK_NAMES = {
  reachable: msg`SSH`,
  clock: msg`Clock`,
  root: msg`Root`,
  docker: msg`Docker`,
  'docker-boot': msg`At boot`,
  image: msg`Image`,
  ports: msg`Ports`,
  firewall: msg`Firewall`,
  dns: msg`DNS settings`,
  address: msg`Address`,
  source: msg`Source`,
  disk: msg`Disk`,
  container: msg`Container`,
  volume: msg`Volume`,
  workdir: msg`Directory`,
  system: msg`System`,
};

/** Where a secret comes from. */
export const SECRET_LABELS = {
  none: msg`None{#option}`,
  prompt: msg`Ask each time`,
  env: msg`From an environment variable`,
  file: msg`From a file`,
};
