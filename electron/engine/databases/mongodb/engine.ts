/** MongoDB. */
import type { DatabaseTarget } from '../../../contract/databases.ts';
import type { DatabaseEngine } from '../engine.ts';
import { summarizeRestore } from './clients.ts';
import { intoMongoDb } from './load.ts';
import { connectMongoDb } from './connect.ts';
import { MONGODB_STAGING } from './staging.ts';

export const mongodb = {
  id: 'mongodb',
  family: 'MongoDB',
  formats: ['mongodump'],
  words: /^mongo/u,
  connect: connectMongoDb,
  load: intoMongoDb,
  staging: MONGODB_STAGING,
  loading: {
    isAtomic: false,
    onlyAdds: () => true,
    describeInput: () => ({
      data: "the archive, or a tar archive of the dump folder's contents,",
      others: ['In the file "collections", write one DATABASE COLLECTION line per collection.'],
    }),
    summarize: summarizeRestore,
  },
} satisfies DatabaseEngine<DatabaseTarget<'mongodb'>>;
