/** An SSH agent that offers only selected keys to the server. */
import ssh2, {
  type IdentityCallback,
  type ParsedKey,
  type PublicKeyEntry,
  type SignCallback,
  type SigningRequestOptions,
} from 'ssh2';
import { FILE_KINDS } from '../../../shared/user-files.js';
import { readBytes } from '../../store/input-file.js';
import { openKey } from './private-key.js';

const blobOf = (key: ParsedKey): string => key.getPublicSSH().toString('base64');

/** ssh2 clients pass parsed keys; its types also allow an entry that wraps them. */
const isWanted = (key: ParsedKey | PublicKeyEntry, wanted: ReadonlySet<string>): boolean =>
  'getPublicSSH' in key && wanted.has(blobOf(key));

/** Returns the public key of a key file, from the `.pub` file next to it or from an unencrypted key file; null if neither works. */
async function publicBlob(path: string): Promise<string | null> {
  for (const file of [`${path}.pub`, path]) {
    const opened = await openKey(
      await readBytes(file, FILE_KINDS.keyOrCertificate).catch(() => Buffer.alloc(0)),
    );
    if (!('why' in opened)) return blobOf(opened);
  }
  return null;
}

class OnlyThese extends ssh2.BaseAgent<ParsedKey> {
  readonly #inner: ssh2.BaseAgent<ParsedKey>;

  constructor(
    socket: string,
    readonly wanted: ReadonlySet<string>,
  ) {
    super();
    this.#inner = ssh2.createAgent(socket) as ssh2.BaseAgent<ParsedKey>;
  }

  override getIdentities(done: IdentityCallback<ParsedKey>): void {
    this.#inner.getIdentities((error, keys) => {
      if (error !== undefined && error !== null) done(error);
      else
        done(
          undefined,
          (keys ?? []).filter((key) => isWanted(key, this.wanted)),
        );
    });
  }

  override sign(
    key: ParsedKey,
    data: Buffer,
    options: SigningRequestOptions | SignCallback,
    done?: SignCallback,
  ): void {
    if (typeof options === 'function') this.#inner.sign(key, data, options);
    else this.#inner.sign(key, data, options, done);
  }
}

/**
 * Returns the agent behind a socket in the form that ssh2 accepts.
 * @param only key files whose keys alone are offered (IdentitiesOnly); undefined: all keys of the agent
 */
export async function chosenAgent(
  socket: string,
  only: readonly string[] | undefined,
): Promise<string | ssh2.BaseAgent<ParsedKey>> {
  if (only === undefined) return socket;
  const blobs = await Promise.all(only.map((path) => publicBlob(path)));
  return new OnlyThese(socket, new Set(blobs.filter((blob) => blob !== null)));
}
