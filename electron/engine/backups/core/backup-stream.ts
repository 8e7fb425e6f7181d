/** A backup that is fetched and decrypted while it is read. */

export interface StoredFacts {
  readonly name: string;
  /** The size as stored, in bytes. */
  readonly size: number;
  readonly mtimeMs: number;
}

/** `Context` is always BackupContext, whose callbacks receive such streams. */
export interface StreamIn<Context> extends StoredFacts {
  /** Set if the bytes are a local file already, so random access costs nothing. */
  readonly localPath?: string | undefined;
  /**
   * Yields the decrypted bytes from the start. It only ends after every checksum around them has been verified. The
   * chunks are shared with other readers, and must not be changed.
   */
  open(context?: Context): AsyncIterable<Buffer>;
  /** Returns a local file with these bytes, for a reader that needs random access. It is written at most once. */
  onDisk(context: Context): Promise<string>;
}
