/** Names the machines of a diagnosis by their hosts, for the window. Pure. */
import { allWithHosts, type Hosts, withHosts } from '../text/by-host.js';
import type { Episode } from './history/episodes.js';
import type { DoctorResult } from './result.js';
import type { Finding, Note } from './types.js';

const findingsByHost = <T extends Finding | Note>(findings: readonly T[], hosts: Hosts): T[] =>
  allWithHosts(findings, hosts).map((finding) => ({
    ...finding,
    symptoms: allWithHosts(finding.symptoms, hosts),
    evidence: finding.evidence.map((seen) => ({
      ...seen,
      text: withHosts(seen.text, hosts, finding.service),
    })),
  }));

const episodeByHost = (episode: Episode, hosts: Hosts): Episode => ({
  ...episode,
  node: hosts.get(episode.node) ?? episode.node,
  message: withHosts(episode.message, hosts),
  details: episode.details.map((detail) => withHosts(detail, hosts)),
});

export function diagnosisByHost<T extends DoctorResult>(diagnosis: T, hosts: Hosts): T {
  const { findings, notes, unchecked, history } = diagnosis;
  return {
    ...diagnosis,
    findings: findingsByHost(findings, hosts),
    notes: findingsByHost(notes, hosts),
    unchecked: allWithHosts(unchecked, hosts),
    ...(history && {
      history: {
        ...history,
        episodes: history.episodes.map((episode) => episodeByHost(episode, hosts)),
        logs: history.logs.map((log) => ({ ...log, node: hosts.get(log.node) ?? log.node })),
      },
    }),
  };
}
