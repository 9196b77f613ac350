/** Applications in the desired state. */

import type { DesiredPart } from '../../contract/desired.js';
import { applicationAcls, applicationOfPolicy, applicationOfToken, applicationToken } from './acl.js';

export const applicationsDesired: DesiredPart = {
  onNode: null,
  listeners: null,
  image: null,
  containerLabel: null,
  serviceMeta: null,
  acls: applicationAcls,
  nodeToken: null,
  nodePolicyPrefix: null,
  overlappingTokens: {
    tokenOf: applicationToken,
    ownerOfToken: applicationOfToken,
    ownerOfPolicy: applicationOfPolicy,
  },
};
