/** Rotation of the gossip key in a plan. */

import { GOSSIP_KEY, GOSSIP_KEY_NEXT, templateOf, withNextKey } from '../../desired/index.js';
import { type Message, msg } from '../../text/index.js';
import { lastSteps, type PlanBuilder } from '../builder.js';
import { fileAt } from '../host/files.js';
import type { NodeWork } from '../host/work.js';
import { addSecretFile, type PlanSecrets } from './secrets.js';

/**
 * Adds the rotation of the gossip key: install it in every keyring, use it, write it for the next start, and remove the old one. Each
 * server runs the commands: one forwards them to the LAN pools, but in the WAN pool only to members that it sees, and in a single
 * datacenter each server is alone there. With ACLs they need the management token, which only servers of the primary datacenter get: they
 * see the whole pool, or the rotation stops before the old key is removed.
 */
export function addRotation(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  secrets: PlanSecrets,
  needs: readonly string[],
): void {
  const all = works.filter(({ node }) => node.role === 'server').map(({ node }) => node);
  const [first] = all;
  if (first === undefined) return;
  const locked = first.secret?.parts.some(({ part }) => part === 'acl') === true;
  const servers = locked ? all.filter(({ datacenter }) => datacenter === first.datacenter) : all;
  const keyring = (
    op: 'install' | 'use' | 'remove',
    key: string,
    words: { title: Message; before: Message; after: Message },
    after: readonly string[],
  ): readonly string[] => {
    let gate = after;
    for (const { host, node, container } of servers) {
      const id = builder.add(
        host,
        { kind: 'keyring', op, key },
        {
          node,
          ...words,
          commands: [
            `docker exec ${container.name} consul keyring -${op} …   # the key is sent over SSH, not as an argument`,
          ],
          needs: gate,
        },
      );
      gate = [id];
    }
    return gate;
  };
  // A stopped agent would miss the new key, unless it has rejoined by then.
  const rejoined = works.some(({ need }) => need === 'start') ? lastSteps(builder) : [];
  const installed = keyring(
    'install',
    GOSSIP_KEY_NEXT,
    {
      title: msg`Install the new gossip key on every agent`,
      before: msg`one key`,
      after: msg`every agent accepts both keys`,
    },
    [...new Set([...needs, ...rejoined])],
  );
  const used = keyring(
    'use',
    GOSSIP_KEY_NEXT,
    {
      title: msg`Make the new gossip key the primary key`,
      before: msg`the old key is used`,
      after: msg`the new key is used`,
    },
    installed,
  );
  // Earlier steps write the old key, also over the new one of an interrupted rotation.
  const rewritten = new Set(
    builder.steps.flatMap(({ host, action }) =>
      action.kind === 'secret-file' ? `${host} ${action.path}` : [],
    ),
  );
  const written = works.flatMap((work) => {
    const { secret } = work.node;
    if (secret === undefined) return [];
    const template = withNextKey(templateOf(secret));
    const have = fileAt(work.facts, secret.path);
    const isWritten = have?.sha256 !== undefined && have.sha256 === secrets.digest(template);
    if (isWritten && !rewritten.has(`${work.node.host} ${secret.path}`)) return [];
    return [
      addSecretFile(
        builder.lane(work.node),
        secret,
        { path: secret.path, template },
        {
          after: msg`contains the new key, for an agent that starts without its data`,
          needs: used,
        },
      ),
    ];
  });
  const removed = keyring(
    'remove',
    GOSSIP_KEY,
    {
      title: msg`Remove the old gossip key from every agent`,
      before: msg`every agent accepts both keys`,
      after: msg`the new key only`,
    },
    [...used, ...written],
  );
  builder.add(
    first.host,
    { kind: 'secret-promote', from: GOSSIP_KEY_NEXT, to: GOSSIP_KEY },
    {
      node: first.node,
      title: msg`Store only the new gossip key`,
      before: msg`two keys in your secret store`,
      after: msg`one`,
      risk: 'none',
      needs: removed,
    },
  );
}
