/** Hides the token that Consul logs when it rejects one (agent/consul/acl_endpoint.go): a restored snapshot can make it valid again. */
export const withoutTokens = (log: string): string =>
  log.replace(/(\bTokenID"?[=:] ?"?|[?&]token=)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi, '$1<hidden>');
