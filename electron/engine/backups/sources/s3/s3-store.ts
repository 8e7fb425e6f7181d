/** Wraps one bucket on any S3-compatible endpoint. This is the only module that creates an S3 client. */
import { Readable } from 'node:stream';
import type * as s3Module from '@aws-sdk/client-s3';
import type { HeadObjectCommandOutput, S3Client, S3ClientConfig } from '@aws-sdk/client-s3';
import type { BackupContext } from '../../core/context.ts';
import { KIT_ENTRY } from '../../core/credential-lookup.ts';
import { makeRequestHandler } from './s3-network.ts';
import { type S3Access, findS3Access } from './s3-credentials.ts';
import { toS3Fault, throwS3Fault } from './s3-faults.ts';
import { logInToAws } from './s3-login.ts';
import { InconclusiveError } from '../../core/outcome.ts';
import { type StoreSettings } from '../../../../contract/restore-test.ts';
import { createRedactor } from '../../../base/secrets/create-redactor.ts';
import { secretsToMask } from '../../../base/secrets/mask-forms.ts';

const ATTEMPTS = 3;
const PAGE = 1_000;

export interface StoredObject {
  key: string;
  size: number;
  modifiedMs: number; // Epoch milliseconds.
  etag: string; // Without quotes.
  storageClass: string;
}

export interface ByteRange {
  start: number;
  /** Exclusive. */
  end: number;
}

export interface StoredVersion {
  key: string;
  versionId: string;
  modifiedMs: number;
  latest: boolean;
  /** True for a delete marker, which has no content and hides older versions. */
  marker: boolean;
}

export type LockMode = 'COMPLIANCE' | 'GOVERNANCE';

export interface ObjectLock {
  mode: LockMode;
  untilMs: number;
}

/** A full-object checksum recorded by the store. `value` is in base64. */
export interface StoredChecksum {
  algorithm: 'SHA256' | 'SHA1' | 'CRC32' | 'CRC32C' | 'CRC64NVME';
  value: string;
}

export interface ObjectHead extends StoredObject {
  versionId: string | null;
  checksums: StoredChecksum[];
  /** For example, `AES256` or `aws:kms`. Null if the store does not report it. */
  encryption: string | null;
  /** The Intelligent-Tiering archive tier, if any. */
  archiveStatus: string | null;
  lock: ObjectLock | null;
  legalHold: boolean;
  /** The retrieval status of an archived object, if a retrieval is in progress or complete. */
  retrieved: string | null;
}

export interface S3Location extends StoreSettings {
  bucket: string;
}

/** The parts of a check's context that are needed to connect to a store. */
export type S3Context = Pick<BackupContext, 'env' | 'credentialsEnv' | 'stored' | 'secrets' | 'resolve' | 'signal'> & {
  dataDir?: string;
};

/** An S3 client and its connection details. */
export interface S3Connection {
  sdk: typeof s3Module;
  client: S3Client;
  facts: Pick<S3Store, 'bucket' | 'where' | 'source' | 'access' | 'endpoint' | 'region'>;
}

/** Throws InconclusiveError `credentials-missing` or `refused` before any request is sent. */
export async function openS3(place: S3Location, context: S3Context): Promise<S3Store> {
  const { sdk, client, facts } = await connectS3(place, context);
  return new S3Store(sdk, client, facts, context.signal);
}

/**
 * Throws the same errors as `openS3`.
 * @param more Additional client configuration.
 */
export async function connectS3(
  place: S3Location,
  context: S3Context,
  more: S3ClientConfig = {},
): Promise<S3Connection> {
  const access = findS3Access(place.credentials, context);
  const endpoint = place.endpoint ?? access.endpoint;
  const url = endpoint === null ? null : readEndpoint(endpoint);
  const region = place.region ?? regionOf(url) ?? access.region ?? 'us-east-1';
  // Import the SDK lazily, because it is large and would slow down start-up.
  const sdk = await import('@aws-sdk/client-s3');
  const ca = place.ca === undefined || place.ca === '' ? undefined : context.resolve(place.ca);
  const client = new sdk.S3Client({ ...(await configuration(access, { url, region, ca }, context)), ...more });
  // Tools with their own S3 client, such as restic, get the same credentials.
  const credentials = access.login === undefined ? access.credentials : await client.config.credentials();
  maskErrors(client, credentials);
  const keys = access.source === KIT_ENTRY ? ' (with the access keys from the recovery kit)' : '';
  return {
    sdk,
    client,
    facts: {
      bucket: place.bucket,
      where: `The object store ${url === null ? `in AWS ${region}` : url.host}${keys}`,
      source: access.source,
      access: { ...access, credentials },
      endpoint: url === null ? null : url.href.replace(/\/$/u, ''),
      region,
    },
  };
}

