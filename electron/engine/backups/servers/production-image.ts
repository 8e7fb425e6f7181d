/** The image of one of production's database servers. Callers that know the system pass it down to a restore. */

export interface ProductionImage {
  /** The name in production's configuration. It is untrusted, and only displayed. */
  name: string;
  /** The id of the database engine, so `mysql` also for MariaDB. */
  engine: string;
  /** Null if the server could not be asked. */
  version: string | null;
  /** For example linux/amd64. */
  platform: string;
  /**
   * Returns an archive for `docker load`. Its image has only this tag, and an id that no other image has.
   * @throws EngineError if the image is not available
   */
  archive(tag: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>>;
}

/** A server among the stored packages of a whole server. It only runs in a rehearsal. */
export type PackagedServer = Pick<ProductionImage, 'engine' | 'version'>;

/** Lists the most likely image first. It is only called when a restore needs a server. */
export type ProductionImages = () => readonly (ProductionImage | PackagedServer)[];

export const describeImageUse = (name: string): string => `Tested in production's image ${name}.`;
