/** Gives the tests and benchmarks a practice cluster in which each feature is off until they turn it on. */
import { parseDocument } from 'yaml';

/**
 * Returns the document of `range topology` in format 1, in which an absent key means off, with its choices spelled out.
 * @param {string} text
 * @param {number} [defaults] the set of defaults; absent: the document has no such key
 */
export function inFormatOne(text, defaults) {
  const document = parseDocument(text);
  const { raftyard: _format, secure: _secure, id, name, image, ...rest } = document.toJS();
  const choices = { bootstrap: 'robust', api: 'loopback', firewall: 'open', data: 'volume' };
  const settings = { ...choices, workdir: '/opt/consul', raftMultiplier: 1, logLimit: '100MB' };
  document.contents = /** @type {never} */ (
    document.createNode({ raftyard: 1, id, name, defaults, image, ...settings, ...rest })
  );
  return document.toString({ lineWidth: 0 });
}
