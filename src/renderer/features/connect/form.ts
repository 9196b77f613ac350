/** The fields of the connection dialog. Pure. */
import { pastedVariables } from '../../../shared/features/connect/pasted.js';
import { addressFrom, connectionFrom } from '../../../shared/features/connect/settings.js';
import { msg, type Text } from '../../../shared/text/index.js';
import {
  type Connection,
  connectionSchema,
  ENVIRONMENT,
  SECRET_KEYS,
  type SecretKey,
  TLS_KEYS,
} from '../../../shared/topology/connection.js';
import { parseProxy, proxyVariable } from '../../../shared/values/proxy.js';

type Fields = Readonly<Record<Exclude<keyof Connection, 'serverIds'>, string>>;

const OPTIONAL = [...SECRET_KEYS, 'proxy', ...TLS_KEYS] as const;

/** A secret's field has the secret itself or a reference to it. */
export interface Form extends Fields {
  /** Fields that the user did not enter. They belong to the address that they came with. */
  readonly inherited: readonly (keyof Fields)[];
  readonly notes: readonly Text[];
}

export function formOf(connection: Connection, notes: readonly Text[] = []): Form {
  const fields = Object.fromEntries(OPTIONAL.map((key) => [key, connection[key] ?? ''])) as Fields;
  return { ...fields, address: connection.address, inherited: OPTIONAL, notes };
}

export const isReference = (token: string): boolean => /^(env:|file:|prompt$)/.test(token.trim());

/** Returns the form with a field changed. Another address drops the inherited fields, so that no secret follows it unnoticed. */
export function withField(form: Form, field: keyof Fields, value: string): Form {
  if (field === 'proxy' && value !== form.proxy && form.inherited.includes('proxyAuth'))
    return withField(withField(form, 'proxyAuth', ''), field, value);
  if (field !== 'address')
    return { ...form, [field]: value, inherited: form.inherited.filter((other) => other !== field) };
  if (addressFrom(value) === addressFrom(form.address)) return { ...form, address: value };
  const cleared = Object.fromEntries(form.inherited.map((other) => [other, '']));
  return { ...form, ...cleared, address: value, inherited: [], notes: [] };
}

/** Returns the form for pasted `CONSUL_…` variables; null for any other text. */
export function withPasted(form: Form, text: string): Form | null {
  const read = pastedVariables(text);
  if (read === null) return null;
  const { variables } = read;
  const unread = [...read.unread];
  const { connection, notes } = connectionFrom({}, { CONSUL_HTTP_ADDR: form.address, ...variables });
  // Pasted variables are not the app's own, so the form takes their values instead of references to them.
  const source = proxyVariable(connection.address, variables);
  const proxy = source === undefined ? null : parseProxy(variables[source] ?? '');
  if (source !== undefined && proxy === null) unread.push(source);
  const pasted = {
    ...connection,
    token: variables['CONSUL_HTTP_TOKEN_FILE'] ? connection.token : variables['CONSUL_HTTP_TOKEN'],
    basicAuth: variables['CONSUL_HTTP_AUTH'],
    proxy: proxy?.origin,
    proxyAuth: proxy?.login,
  };
  // The secrets must not go to the default address in place of one that was not understood.
  let next = withField(form, 'address', unread.includes('CONSUL_HTTP_ADDR') ? '' : pasted.address);
  for (const field of OPTIONAL) if (pasted[field] !== undefined) next = withField(next, field, pasted[field]);
  if (Object.keys(variables).length === 0)
    return { ...form, notes: [msg`The pasted text sets no variable; comments are ignored.`] };
  return {
    ...next,
    notes: [
      ...unread.map((name) => msg`The pasted value of ${name} was not understood. Enter it yourself.`),
      ...notes,
    ],
  };
}

/** Returns the URL that the form names; null if it is not valid. */
export function urlOf(form: Form): string | null {
  const address = addressFrom(form.address);
  return connectionSchema.safeParse({ address }).success ? address : null;
}

/** Returns what `connect:open` needs. Typed secrets stay out of the connection, which becomes the document. */
export function requestOf(form: Form) {
  const proxy = form.proxy.trim() === ENVIRONMENT ? null : parseProxy(form.proxy.trim());
  const fields = { ...form, proxy: proxy?.origin ?? form.proxy, proxyAuth: proxy?.login ?? form.proxyAuth };
  const connection: { address: string } & Partial<Record<keyof Fields, string>> = {
    address: addressFrom(form.address),
  };
  const typed: Partial<Record<SecretKey, string>> = {};
  for (const key of OPTIONAL) if (fields[key].trim() !== '') connection[key] = fields[key].trim();
  for (const key of SECRET_KEYS) {
    if (connection[key] === undefined || isReference(connection[key])) continue;
    typed[key] = key === 'token' ? connection[key] : fields[key];
    connection[key] = 'prompt';
  }
  return { connection, ...(Object.keys(typed).length === 0 ? {} : { typed }) };
}
