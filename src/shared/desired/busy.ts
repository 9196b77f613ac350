/** Tells in an exported script whether its host is busy. Plans ask Docker's API by the same rules, in probes/container/busy.ts. */
import { quote } from '../shell/quote.js';
import { OWN_LABELS } from './own-containers.js';

const FIELDS = [
  '{{.Name}}',
  '{{.State.Running}}',
  '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}} {{.State.ExitCode}} {{if .State.Error}}error{{end}}',
  // `urlquery` keeps each label within its word and line.
  OWN_LABELS.map((label) => `{{urlquery (index .Config.Labels "${label}")}}`).join(' '),
];

const SELECT =
  '!index(" " $4 " ", " " cluster " ") && ($2 == "true" || $3 ~ /^exited (always|on-failure [^0]|unless-stopped .* error)/) { print substr($1, 2) }';

/** Defines `is_busy`, which also succeeds if Docker does not answer. */
export const busyFunction = (
  clusterId: string,
): string => `# Succeeds if other containers run or would start with Docker, or if there is a macvlan or ipvlan network.
# shellcheck disable=SC2016,SC2086
is_busy() (
  ids=$(docker ps -aq) && networks=$(docker network ls -q -f driver=macvlan -f driver=ipvlan) || exit 0
  found=
  [ -z "$ids" ] || found=$(docker container inspect -f ${quote(FIELDS.join('|'))} $ids) || exit 0
  [ -n "$networks$(printf '%s\\n' "$found" | awk -F '|' -v cluster=${quote(clusterId)} ${quote(SELECT)})" ]
)`;
