/** Validation rules for single values. Each takes a string and returns the problem, or undefined if it is valid. */

import { type Message, msg } from '../text/message.js';
import {
  durationMs,
  isContainerName,
  isHostEntryName,
  isImageReference,
  isIpAddress,
  isNodeName,
  isNotOneHost,
  isPort,
  isSecretReference,
  isSshAddress,
  isUnspecified,
  isUserName,
  parseEndpoint,
} from '../values/index.js';
import { DEFAULT_IMAGE } from '../versions/index.js';
import { show } from './text.js';

export interface Problem {
  readonly code: string;
  readonly message: Message;
}
export type Rule = (value: string) => Problem | undefined;

const problem = (code: string, message: Message): Problem => ({ code, message });

/** Code for a value that may be a secret and must not be shown. */
export const SECRET_VALUE = 'secret-value';

/** Cluster name: begins with a letter or digit, at most 64 characters. */
export const clusterName: Rule = (v) =>
  /^[\p{L}\p{N}]/u.test(v) && v.length <= 64 && !/\s$/u.test(v)
    ? undefined
    : problem(
        'bad-name',
        msg`"${show(v)}" is not a valid cluster name: begin with a letter or digit, at most 64 characters`,
      );

/** The cluster's purpose, in a word or two. */
export const label: Rule = (v) =>
  /^[\p{L}\p{N}]+(?:[ ._-][\p{L}\p{N}]+)*$/u.test(v)
    ? undefined
    : problem('bad-name', msg`"${show(v)}" is not a valid label: use words of letters and digits`);

/** A UUID other than all zeros: the cluster's identity on its hosts. */
export const uuid: Rule = (v) =>
  /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i.test(v) && /[1-9a-f]/i.test(v)
    ? undefined
    : problem('bad-id', msg`"${show(v)}" is not a UUID such as 7d1f0c3e-58a4-4c1b-9d6e-2f3a4b5c6d7e`);

/** Consul: "datacenter … Please use only [a-z0-9-_]" (developer.hashicorp.com/consul, agent flags). */
export const datacenterName: Rule = (v) =>
  /^[a-z0-9][a-z0-9_-]{0,63}$/.test(v)
    ? undefined
    : problem(
        'bad-datacenter-name',
        msg`Consul does not accept the datacenter name "${show(v)}": use lowercase letters, digits, - and _, at most 64 characters`,
      );

/** Also accepts fully qualified names and names with underscores, which Consul's DNS does not resolve and which cause a warning. */
export const nodeName: Rule = (v) =>
  isNodeName(v)
    ? undefined
    : problem(
        'bad-node-name',
        msg`"${show(v)}" is not a valid node name: use letters, digits and inner dashes, at most 63 characters`,
      );

/** Name of a host within the document; need not resolve. */
export const hostEntryName: Rule = (v) =>
  isHostEntryName(v)
    ? undefined
    : problem(
        'bad-host-name',
        msg`"${show(v)}" is not a valid host name: use letters, digits and inner dots, dashes and underscores, at most 63 characters`,
      );

/** A name that the Docker Engine accepts. */
export const containerName: Rule = (v) =>
  isContainerName(v)
    ? undefined
    : problem(
        'bad-container-name',
        msg`Docker does not accept the container name "${show(v)}": begin with a letter or digit, followed by letters, digits, _ . -`,
      );

/** An IP address, host name or alias in ~/.ssh/config of one host. */
export const sshAddress: Rule = (v) =>
  isSshAddress(v)
    ? isUnspecified(v) || isNotOneHost(v)
      ? problem('bad-address', msg`"${show(v)}" is not the address of a single host`)
      : undefined
    : problem('bad-address', msg`"${show(v)}" is neither an IP address nor a host name`);

/** IP address of one host: Consul does not advertise names. */
export const advertiseAddress: Rule = (v) => {
  if (!isIpAddress(v))
    return problem('bad-advertise', msg`"${show(v)}" is not an IP address; Consul advertises an IP address`);
  if (isUnspecified(v))
    return problem('bad-advertise', msg`"${show(v)}" is a wildcard address and cannot be advertised`);
  if (isNotOneHost(v)) return problem('bad-advertise', msg`"${show(v)}" is not the address of a single host`);
  return undefined;
};

/** Where an agent's HTTP API answers: IP address and port. */
export const httpApi: Rule = (v) => {
  const place = parseEndpoint(v);
  return place?.port !== undefined &&
    isPort(place.port) &&
    isIpAddress(place.address) &&
    !isUnspecified(place.address)
    ? undefined
    : problem('bad-http-api', msg`"${show(v)}" is not an IP address with a port such as 192.0.2.11:8500`);
};

/** A user name as in Linux and directory services, including `DOMAIN\user`. */
export const sshUser: Rule = (v) =>
  isUserName(v) ? undefined : problem('bad-user', msg`"${show(v)}" is not a valid user name`);

/** Path of a private key; the key itself is rejected. */
export const identityPath: Rule = (v) =>
  v.trim() === '' || /PRIVATE KEY|^-/.test(v)
    ? problem(SECRET_VALUE, msg`identity must be the path of a key file, not the key itself`)
    : undefined;

/** Secrets are references: a literal value in the document would end up in version control. */
export const secretReference: Rule = (v) =>
  isSecretReference(v)
    ? undefined
    : problem(
        SECRET_VALUE,
        msg`a secret must be a reference (env:NAME, file:PATH or prompt), never the value itself`,
      );

const KEY_TYPE =
  /^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)|sk-(ssh-ed25519|ecdsa-sha2-nistp256)@openssh\.com)$/;