/** An error response can echo the credentials, which the caller's redactor may not know. */
function maskErrors(client: S3Client, credentials: S3Access['credentials']): void {
  const secrets = secretsToMask('storage_key', [credentials?.secretAccessKey ?? '', credentials?.sessionToken ?? '']);
  const rethrowMasked = (thrown: unknown): never => {
    const redactor = createRedactor(secrets);
    if (thrown instanceof Error)
      for (const field of ['name', 'message'] as const) Reflect.set(thrown, field, redactor.text(thrown[field]));
    throw thrown;
  };
  client.middlewareStack.add((next) => (request) => next(request).catch(rethrowMasked), { step: 'initialize' });
}

async function configuration(
  { credentials, login, addressing, source }: S3Access,
  { url, region, ca }: { url: URL | null; region: string; ca: string | undefined },
  context: S3Context,
): Promise<S3ClientConfig> {
  const requestHandler = await makeRequestHandler(context, url?.protocol !== 'http:' || login !== undefined, ca);
  const keys = credentials ?? (login === undefined ? null : await logInToAws(login, region, requestHandler));
  return {
    region,
    maxAttempts: ATTEMPTS,
    followRegionRedirects: true,
    // The SDK would otherwise send the kit's keys to the endpoint of this laptop's default profile.
    ...(source === KIT_ENTRY ? { ignoreConfiguredEndpointUrls: true } : {}),
    ...(url === null ? {} : hostOf(url)),
    ...(addressing === undefined ? {} : { forcePathStyle: addressing === 'path' }),
    ...(keys === null
      ? { signer: { sign: async (request) => request }, credentials: { accessKeyId: '', secretAccessKey: '' } }
      : { credentials: keys }),
    // Range responses have no checksum. The whole object is verified against the stored checksum after the download.
    responseChecksumValidation: 'WHEN_REQUIRED',
    requestChecksumCalculation: 'WHEN_REQUIRED',
    requestHandler,
  };
}

export class S3Store {
  readonly bucket: string;
  /** Display name, such as "The object store 127.0.0.1:17480". */
  readonly where: string;
  /** The source of the credentials. */
  readonly source: string;
  readonly access: S3Access;
  readonly endpoint: string | null;
  readonly region: string;
  readonly #sdk: typeof s3Module;
  readonly #client: S3Client;
  readonly #signal: AbortSignal;

  constructor(sdk: typeof s3Module, client: S3Client, facts: S3Connection['facts'], signal: AbortSignal) {
    this.bucket = facts.bucket;
    this.where = facts.where;
    this.source = facts.source;
    this.access = facts.access;
    this.endpoint = facts.endpoint;
    this.region = facts.region;
    this.#sdk = sdk;
    this.#client = client;
    this.#signal = signal;
  }

