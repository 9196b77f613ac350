import { RaftyardError } from '../../../../shared/errors.js';
import {
  type OtherToken,
  otherTokensText,
  otherTokenText,
  SSH_KEYS_FIRST,
} from '../../../../shared/plan/security/exposed-access.js';
import { type Message, msg } from '../../../../shared/text/index.js';
import type { Topology } from '../../../../shared/topology/types.js';
import type { App } from '../../../cli/app.js';
import { changeCluster, type ExecuteOptions } from '../../../cli/execute.js';
import { declined } from '../../../cli/exit.js';
import { prepareReplacement, reviewReplacement } from '../review.js';

export interface RotateAllOptions extends ExecuteOptions {
  /** Accessor IDs, `privileged`, `all` or `none`. */
  readonly revoke?: readonly string[];
}

/** Returns the tokens that `--revoke` names. @throws RaftyardError usage */
export function namedTokens(tokens: readonly OtherToken[], names: readonly string[]): readonly OtherToken[] {
  if (names.includes('none') && names.some((name) => name !== 'none'))
    throw new RaftyardError('usage', msg`--revoke none cannot be combined with another --revoke`);
  const unknown = names.filter(
    (name) =>
      !['all', 'privileged', 'none'].includes(name) && !tokens.some(({ accessor }) => accessor === name),
  );
  if (unknown.length > 0)
    throw new RaftyardError('usage', msg`--revoke names no token that can be revoked: ${unknown}`, {
      hint: msg`Use privileged, all, none, or an accessor ID that raftyard rotate --all --dry-run lists.`,
    });
  return tokens.filter(
    ({ accessor, privileged }) =>
      names.includes('all') || names.includes(accessor) || (privileged && names.includes('privileged')),
  );
}

/** Whoever had the exposed secrets may have created such a token, which could read the new ones. @throws RaftyardError usage */
function refuseUndecided(tokens: readonly OtherToken[]): void {
  const undecided = tokens.filter(({ privileged, revived }) => privileged && revived !== true);
  if (undecided.length === 0) return;
  throw new RaftyardError(
    'usage',
    msg`privileged tokens that Raftyard did not create would stay valid, and may be able to read the new secrets: ${otherTokensText(undecided)}`,
    {
      hint: msg`Nothing was changed. Add --revoke privileged to revoke them all, --revoke with an accessor ID for each one that should go, or --revoke none to keep them.`,
    },
  );
}

async function offer(
  app: App,
  tokens: readonly OtherToken[],
  heading: Message,
): Promise<readonly OtherToken[]> {
  if (tokens.length === 0) return [];
  app.err.line(heading);
  for (const token of tokens) app.err.foreign(`  ${otherTokenText(token)}  ${token.links.join(', ')}`);
  return (await app.confirm(msg`Revoke these tokens? Whatever uses them loses its access.`)) ? tokens : [];
}

async function chooseTokens(
  app: App,
  topology: Topology,
  tokens: readonly OtherToken[],
  { revoke, yes }: RotateAllOptions,
) {
  const cluster = await app.cluster();
  const recorded = (await cluster.secrets.opened(topology))?.recordedExposure;
  if (revoke === undefined && yes === true) {
    // A replacement that has begun keeps the choice that it began with.
    const hasBegun = recorded !== undefined && recorded.stage !== 'prepared';
    if (!hasBegun) refuseUndecided(tokens);
    return [];
  }
  // An interrupted run may have revoked them already.
  const earlier = recorded?.revoke ?? [];
  if (revoke !== undefined)
    return namedTokens(
      tokens,
      revoke.filter((name) => !earlier.includes(name)),
    );
  const privileged = tokens.filter((token) => token.privileged);
  const plain = tokens.filter((token) => !token.privileged);
  return [
    ...(await offer(app, privileged, msg`Privileged tokens that Raftyard did not create:`)),
    ...(await offer(app, plain, msg`Other tokens that Raftyard did not create:`)),
  ];
}

/** Returns the accessor IDs to revoke, and changes the passphrase unless this is a preview. Does neither if the plan is blocked. */
async function prepare(app: App, topology: Topology, options: RotateAllOptions): Promise<readonly string[]> {
  const cluster = await app.cluster();
  const { tokens, blockers } = await reviewReplacement(cluster, topology, app.signal);
  if (blockers.length > 0) return [];
  const chosen = await chooseTokens(app, topology, tokens, options);
  if (!app.dryRun) for (const line of await prepareReplacement(cluster, topology)) app.err.line(line);
  return chosen.map(({ accessor }) => accessor);
}

/** `raftyard rotate FILE --all`: replaces every secret that Raftyard created, under a new passphrase. */
export async function rotateAll(app: App, topology: Topology, options: RotateAllOptions): Promise<number> {
  if (options.yes !== true && !app.dryRun) {
    app.err.line(SSH_KEYS_FIRST);
    if (!(await app.confirm(msg`Have you removed them?`))) throw declined();
  }
  // A preview changes no passphrase, so it needs a review only to resolve --revoke.
  const revoke = app.dryRun && options.revoke === undefined ? [] : await prepare(app, topology, options);
  return await changeCluster(app, topology, options, {
    change: { kind: 'rotate', all: { revoke } },
    question: msg`Replace all secrets?`,
  });
}