/** `type base64 [comment]`; the base64 data repeats the type, which must match. */
export const hostKey: Rule = (v) => {
  const [type = '', data = ''] = v.split(' ');
  const wrong = problem('bad-host-key', msg`a host key must be in known_hosts format: ssh-ed25519 AAAA…`);
  if (!KEY_TYPE.test(type) || !/^[A-Za-z0-9+/]{40,}={0,2}$/.test(data)) return wrong;
  try {
    const blob = atob(data);
    return blob.slice(0, 4 + type.length) === `\0\0\0${String.fromCharCode(type.length)}${type}`
      ? undefined
      : wrong;
  } catch {
    return wrong;
  }
};

/** A reference to a Docker image, with or without registry, tag and digest. */
export const imageReference: Rule = (v) =>
  isImageReference(v)
    ? undefined
    : problem('bad-image', msg`"${show(v)}" is not an image reference such as ${DEFAULT_IMAGE}`);

/** System directories: writing there, or removing them on destroy, would break the host. */
const SYSTEM =
  /^\/(bin|boot|dev|etc|home|lib|lib32|lib64|libx32|media|mnt|opt|proc|root|run|sbin|srv|sys|tmp|usr|var|usr\/local|home\/[^/]+|var\/(lib|log|cache|spool|mail|opt|backups|local))?$/;
const SYSTEM_TREE =
  /^\/(bin|boot|dev|etc|lib|lib32|lib64|libx32|proc|run|sbin|sys|tmp|usr\/(?!local\/)[^/]+|usr\/local\/(bin|sbin|lib|share|etc)|var\/(run|lock|tmp)|var\/lib\/(docker|containerd|dpkg|rpm|systemd)|root\/\.ssh)(\/|$)/;

/** An absolute path below which Raftyard may write and remove files: not a system directory. */
export const workingDirectory: Rule = (v) => {
  if (!v.startsWith('/'))
    return problem('bad-workdir', msg`"${show(v)}" is not an absolute path such as /opt/consul`);
  if (v === '/' || SYSTEM.test(v) || SYSTEM_TREE.test(v)) {
    return problem(
      'system-workdir',
      msg`"${show(v)}" is a system directory; use a separate one such as /opt/consul`,
    );
  }
  const parts = v.slice(1).split('/');
  if (parts.some((p) => p === '' || p === '.' || p === '..')) {
    return problem(
      'bad-workdir',
      msg`"${show(v)}" must not contain //, /./ or /../, and must not end with /`,
    );
  }
  if (!/^[\p{L}\p{M}\p{N}._@+=/-]+$/u.test(v)) {
    return problem('bad-workdir', msg`"${show(v)}" may contain only letters, digits and . _ - @ + =`);
  }
  return undefined;
};

/** Hours between Consul's minimum of 6 and an upper limit of ten years. */
export const rejoinAge: Rule = (v) => {
  const hours = Number(/^([1-9]\d{0,5})h$/.exec(v)?.[1]);
  return hours >= 6 && hours <= 87_600
    ? undefined
    : problem('bad-rejoin-age', msg`"${show(v)}" is not a number of hours from 6h to 87600h, such as 720h`);
};

/** Returns the rule for a Go duration within limits. */
export const durationWithin =
  (least: string, most: string): Rule =>
  (v) => {
    const [from = 0, ms = -1, to = 0] = [least, v, most].map(durationMs);
    return ms >= from && ms <= to
      ? undefined
      : problem('bad-duration', msg`"${show(v)}" is not a duration from ${least} to ${most}`);
  };

/** Number of simultaneous operations, absolute or in percent. */
export const atOnce: Rule = (v) =>
  /^([1-9]\d{0,2}|([1-9]\d?|100)%)$/.test(v)
    ? undefined
    : problem('bad-share', msg`"${show(v)}" is neither a number such as 3 nor a percentage such as 20%`);

/** Options derived from the topology: a second value would conflict with the one that Raftyard sets. */
const OWNED = new Set(
  (
    'server advertise bootstrap bootstrap-expect join start-join retry-join retry-interval retry-max data-dir ' +
    'config-dir config-file config-format node datacenter dc client ui ui-dir dev hcl ' +
    'http-port server-port serf-lan-port serf-wan-port'
  ).split(' '),
);

/** An option of `consul agent` as `-name=value`; rejects secrets, and options that Raftyard sets. */
export const agentOption: Rule = (v) => {
  const match = /^--?([A-Za-z][A-Za-z0-9-]*)(=.*)?$/.exec(v);
  // The value is not shown: it may belong to a secret option.
  if (match === null) {
    return problem(
      'bad-option',
      msg`an agent option begins with - and has its value after =, as in -log-level=debug`,
    );
  }
  const name = match[1] ?? '';
  if (name === 'encrypt') {
    return problem(SECRET_VALUE, msg`-encrypt would write the gossip key into the document`);
  }
  // Until Consul 0.8.
  if (name === 'atlas-token')
    return problem(SECRET_VALUE, msg`-atlas-token would write a token into the document`);
  // The only way to turn off the web UI: the servers' -ui overrides configuration files.
  if (name === 'ui' && match[2] === '=false') return undefined;
  // The classic style has no `config`. Clients leave by default, and a server that left would lose its vote.
  if (name === 'hcl' && /^= *leave_on_terminate\b/.test(match[2] ?? ''))
    return /^= *leave_on_terminate *= *false *$/.test(match[2] ?? '')
      ? undefined
      : problem(
          'owned-option',
          msg`-hcl accepts only leave_on_terminate=false: clients leave by default, and servers must not`,
        );
  if (OWNED.has(name)) return problem('owned-option', msg`-${name} is set by Raftyard from the document`);
  return undefined;
};
