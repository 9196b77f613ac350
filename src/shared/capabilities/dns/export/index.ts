/** DNS in exports. */

import { msg } from '../../../text/message.js';
import type { Topology } from '../../../topology/types.js';
import type { ExportPart } from '../../contract/export.js';
import { dnsPlays, dnsVariables, nameSection } from './ansible.js';
import { UFW_TASK, ufwVariables } from './firewall.js';
import { dnsSection } from './readme.js';
import { dnsFiles } from './script.js';
import { dnsSetup } from './setup.js';

/** Returns the README's note that resolvers have no fallback in the classic style. */
const dnsOmissions = ({ dns, bootstrap }: Topology): readonly string[] =>
  dns?.resolver === true && bootstrap === 'classic'
    ? [
        'In the classic style, the servers do not answer the resolvers of other hosts, so a host cannot resolve .consul names while its agent is down. Export in the robust style to include that. 经典模式下，server 不响应其他主机上的解析器，因此 agent 停止期间，该主机无法解析 .consul 域名；如有需要，请使用稳健模式导出。',
      ]
    : [];

export const dnsExport: ExportPart = {
  omissions: (topology) =>
    dnsOmissions(topology).map((text) => ({
      what: msg`DNS answers while a host’s agent is down`,
      readme: [text],
    })),
  setup: dnsSetup,
  files: dnsFiles,
  beforeStart: null,
  afterStart: dnsSection,
  ansible: {
    readme: nameSection,
    variables: (node) => ({ ...dnsVariables(node), ...ufwVariables(node) }),
    ufwRules: null,
    tasks: [UFW_TASK],
    plays: dnsPlays,
  },
};
