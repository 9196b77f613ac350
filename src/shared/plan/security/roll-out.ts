/** Steps that roll out encryption and ACLs on a running cluster. */
import { LAST_STAGE, type Stage, templateOf } from '../../desired/index.js';
import { commandLine } from '../../shell/quote.js';
import { type Message, msg } from '../../text/index.js';
import type { PlanBuilder } from '../builder.js';
import { addRestartFiles } from '../cluster/restart-files.js';
import { type AtOnce, batchNote, restartBatches } from '../cluster/rolling.js';
import { addMembers, addQuorum } from '../cluster/steps.js';
import type { NodeWork } from '../host/work.js';
import { addSecretFile } from './secrets.js';
import { inForceBefore, type RollOut, reachedOf, stagesAt } from './stages.js';

const STAGE_TEXT: Readonly<Record<0 | Stage, Message>> = {
  0: msg`unencrypted`,
  1: msg`accepts encrypted traffic, still sends unencrypted traffic`,
  2: msg`sends encrypted traffic, still accepts unencrypted traffic`,
  3: msg`sends and accepts encrypted traffic only`,
};

/** Descriptions if only ACLs are rolled out. */
const ACL_STAGE_TEXT: Readonly<Record<0 | Stage, Message>> = {
  0: msg`ACLs are off`,
  1: msg`ACLs are on, and still allow everything`,
  2: msg`has its token, still allows everything`,
  3: msg`denies requests that no token allows`,
};

const BOTH_STAGE_TEXT: Readonly<Record<0 | Stage, Message>> = {
  0: msg`unencrypted, without ACLs`,
  1: msg`accepts encrypted traffic and tokens, requires neither yet`,
  2: msg`sends encrypted traffic and has its token, still accepts unencrypted traffic and allows everything`,
  3: msg`accepts encrypted traffic only, and denies requests that no token allows`,
};

function stageTexts({ active }: RollOut): Readonly<Record<0 | Stage, Message>> {
  if (!active.has('acl')) return STAGE_TEXT;
  return active.size === 1 ? ACL_STAGE_TEXT : BOTH_STAGE_TEXT;
}

/** Adds the remaining rounds of a rollout: in each, every agent gets its files and is restarted in its turn. */
export function addRounds(
  builder: PlanBuilder,
  works: readonly NodeWork[],
  {
    rollOut,
    atOnce,
    needs,
    makeTokens,
  }: {
    readonly rollOut: RollOut;
    readonly atOnce: AtOnce;
    readonly needs: readonly string[];
    /** Creates the tokens, which the second round needs. */
    readonly makeTokens: (needs: readonly string[]) => readonly string[];
  },
): void {
  const words = stageTexts(rollOut);
  const begun = new Set<NodeWork>();
  let gate = needs;
  for (const stage of [1, 2, 3] as const) {
    if (stage === 2 && rollOut.active.has('acl')) gate = makeTokens(gate);
    const late = works.filter(
      ({ node, need }) =>
        reachedOf(rollOut, node.node) < stage &&
        // Recreated anyway, with the file of the first stage.
        !(stage === 1 && need === 'replace'),
    );
    const ended: string[] = [];
    for (const group of restartBatches(late, atOnce)) {
      const back: string[] = [];
      for (const work of group) {
        const { node, existing, need } = work;
        const lane = builder.lane(node);
        const { secret } = node;
        if (secret === undefined || existing === undefined) continue;
        const own = {
          path: secret.path,
          template: templateOf(secret, stagesAt(rollOut, node.node, stage)),
        };
        const waiting = begun.has(work) || need === 'replace' ? undefined : work.turn;
        begun.add(work);
        // An interrupted first round has already written the file.
        const writes = stage > 1 || waiting?.secrets.some(({ path }) => path === secret.path) === true;
        lane.turn(gate, () => {
          // Certificates are written before the file that names them.
          const others = waiting?.secrets.filter(({ path }) => path !== secret.path) ?? [];
          if (waiting !== undefined) addRestartFiles(lane, { ...waiting, secrets: others });
          const inForce = inForceBefore(rollOut, node.node, stage);
          if (writes) addSecretFile(lane, secret, own, { after: words[stage], inForce });
        });
        back.push(
          lane.add(
            { kind: 'container-restart', name: node.container.name },
            {
              title: msg`Restart ${node.role} ${node.node} (round ${stage} of ${LAST_STAGE})`,
              before: words[(stage - 1) as 0 | Stage],
              after: words[stage],
              risk: 'medium',
              note: batchNote(group),
              commands: [commandLine(['docker', 'restart', '-t', '20', node.container.name])],
              needs: gate,
            },
          ),
        );
      }
      ended.push(...back);
      if (back.length > 0) gate = back;
    }
    // A round begins only when all agents, including clients, have completed the previous one.
    gate = [...new Set([...gate, ...ended])];
  }
  if (begun.size === 0) return;
  for (const datacenter of new Set(works.map(({ node }) => node.datacenter))) {
    const same = works.filter(({ node }) => node.datacenter === datacenter);
    const quorum = addQuorum(builder, same, gate);
    const clients = same.filter(({ node }) => node.role === 'client');
    addMembers(builder, same, clients, [quorum]);
  }
}
