/** The fields of the connection dialog. Pure. */
import { addressFrom, connectionFrom, pastedVariables } from '../../../shared/features/connect/settings.js';
import type { Text } from '../../../shared/text/index.js';
import { type Connection, connectionSchema, TLS_KEYS } from '../../../shared/topology/connection.js';

type Fields = Readonly<Record<Exclude<keyof Connection, 'serverIds'>, string>>;

/** `token` is the token itself or a reference to it. */
export interface Form extends Fields {
  /** Fields that the user did not enter. They belong to the address that they came with. */
  readonly inherited: readonly (keyof Fields)[];
  readonly notes: readonly Text[];
}

export function formOf(connection: Connection, notes: readonly Text[] = []): Form {
  const { address, token = '', caFile = '', certFile = '', keyFile = '', serverName = '' } = connection;
  return { address, token, caFile, certFile, keyFile, serverName, inherited: ['token', ...TLS_KEYS], notes };
}

export const isReference = (token: string): boolean => /^(env:|file:|prompt$)/.test(token.trim());

/** Returns the form with a field changed. Another address drops the inherited fields, so that no secret follows it unnoticed. */
export function withField(form: Form, field: keyof Fields, value: string): Form {
  if (field !== 'address')
    return { ...form, [field]: value, inherited: form.inherited.filter((other) => other !== field) };
  if (addressFrom(value) === addressFrom(form.address)) return { ...form, address: value };
  const cleared = Object.fromEntries(form.inherited.map((other) => [other, '']));
  return { ...form, ...cleared, address: value, inherited: [], notes: [] };
}

/** Returns the form for pasted `CONSUL_…` variables; null for any other text. */
export function withPasted(form: Form, text: string): Form | null {
  const variables = pastedVariables(text);
  if (Object.keys(variables).length === 0) return null;
  const { connection, notes } = connectionFrom({}, { CONSUL_HTTP_ADDR: form.address, ...variables });
  const token = connection.token?.startsWith('env:') ? variables['CONSUL_HTTP_TOKEN'] : connection.token;
  const pasted = formOf({ ...connection, token });
  const filled = pasted.inherited
    .filter((field) => pasted[field] !== '')
    .reduce(
      (next, field) => withField(next, field, pasted[field]),
      withField(form, 'address', pasted.address),
    );
  return { ...filled, notes };
}

/** Returns the URL that the form names; null if it is not valid. */
export function urlOf(form: Form): string | null {
  const address = addressFrom(form.address);
  return connectionSchema.safeParse({ address }).success ? address : null;
}

/** Returns what `connect:open` needs. A typed token stays out of the connection, which becomes the document. */
export function requestOf(form: Form, keep: boolean) {
  const token = form.token.trim();
  const tls = TLS_KEYS.map((key) => [key, form[key].trim()] as const).filter(([, value]) => value !== '');
  return {
    connection: {
      address: addressFrom(form.address),
      ...(isReference(token) ? { token } : {}),
      ...Object.fromEntries(tls),
    },
    ...(token === '' || isReference(token) ? {} : { typed: { secret: token, keep } }),
  };
}
