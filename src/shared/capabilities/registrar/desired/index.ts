/** The registrar in the desired state. */

import { defined } from '../../../values/defined.js';
import type { DesiredPart } from '../../contract/desired.js';
import { CONTAINER_META } from '../labels/ownership.js';
import { REGISTRAR_POLICY_PREFIX, registrarAcls, registrarToken } from './acl.js';
import { registrarImage } from './image.js';
import { REGISTRAR_LABEL } from './paths.js';

export const registrarDesired: DesiredPart = {
  onNode: ({ host, found }) => defined({ localAddress: found?.get(host.name)?.localAddress }),
  listeners: null,
  image: registrarImage,
  containerLabel: REGISTRAR_LABEL,
  serviceMeta: CONTAINER_META,
  acls: registrarAcls,
  nodeToken: { nameOn: registrarToken, revokedBy: 'core' },
  nodePolicyPrefix: REGISTRAR_POLICY_PREFIX,
  overlappingTokens: null,
};
