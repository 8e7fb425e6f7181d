/** What mongodump writes of each collection beside its documents, as far as it says where these lie. Source: mongo-tools, "mongodump" and "archive". */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';

const Metadata = z.looseObject({
  type: z.string().optional(),
  options: z.looseObject({ viewOn: z.unknown() }).partial().nullish(),
});
export type MongoMetadata = z.infer<typeof Metadata>;

/** @param text JSON; null when it is none */
export function parseMongoMetadata(text: string): MongoMetadata | null {
  return Metadata.safeParse(parseJson(text)).data ?? null;
}

/** Names under which the documents may lie; a view has none. Time series lie in buckets, up to MongoDB 8.2. */
export function dataFileNames(collection: string, metadata: MongoMetadata): string[] {
  if (metadata.type === 'view' || metadata.options?.viewOn !== undefined) return [];
  return metadata.type === 'timeseries' ? [`system.buckets.${collection}`, collection] : [collection];
}
