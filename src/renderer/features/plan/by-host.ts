/** Names the nodes in the messages of a plan and its run by their hosts. */
import { useCallback } from 'react';
import { oncePer } from '../../../shared/memo.js';
import { isAboutNodeNames } from '../../../shared/plan/node-names.js';
import { nodesByHost } from '../../../shared/text/by-host.js';
import { hostsOfNodes } from '../../../shared/topology/index.js';
import { type Say, useSay } from '../../i18n/index.js';
import { useDocument } from '../../stores/document.js';
import { useRun } from '../../stores/run.js';

const keepsNodeNames = oncePer(isAboutNodeNames);

/** Returns a way of rendering messages that names nodes by their hosts. */
export function useByHost(say: Say): Say {
  const topology = useDocument(({ valid }) => valid?.topology);
  const keepsNames = useRun(({ view }) => view !== null && keepsNodeNames(view.plan));
  const hosts = topology === undefined || keepsNames ? undefined : hostsOfNodes(topology);
  return useCallback((text) => say(hosts === undefined ? text : nodesByHost(text, hosts)), [say, hosts]);
}

export const useSayByHost = (): Say => useByHost(useSay());
