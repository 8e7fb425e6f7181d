/**
 * Parses the mongodump collection metadata that is needed to locate the documents. See "mongodump" and "archive" in
 * mongo-tools.
 */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';

const Metadata = z.looseObject({
  type: z.string().optional(),
  options: z.looseObject({ viewOn: z.unknown() }).partial().nullish(),
});
export type MongoMetadata = z.infer<typeof Metadata>;

/** Returns null if `text` is not valid metadata JSON. */
export function parseMongoMetadata(text: string): MongoMetadata | null {
  return Metadata.safeParse(parseJson(text)).data ?? null;
}

/**
 * Returns the names under which the documents may be stored. A view has none. Up to MongoDB 8.2, time series are stored
 * in bucket collections.
 */
export function dataFileNames(collection: string, metadata: MongoMetadata): string[] {
  if (metadata.type === 'view' || metadata.options?.viewOn !== undefined) return [];
  return metadata.type === 'timeseries' ? [`system.buckets.${collection}`, collection] : [collection];
}
