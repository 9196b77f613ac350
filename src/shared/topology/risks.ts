import { msg } from '../text/message.js';
import { familyOf, isGone, parseImage } from '../values/index.js';
import { DEFAULT_IMAGE, neededFor } from '../versions/index.js';
import type { Draft } from './draft.js';
import type { Report } from './report.js';
import { SECURE_PARTS } from './secure-parts.js';

/** Warns of valid but risky choices in the document. */
export function checkRisks(draft: Draft, report: Report): void {
  if (draft.bootstrap === 'classic') {
    report.warn(
      'classic-style',
      ['bootstrap'],
      msg`the classic style depends on the boot order: after a power failure the cluster may start without a leader; the robust style works in any order`,
    );
  }
  // With ACLs, access to the port still requires a token.
  if (draft.api === 'exposed' && !draft.secure.acl) {
    report.warn(
      'api-exposed',
      ['api'],
      msg`anyone who can reach port 8500 controls the cluster; with loopback, the API is accessible over SSH only`,
    );
  }
  if (draft.firewall === 'disable') {
    report.warn(
      'firewall-disable',
      ['firewall'],
      msg`disable stops the whole firewall of every host; open opens only the ports that Consul needs`,
    );
  }
  if (draft.data === 'anonymous') {
    report.warn('data-anonymous', ['data'], msg`the data is lost with the container; use volume to keep it`);
  }
  if (draft.image === undefined) return;
  const { registry, path, tag, digest } = parseImage(draft.image);
  if (familyOf(draft.image) === 'progrium' && registry === '') {
    // Its only tag has not changed since 2015, so a missing tag is no additional risk.
    report.warn(
      'image-progrium',
      ['image'],
      msg`progrium/consul is Consul 0.5.2 from 2015, and Docker Engine 28 and later cannot pull it; use its successor, hashicorp/consul`,
    );
  } else if (isGone(draft.image)) {
    report.warn(
      'image-gone',
      ['image'],
      msg`Docker Hub’s official image consul ended with 1.15 and no longer has the tag latest; use hashicorp/consul, as in ${DEFAULT_IMAGE}`,
    );
  } else if (/(^|\/)bitnami[a-z]*\/consul$/.test(path)) {
    report.warn(
      'image-entrypoint',
      ['image'],
      msg`the entrypoint of bitnami/consul is configured with variables and does not accept the agent arguments that Raftyard passes; use hashicorp/consul, as in ${DEFAULT_IMAGE}`,
    );
  } else if (digest === undefined && (tag === undefined || tag === 'latest')) {
    report.warn(
      'image-tag',
      ['image'],
      msg`without a version tag, hosts may run different versions; specify a version, as in ${DEFAULT_IMAGE}`,
    );
  }
}

/** Checks `secure` for conflicts with other fields of the document; one finding per conflict, at the first affected part. */
export function checkSecure(draft: Draft, report: Report): void {
  const part = SECURE_PARTS.find((name) => draft.secure[name]);
  if (part === undefined) return;
  const path = ['secure', part];
  if (draft.bootstrap === 'classic')
    report.add(
      'secure-classic',
      path,
      msg`the classic style does not support configuration files, which secrets require; use robust`,
    );
  for (const name of SECURE_PARTS) {
    const needed = draft.secure[name] ? neededFor(draft.image, 'feature', `secure.${name}`) : undefined;
    if (needed === undefined) continue;
    report.add(
      'secure-version',
      ['secure', name],
      msg`a secured cluster needs Consul ${needed} or later; use a later image, or write secure: false`,
    );
    return;
  }
}
