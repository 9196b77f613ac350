/** The issue codes of the last release whose saved plans record no build. This list never changes. */
export const RELEASED_CODES: ReadonlySet<string> = new Set(
  `acl-delays-health acl-denies-dns acl-denies-heartbeats acl-denies-registrations acl-denies-sessions acl-off adopted-beyond adopted-data
  adopted-stays adoption adoption-certificates adoption-files adoption-impossible adoption-keyring adoption-loses adoption-mismatch
  adoption-not-ready adoption-security adoption-settings adoption-token adoption-undo adoption-unfinished agent-unreadable api-adopted
  api-before-acls api-exposed api-exposed-ports api-firewall-left api-no-bridge api-not-listening api-reload-gap api-unguarded api-version
  application-access application-group application-host-network application-privileged application-restart application-services-left
  application-services-stay applications-unverified archive-unproven at-next-re-creation auth-failed autopilot-unknown blocked ca-clients
  ca-expired ca-expires ca-external ca-own ca-pending ca-unverified ca-waits cancelled cluster-missing cluster-remains command-failed
  config-adopted config-lockout config-overridden conflict connection-lost consul-api containers-blocked data-anonymous data-kept
  data-loss data-lost data-moves data-of-newer data-unused datacenter-leaves datacenter-renamed dns-adopted dns-cut-off dns-engine
  dns-engine-file dns-existing dns-flags dns-handover dns-loop dns-names-end dns-no-bridge dns-no-resolved dns-no-upstream dns-opt-in
  dns-port-taken dns-port-wanted dns-resolved-global dns-resolved-old dns-resolved-unused dns-ubi dns-unknown dns-upstream-moved
  docker-check-image docker-denied docker-failed docker-install docker-install-impossible docker-kept docker-mirror-unused
  docker-not-installed docker-not-running docker-old-containers docker-present docker-socket docker-socket-selinux edited-file
  effects-not-checked elsewhere engine-restart engine-restart-blocked engine-restart-deferred everyone-needed exposed-access
  exposed-pending exposure-unfinished exposure-waits firewall-changed firewall-disable firewall-left firewall-needs-restart
  firewall-networks floating-tag foreign-container foreign-file foreign-key foreign-volume forwarding-refused furthest gossip-key-kept
  gossip-off grpc-port-tls has-quorum host-key-changed host-key-revoked host-key-unknown host-unreachable http-api-elsewhere id-in-use
  id-unknown image-gone image-nowhere image-unavailable internal invalid-topology io ipv6-clients ipv6-containers keyless keyring-queued
  keyring-waits kits-outdated last-copy leave-waits led legacy-tokens limit-firewalls limit-refused limited listen-exposed listen-loopback
  lock lock-held locks-at-risk locks-held locks-lost log-unlimited maybe-there migration-with-change min-quorum min-quorum-unknown
  networks-cut-off networks-recommended new-to-secrets no-copy no-leader no-node-id no-root no-snapshot no-snapshot-timer node-dead
  node-gone node-leaves node-still-member not-checked not-managed not-ours not-replaced not-restored not-writable nothing-left
  off-too-long old-host old-servers-unavailable option-unknown option-value orphan other-ca other-cluster other-key other-lineage
  other-node other-tokens outside-networks plan-outdated podman port-taken primary-leaves private-cut-off private-kept private-networks
  private-opened private-ports private-routed private-ssh-port private-unguarded private-waits programs-missing prometheus-adopted
  prometheus-token prometheus-version quorum-at-risk quorum-not-reached recover recovery-abandoned recovery-unfinished registrar-image
  registrar-image-old registrar-socket registrar-variables registrar-version registrations-begin registrations-end registrations-unknown
  regression resolver-host-names resolver-kept resolver-loopback-name resolver-servers-open resolver-short-names resolver-unwatched
  restart-anyway restart-dependents restart-due restart-refused restart-removes restart-resumes restart-unchecked restart-version
  restarts-wait returned returned-mixed returned-removed revision-older revision-unknown revision-unseen roll-out-first rootless
  runtime-conflict runtime-mounts schema-1-image secrets-missing secrets-needed secrets-reused secure-adopted secure-version server-needed
  services-adopted shared-machine single-instance snap-workdir snapshot-token sole-server split-servers ssh-keys-first still-there
  sudo-denied timeout tls-off token-additions-dropped token-overlap token-rotation token-waits tolerance-falls too-old unknown-members
  unknown-token unsupported-upgrade upgrade upgrade-unknown usage version-fault version-support version-unknown version-untried
  voters-unknown wal-not-in-document work-unfinished workdir-changeable workdir-moves workdir-no-directory writes-stop`.split(
    /\s+/,
  ),
);
