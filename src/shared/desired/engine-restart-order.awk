# Turns what Docker says of its containers, newest first, into the record of those that ran.
#
# Input:  ID|/name|status|--rm|kind|network, PID and IPC modes|links|Compose project|service|depends_on
# Output: depth name status kind SHARES HEALTHY...
#
# A container starts after those of a lower depth. It uses a namespace of SHARES, and waits for the health checks of HEALTHY.

function find(reference,  j) {
  sub(/^\//, "", reference); sub(/:.*/, "", reference)
  for (j = 1; j <= n; j++) if (name[j] == reference) return j
  for (j = 1; j <= n; j++) if (reference != "" && index(id[j], reference) == 1) return j
  return 0
}

function depth(i,  list, k, below) {
  if (i in known) return known[i]
  known[i] = kind[i] == "resolver" ? 0 : kind[i] == "agent" ? 1 : kind[i] == "registrar" ? n + 3 : 2
  for (k = split(needs[i], list, " "); k > 0; k--)
    if (list[k] > 0 && (below = depth(list[k])) >= known[i]) known[i] = below + 1
  return known[i]
}

$3 ~ /^(running|paused|restarting)$/ && $5 != "task" {
  gsub(/%2C/, ","); gsub(/%2F/, "/"); gsub(/%3A/, ":")
  n++; id[n] = $1; name[n] = substr($2, 2); state[n] = $3; kind[n] = $5
  modes[n] = $6; links[n] = $7; project[n] = $8; service[n] = $9; compose[n] = $10
}

END {
  for (i = 1; i <= n; i++) {
    for (k = split(modes[i], words, " "); k > 0; k--)
      if (sub(/^container:/, "", words[k]) && (j = find(words[k]))) { needs[i] = needs[i] " " j; shares[i] = name[j] }
    for (k = split(links[i], words, " "); k > 0; k--) needs[i] = needs[i] " " find(words[k])
    for (k = split(compose[i], words, ","); k > 0; k--) {
      split(words[k], part, ":")
      for (j = 1; j <= n; j++) if (project[j] == project[i] && service[j] == part[1]) {
        needs[i] = needs[i] " " j
        if (part[2] == "service_healthy") healthy[i] = healthy[i] " " name[j]
      }
    }
  }
  for (i = n; i > 0; i--) print depth(i), name[i], state[i], kind[i], ((i in shares) ? shares[i] : "-") healthy[i]
}
