/**
 * An append-only client for a bucket with Object Lock. It never deletes or overwrites objects. A store that honours
 * `If-None-Match` rejects a second write to a key. Other stores add a new version, which verification detects, while
 * the first version stays immutable.
 */
import { createReadStream, openSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { PutObjectCommandInput } from '@aws-sdk/client-s3';
import { withFile } from '../../base/files/file-access.ts';
import { toS3Fault, throwS3Fault } from '../../backups/sources/s3/s3-faults.ts';
import {
  connectS3,
  toObjectHead,
  type ObjectHead,
  type S3Connection,
  type S3Context,
  type S3Location,
} from '../../backups/sources/s3/s3-store.ts';
import { computeDigests, type PlannedObject } from './plan.ts';

const PAGE = 1_000;
/** Smaller objects are uploaded from memory, so that the S3 client can retry after a dropped connection. */
const IN_MEMORY_BYTES = 8 * 2 ** 20;
const SILENT = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

export interface StoredObjectVersion {
  key: string;
  versionId: string;
  size: number;
  modifiedMs: number; // Milliseconds since the epoch.
  marker: boolean; // True for a delete marker, which hides earlier versions.
}

export interface LockedBucket {
  readonly facts: S3Connection['facts'];
  /** Returns null if Object Lock is not enabled. `days` is the bucket's default retention, or 0 if it has none. */
  objectLock(): Promise<{ days: number } | null>;
  /** Lists all versions and delete markers under a prefix. */
  versions(prefix: string): Promise<StoredObjectVersion[]>;
  /**
   * Uploads an object with a COMPLIANCE lock until `until`. Returns `present` if the key already exists, and leaves it
   * unchanged.
   */
  create(key: string, object: PlannedObject, until: Date): Promise<'created' | 'present'>;
  /** Returns the stored checksums and lock status of one version. */
  look(key: string, versionId: string): Promise<ObjectHead>;
  read(key: string, versionId: string): Promise<Readable>;
  close(): void;
}

/** @throws InconclusiveError like `connectS3`. The bucket's methods throw through `throwS3Fault`. */
export async function openLockedBucket(place: S3Location, context: S3Context): Promise<LockedBucket> {
  return new Bucket(await connectS3(place, context, { logger: SILENT }), context.signal);
}

class Bucket implements LockedBucket {
  readonly facts: S3Connection['facts'];
  readonly #connection: S3Connection;
  readonly #signal: AbortSignal;

  constructor(connection: S3Connection, signal: AbortSignal) {
    this.facts = connection.facts;
    this.#connection = connection;
    this.#signal = signal;
  }

  async objectLock(): Promise<{ days: number } | null> {
    const { client, sdk } = this.#connection;
    try {
      const { ObjectLockConfiguration: found } = await client.send(
        new sdk.GetObjectLockConfigurationCommand({ Bucket: this.facts.bucket }),
        { abortSignal: this.#signal },
      );
      if (found?.ObjectLockEnabled !== 'Enabled') return null;
      const { Days = 0, Years = 0 } = found.Rule?.DefaultRetention ?? {};
      return { days: Days + Years * 366 };
    } catch (thrown) {
      this.#signal.throwIfAborted();
      const { name, status } = toS3Fault(thrown);
      if (
        name === 'ObjectLockConfigurationNotFoundError' ||
        (name !== 'NoSuchBucket' && (status === 404 || status === 501))
      )
        return null;
      return throwS3Fault(thrown, this.facts.where, `read the Object Lock configuration of s3://${this.facts.bucket}`);
    }
  }

  async versions(prefix: string): Promise<StoredObjectVersion[]> {
    const { client, sdk } = this.#connection;
    const found: StoredObjectVersion[] = [];
    for (let next: { KeyMarker?: string; VersionIdMarker?: string } = {}; ;) {
      const page = await this.#ask(`list the versions of s3://${this.facts.bucket}/${prefix}`, () =>
        client.send(
          new sdk.ListObjectVersionsCommand({ Bucket: this.facts.bucket, Prefix: prefix, MaxKeys: PAGE, ...next }),
          { abortSignal: this.#signal },
        ),
      );
      for (const { Key, VersionId, Size, LastModified } of page.Versions ?? [])
        if (Key !== undefined)
          found.push({
            key: Key,
            versionId: VersionId ?? 'null',
            size: Size ?? 0,
            modifiedMs: LastModified?.getTime() ?? 0,
            marker: false,
          });
      for (const { Key, VersionId, LastModified } of page.DeleteMarkers ?? [])
        if (Key !== undefined)
          found.push({
            key: Key,
            versionId: VersionId ?? 'null',
            size: 0,
            modifiedMs: LastModified?.getTime() ?? 0,
            marker: true,
          });
      if (page.IsTruncated !== true || page.NextKeyMarker === undefined) return found;
      next = {
        KeyMarker: page.NextKeyMarker,
        ...(page.NextVersionIdMarker === undefined ? {} : { VersionIdMarker: page.NextVersionIdMarker }),
      };
    }
  }

  async create(key: string, object: PlannedObject, until: Date): Promise<'created' | 'present'> {
    const { sha256, md5 } = await computeDigests(object);
    if (object.sha256 !== null && sha256 !== object.sha256) throw new CorruptLocalBlob(key);
    const wanted = {
      Bucket: this.facts.bucket,
      Key: key,
      ContentLength: object.size,
      ContentMD5: md5,
      ChecksumSHA256: Buffer.from(sha256, 'hex').toString('base64'),
      ObjectLockMode: 'COMPLIANCE',
      ObjectLockRetainUntilDate: until,
    } as const;
    try {
      await this.#put({ ...wanted, Body: bodyOf(object), IfNoneMatch: '*' });
      return 'created';
    } catch (thrown) {
      this.#signal.throwIfAborted();
      const { name, status } = toS3Fault(thrown);
      if (status === 412 || name === 'PreconditionFailed') return 'present';
      return throwS3Fault(thrown, this.facts.where, `write s3://${this.facts.bucket}/${key}`);
    }
  }

  async #put(input: PutObjectCommandInput): Promise<void> {
    const { client, sdk } = this.#connection;
    await client.send(new sdk.PutObjectCommand(input), { abortSignal: this.#signal });
  }

  async look(key: string, versionId: string): Promise<ObjectHead> {
    const { client, sdk } = this.#connection;
    const at = { Bucket: this.facts.bucket, Key: key, VersionId: versionId };
    const head = toObjectHead(
      key,
      await this.#ask(`read s3://${this.facts.bucket}/${key}`, () =>
        client.send(new sdk.HeadObjectCommand({ ...at, ChecksumMode: 'ENABLED' }), { abortSignal: this.#signal }),
      ),
    );
    if (head.lock !== null) return head;
    // Some stores do not return the lock status with the object metadata.
    const { Retention } = await this.#ask(`read the retention settings of s3://${this.facts.bucket}/${key}`, () =>
      client.send(new sdk.GetObjectRetentionCommand(at), { abortSignal: this.#signal }).catch((thrown: unknown) => {
        if (toS3Fault(thrown).status === 404) return { Retention: undefined };
        throw thrown;
      }),
    );
    const mode = Retention?.Mode;
    const until = Retention?.RetainUntilDate;
    return {
      ...head,
      lock:
        (mode === 'COMPLIANCE' || mode === 'GOVERNANCE') && until !== undefined
          ? { mode, untilMs: until.getTime() }
          : null,
    };
  }

  async read(key: string, versionId: string): Promise<Readable> {
    const { client, sdk } = this.#connection;
    const { Body } = await this.#ask(`read s3://${this.facts.bucket}/${key}`, () =>
      client.send(new sdk.GetObjectCommand({ Bucket: this.facts.bucket, Key: key, VersionId: versionId }), {
        abortSignal: this.#signal,
      }),
    );
    return Body instanceof Readable ? Body : Readable.from([]);
  }

  close(): void {
    this.#connection.client.destroy();
  }

  async #ask<T>(what: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (thrown) {
      this.#signal.throwIfAborted();
      return throwS3Fault(thrown, this.facts.where, what);
    }
  }
}

function bodyOf({ content, size }: PlannedObject): Buffer | Readable {
  if ('bytes' in content) return content.bytes();
  if (size === 0) return Buffer.alloc(0);
  return size > IN_MEMORY_BYTES
    ? createReadStream(content.file, { start: content.from, end: content.from + size - 1 })
    : readPart(content.file, content.from, size);
}

function readPart(file: string, from: number, size: number): Buffer {
  return withFile(openSync(file, 'r'), (handle) => {
    const bytes = Buffer.alloc(size);
    return bytes.subarray(0, readSync(handle, bytes, 0, size, from));
  });
}

/** Thrown if a local blob no longer matches its digest. */
export class CorruptLocalBlob extends Error {
  override readonly name = 'DamagedHere';
}
