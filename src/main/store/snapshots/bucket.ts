/**
 * Encrypted snapshots in S3-compatible storage, each with its record and recovery kit beside it.
 * Source: https://docs.aws.amazon.com/AmazonS3/latest/API/API_Operations_Amazon_Simple_Storage_Service.html
 */

import { createHash } from 'node:crypto';
import { createReadStream, openAsBlob } from 'node:fs';
import { basename, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { AwsV4Signer } from 'aws4fetch';
import { RaftyardError } from '../../../shared/errors.js';
import type { BucketAccess } from '../../../shared/snapshots/index.js';
import { type Message, msg, type Text } from '../../../shared/text/index.js';
import { writeStreamAtomic } from '../atomic.js';
import { fileError } from '../file-error.js';
import { kitPath, PRIVATE, recordPath } from './index.js';

/** Of a record, a recovery kit, or a page of a list. */
const MOST_TEXT_BYTES = 8 * 1024 ** 2;
/** The most that S3 takes in one request. */
const MOST_ARCHIVE_BYTES = 5 * 1024 ** 3;
const MOST_PAGES = 100;
const NAME = /^[\w-]+\.snap\.enc$/;

async function digestOf(content: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of content) hash.update(chunk);
  return hash.digest('hex');
}

/** Returns the texts of an element in S3's XML. Those that are read here contain nothing that XML escapes. */
const textsOf = (xml: string, element: string): string[] =>
  [...xml.matchAll(new RegExp(`<${element}>([^<]{0,1024})</`, 'g'))].map(([, inner = '']) => inner);

/** The snapshots of one cluster in a bucket. What the storage answers is not trusted. */
export class Bucket {
  readonly #access: BucketAccess;
  readonly #signal: AbortSignal;
  readonly #root: string;
  readonly #prefix: string;

  /** @param cluster its id @throws RaftyardError usage for an address that names no bucket */
  constructor(access: BucketAccess, cluster: string, signal: AbortSignal) {
    const [, root, folder = ''] =
      /^(https?:\/\/[\w.:[\]-]+\/[\w.-]+)((?:\/\w[\w.-]*)*)\/?$/.exec(access.url) ?? [];
    // The address is not repeated: it may contain a password.
    if (root === undefined || !URL.canParse(root))
      throw new RaftyardError(
        'usage',
        msg`the address of a bucket is https://SERVER/BUCKET, optionally with a folder`,
      );
    this.#access = access;
    this.#signal = signal;
    this.#root = root;
    this.#prefix = `${folder}/${cluster}/`.slice(1);
  }

  /** Returns the names of the archives, by datacenter and time. @throws RaftyardError io, cancelled */
  async list(): Promise<readonly string[]> {
    const keys: string[] = [];
    for (let page = 0; page < MOST_PAGES; page++) {
      const last = keys.at(-1);
      const query = new URLSearchParams({
        'list-type': '2',
        prefix: this.#prefix,
        ...(last === undefined ? {} : { 'start-after': last }),
      });
      const xml = await this.#text(await this.#send(`${this.#root}?${query}`));
      if (!xml.includes('<ListBucketResult')) break;
      for (const key of textsOf(xml, 'Key')) keys.push(key);
      if (textsOf(xml, 'IsTruncated')[0] !== 'true')
        return keys.map((key) => key.slice(this.#prefix.length)).filter((name) => NAME.test(name));
    }
    throw this.#error(msg`the answer is not a complete list of a bucket`);
  }

  /** Sends an encrypted archive with what is beside it, and reads all back. @returns its address @throws RaftyardError io, cancelled */
  async put(archive: string): Promise<string> {
    // The archive comes last: none is ever listed without its recovery kit.
    for (const path of [kitPath(archive), recordPath(archive), archive]) {
      const digest = await digestOf(createReadStream(path));
      const url = this.#url(path);
      await this.#text(await this.#send(url, { body: await openAsBlob(path), digest }));
      if ((await digestOf(this.#content(await this.#send(url), MOST_ARCHIVE_BYTES))) !== digest)
        throw this.#error(msg`${basename(path)} differs from what was written`);
    }
    return this.#url(archive);
  }

  /** Writes an archive and what is beside it into a folder, unverified. @returns its path @throws RaftyardError io, cancelled */
  async get(name: string, folder: string): Promise<string> {
    if (!NAME.test(name)) throw new RaftyardError('io', msg`there is no snapshot ${name}`);
    const archive = join(folder, name);
    for (const path of [kitPath(archive), recordPath(archive), archive]) {
      const content = this.#content(
        await this.#send(this.#url(path)),
        path === archive ? MOST_ARCHIVE_BYTES : MOST_TEXT_BYTES,
      );
      await writeStreamAtomic(path, content, PRIVATE, async () => undefined).catch((error: unknown) => {
        throw fileError(msg`${path} cannot be written`, error);
      });
    }
    return archive;
  }

  #url(path: string): string {
    return `${this.#root}/${this.#prefix}${basename(path)}`;
  }

  async #send(url: string, put?: { readonly body: Blob; readonly digest: string }): Promise<Response> {
    const method = put === undefined ? 'GET' : 'PUT';
    const { headers } = await new AwsV4Signer({
      ...this.#access,
      url,
      method,
      service: 's3',
      headers: put === undefined ? {} : { 'x-amz-content-sha256': put.digest },
    }).sign();
    const response = await fetch(url, {
      method,
      headers,
      body: put?.body ?? null,
      redirect: 'manual',
      signal: this.#signal,
    }).catch((error: unknown) => {
      throw this.#lost(error);
    });
    if (response.ok) return response;
    const [code = response.statusText] = textsOf(await this.#text(response), 'Code');
    throw this.#error(
      `${response.status} ${code}`,
      msg`Check the name, the region, and that the access key may list, read and write there.`,
    );
  }

  async *#content({ body }: Response, mostBytes: number): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    try {
      for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
        bytes += chunk.length;
        if (bytes > mostBytes) break;
        yield chunk;
      }
    } catch (error) {
      throw this.#lost(error);
    }
    if (bytes > mostBytes) throw this.#error(msg`the answer is too long`);
  }

  async #text(response: Response): Promise<string> {
    return await text(this.#content(response, MOST_TEXT_BYTES));
  }

  #lost(error: unknown): RaftyardError {
    if (this.#signal.aborted) return new RaftyardError('cancelled', msg`cancelled`);
    // fetch itself says only that it failed.
    const { cause = error } = error as Error;
    return this.#error(
      (cause as Error).message || String(error),
      msg`Check the address and the network, and try again.`,
    );
  }

  #error(why: Text, hint?: Message): RaftyardError {
    return new RaftyardError('io', msg`${this.#root}: ${why}`, { hint });
  }
}
