/** Finds values that are not allowed in the free-form parts of a document: secrets, and values without a safe JSON form. */
import { msg } from '../../text/message.js';
import { type Problem, SECRET_VALUE } from '../fields.js';
import { hasControlCharacters } from '../text.js';
import { type Entry, folded, isMapping } from './values.js';

/** Endings of keys and HTTP headers whose values are credentials. */
const SECRET_KEY =
  /(token|secret|secretid|secretkey|password|passwd|passphrase|privatekey|apikey|accesskey|credentials?|authorization|cookie|jwt|circonussubmissionurl)$/;

/** A PEM key, a URL with a password or a credential in its query, or an option of cloud auto-join. */
const SECRET_TEXT =
  /PRIVATE KEY-----|:\/\/[^/?#\s:@]{0,256}:[^/?#\s@]{0,256}@|[?&\s](\w{0,32}_)?(token|secret|password|api_?key)=[^&\s]/i;

/** A switch or a duration, as in the header `Access-Control-Allow-Credentials`, or the DNS TTL of a service named `auth-token`. */
const PLAIN_SETTING = /^(true|false|(\d{1,5}(ms|s|m|h)){1,3})$/i;

const SECRET: Problem = {
  code: SECRET_VALUE,
  message: msg`this would store a secret in the document; use secure.acl and applications for ACL tokens, and put other secrets in your own file in the config directory on the host`,
};

/** Returns whether an entry holds a credential. */
export function isSecret({ keys, value }: Entry): boolean {
  // A header of ui_config.metrics_proxy.
  if (isMapping(value) && keys.at(-1) === 'addheaders')
    return Object.entries(value).some(
      ([key, name]) => folded(key) === 'name' && SECRET_KEY.test(folded(String(name))),
    );
  if (typeof value !== 'string' || value === '' || PLAIN_SETTING.test(value)) return false;
  return SECRET_KEY.test(keys.at(-1) ?? '') || SECRET_TEXT.test(value);
}

/** Returns whether a text has a control character other than a line break or a tab, which scripts and certificates contain. */
export const isUnprintable = (text: string): boolean => hasControlCharacters(text.replace(/[\t\r\n]/g, ''));

/** Files with secrets are templates: this text would be replaced by one of the cluster's secrets. */
export const PLACEHOLDER = '@@raftyard:';

export const RESERVED_TEXT: Problem = {
  code: 'reserved-text',
  message: msg`must not contain ${PLACEHOLDER}, which Raftyard uses for its own placeholders`,
};

/** Returns the problem with an entry's value, regardless of what its key means to Consul. */
export function valueProblem(entry: Entry): Problem | undefined {
  const { path, value } = entry;
  const texts = [path.at(-1), value].filter((part) => typeof part === 'string');
  if (value === null || value === undefined) return { code: 'missing', message: msg`this entry is empty` };
  if (typeof value === 'number' && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER))
    return { code: 'out-of-range', message: msg`must be at most ${Number.MAX_SAFE_INTEGER}` };
  if (texts.some(isUnprintable))
    return {
      code: 'control-character',
      message: msg`contains a line break, a control character or an invisible character`,
    };
  if (texts.some((text) => text.includes(PLACEHOLDER))) return RESERVED_TEXT;
  return isSecret(entry) ? SECRET : undefined;
}
