/** The issues that tell what a plan does to the cluster's applications. They vary with time, so no plan ID depends on them. */
export const EFFECT_CODES = [
  'acl-delays-health',
  'acl-denies-dns',
  'acl-denies-heartbeats',
  'acl-denies-registrations',
  'acl-denies-sessions',
  'effects-not-checked',
  'locks-at-risk',
  'locks-held',
  'locks-lost',
  'service-lost',
  'single-instance',
] as const;

/** In the scope of `service-lost`: the services that could not be read. As the value of `--lose-service`: all. */
export const ANY_SERVICE = '*';

export type EffectIssueCode = (typeof EFFECT_CODES)[number];