  async *list(prefix: string): AsyncGenerator<StoredObject> {
    for (let token: string | undefined; ;) {
      const request = { Bucket: this.bucket, Prefix: prefix, MaxKeys: PAGE, ContinuationToken: token };
      const page: s3Module.ListObjectsV2CommandOutput = await this.#ask(`list s3://${this.bucket}/${prefix}`, () =>
        this.#client.send(new this.#sdk.ListObjectsV2Command(request), { abortSignal: this.#signal }),
      );
      for (const { Key, Size, LastModified, ETag, StorageClass } of page.Contents ?? []) {
        if (Key !== undefined)
          yield {
            key: Key,
            size: Size ?? 0,
            modifiedMs: LastModified?.getTime() ?? 0,
            etag: bare(ETag),
            storageClass: StorageClass ?? 'STANDARD',
          };
      }
      token = page.NextContinuationToken;
      if (page.IsTruncated !== true || token === undefined) return;
    }
  }

  /** Returns all versions and delete markers, or null if the credentials do not allow listing them. */
  async versions(prefix: string): Promise<StoredVersion[] | null> {
    const found: StoredVersion[] = [];
    for (let next: { KeyMarker?: string; VersionIdMarker?: string | undefined } = {}; ;) {
      const page = await this.#permitted(`list the versions of s3://${this.bucket}/${prefix}`, () =>
        this.#client.send(
          new this.#sdk.ListObjectVersionsCommand({ Bucket: this.bucket, Prefix: prefix, MaxKeys: PAGE, ...next }),
          { abortSignal: this.#signal },
        ),
      );
      if (page === 'denied') return null;
      for (const [marker, entries] of [
        [false, page.Versions ?? []],
        [true, page.DeleteMarkers ?? []],
      ] as const) {
        for (const { Key, VersionId, LastModified, IsLatest } of entries)
          if (Key !== undefined)
            found.push({
              key: Key,
              versionId: VersionId ?? 'null',
              modifiedMs: LastModified?.getTime() ?? 0,
              latest: IsLatest === true,
              marker,
            });
      }
      if (page.IsTruncated !== true || page.NextKeyMarker === undefined) return found;
      next = { KeyMarker: page.NextKeyMarker, VersionIdMarker: page.NextVersionIdMarker };
    }
  }

  /** Returns null if the object does not exist. */
  async head(key: string): Promise<ObjectHead | null> {
    try {
      const head = await this.#client.send(
        new this.#sdk.HeadObjectCommand({ Bucket: this.bucket, Key: key, ChecksumMode: 'ENABLED' }),
        { abortSignal: this.#signal },
      );
      return toObjectHead(key, head);
    } catch (thrown) {
      this.#signal.throwIfAborted();
      if (toS3Fault(thrown).status === 404) return null;
      return throwS3Fault(thrown, this.where, `read s3://${this.bucket}/${key}`);
    }
  }

  /** Returns `denied` if the credentials do not allow the request, or null if the object is not locked. */
  async lock(key: string): Promise<ObjectLock | 'denied' | null> {
    try {
      const { Retention } = await this.#client.send(
        new this.#sdk.GetObjectRetentionCommand({ Bucket: this.bucket, Key: key }),
        { abortSignal: this.#signal },
      );
      return lockOf(Retention?.Mode, Retention?.RetainUntilDate);
    } catch (thrown) {
      this.#signal.throwIfAborted();
      const { name, status } = toS3Fault(thrown);
      if (status === 403) return 'denied';
      // The bucket or store has no Object Lock, so the object is not locked.
      if (/ObjectLock|NotImplemented|InvalidRequest|NoSuchKey/u.test(name) || status === 404 || status === 501)
        return null;
      return throwS3Fault(thrown, this.where, `read the lock of s3://${this.bucket}/${key}`);
    }
  }

  /** Returns the sizes of the first and last part of a multipart object, or null if the store does not report them. */
  async parts(key: string, count: number): Promise<{ first: number; last: number } | null> {
    try {
      const [first, last] = await Promise.all(
        [1, count].map((number) =>
          this.#client.send(new this.#sdk.HeadObjectCommand({ Bucket: this.bucket, Key: key, PartNumber: number }), {
            abortSignal: this.#signal,
          }),
        ),
      );
      // A store without part support returns the whole object.
      return first?.PartsCount !== count || first.ContentLength === undefined || last?.ContentLength === undefined
        ? null
        : { first: first.ContentLength, last: last.ContentLength };
    } catch {
      this.#signal.throwIfAborted();
      return null;
    }
  }

  /** Fails if the object's ETag has changed. */
  async read(
    { key, etag, size }: StoredObject,
    signal: AbortSignal,
    { start, end }: ByteRange = { start: 0, end: size },
    versionId?: string,
  ): Promise<Readable> {
    const isAll = start === 0 && end === size;
    const { Body, ContentRange } = await this.#client.send(
      new this.#sdk.GetObjectCommand({
        Bucket: this.bucket,
        Key: key,
        ...(etag === '' ? {} : { IfMatch: `"${etag}"` }),
        ...(isAll ? {} : { Range: `bytes=${start}-${end - 1}` }),
        VersionId: versionId,
      }),
      { abortSignal: signal },
    );
    if (!(Body instanceof Readable))
      throw new InconclusiveError(
        'not-understood',
        `${this.where} returned no content for s3://${this.bucket}/${key}.`,
      );
    if (isAll || Number(/\d+/u.exec(ContentRange ?? '')?.[0]) === start) return Body;
    Body.destroy();
    throw new InconclusiveError('not-understood', `${this.where} does not support range requests.`);
  }

  close(): void {
    this.#client.destroy();
  }

  async #ask<T>(what: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (thrown) {
      this.#signal.throwIfAborted();
      return throwS3Fault(thrown, this.where, what);
    }
  }

  /** Also returns `denied` if the store does not implement the request. */
  async #permitted<T>(what: string, work: () => Promise<T>): Promise<T | 'denied'> {
    try {
      return await work();
    } catch (thrown) {
      this.#signal.throwIfAborted();
      const { name, status } = toS3Fault(thrown);
      if (name !== 'NoSuchBucket' && status !== null && (status === 403 || status === 405 || status === 501))
        return 'denied';
      return throwS3Fault(thrown, this.where, what);
    }
  }
}

const CHECKSUMS = ['SHA256', 'SHA1', 'CRC64NVME', 'CRC32C', 'CRC32'] as const;

export function toObjectHead(key: string, head: HeadObjectCommandOutput): ObjectHead {
  // A multipart checksum has a suffix, as in "VALUE-3", or the type COMPOSITE.
  const whole = head.ChecksumType !== 'COMPOSITE';
  return {
    key,
    size: head.ContentLength ?? 0,
    modifiedMs: head.LastModified?.getTime() ?? 0,
    etag: bare(head.ETag),
    versionId: head.VersionId ?? null,
    checksums: CHECKSUMS.flatMap((algorithm) => {
      const value = head[`Checksum${algorithm}`];
      return value === undefined || !whole || /-\d+$/u.test(value) ? [] : [{ algorithm, value }];
    }),
    encryption:
      head.ServerSideEncryption ??
      (head.SSECustomerAlgorithm === undefined ? null : `customer key, ${head.SSECustomerAlgorithm}`),
    storageClass: head.StorageClass ?? 'STANDARD',
    archiveStatus: head.ArchiveStatus ?? null,
    lock: lockOf(head.ObjectLockMode, head.ObjectLockRetainUntilDate),
    legalHold: head.ObjectLockLegalHoldStatus === 'ON',
    retrieved: head.Restore ?? null,
  };
}

function lockOf(mode: string | undefined, until: Date | undefined): ObjectLock | null {
  return (mode === 'COMPLIANCE' || mode === 'GOVERNANCE') && until !== undefined
    ? { mode, untilMs: until.getTime() }
    : null;
}

function bare(etag: string | undefined): string {
  return (etag ?? '').replace(/^W\//u, '').replaceAll('"', '');
}

function readEndpoint(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || (url.protocol !== 'http:' && url.protocol !== 'https:'))
    throw new InconclusiveError('refused', `The endpoint ${text} is not a valid HTTP or HTTPS URL.`);
  if (url.username !== '' || url.password !== '')
    throw new InconclusiveError('refused', 'The endpoint contains a user name or password. Use `credentials` instead.');
  return url;
}

function isAws(url: URL): boolean {
  return /(?:^|\.)amazonaws\.com(?:\.cn)?$/u.test(url.hostname);
}

/**
 * AWS expects virtual-hosted-style addressing, and the client builds that host name. Self-hosted stores rarely support
 * it, and a private endpoint (`bucket.vpce-….vpce.amazonaws.com`) is only reachable under its own name.
 */
function hostOf(url: URL): Pick<S3ClientConfig, 'endpoint' | 'forcePathStyle'> {
  if (!isAws(url) || url.hostname.includes('.vpce.')) return { endpoint: url.href, forcePathStyle: true };
  const special = /(?:^|\.)(s3[.-].*(?:dualstack|fips|accelerate).*)$/u.exec(url.hostname)?.[1];
  return special === undefined ? {} : { endpoint: `${url.protocol}//${special}`, forcePathStyle: false };
}

/**
 * Extracts the region from hosts such as `s3.eu-west-1.amazonaws.com`, `s3-…`, `s3-fips.dualstack.…` and private
 * endpoints.
 */
function regionOf(url: URL | null): string | null {
  if (url === null || !isAws(url)) return null;
  return /(?:^|\.)s3[.-](?:dualstack\.|fips\.)*([a-z]{2}(?:-[a-z]+)+-\d)\./u.exec(url.hostname)?.[1] ?? null;
}
