/** The ransomware alarms of the nightly server and of the imported kit. They count without a review, and at any age. */
import { z } from 'zod';
import { RansomwareAlarm } from '../../../contract/comparison.ts';
import { Timestamp } from '../../../contract/scalars.ts';
import { Suspicion } from '../../../contract/suspicion.ts';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { readAdoption } from './kit-events.ts';
import {
  BlobReference,
  KIT_ALARMS_FETCHED,
  KIT_FETCHED,
  SERVER_CREATED,
  SERVER_REMOVED,
} from './nightly-server-events.ts';

const Fetched = z.object({ vkey: z.string(), number: z.int(), results: BlobReference.nullable() });

/** The part of the published results that is needed here, so that a fault in the rest cannot hide an alarm. */
const Alarms = z.object({
  host: z.string(),
  at: Timestamp,
  systems: z.array(
    z.object({
      suspicions: z.array(Suspicion).optional(),
      result: z.object({ system: z.string(), ransomware: RansomwareAlarm.optional() }),
    }),
  ),
});
type Alarms = z.infer<typeof Alarms>;

/** The server's latest word counts, even if the laptop has gone back to an earlier kit. */
function readLatestAlarms(journal: Pick<JournalReader, 'events' | 'blobs'>): Alarms | undefined {
  const events = [...journal.events({ types: [SERVER_CREATED, SERVER_REMOVED, KIT_FETCHED, KIT_ALARMS_FETCHED] })];
  const setUp = events.findLastIndex(({ type }) => type === SERVER_CREATED || type === SERVER_REMOVED);
  const all = events.slice(setUp + 1).map(({ data }) => Fetched.parse(data));
  const ofServer = all.filter(({ vkey }) => vkey === all.at(-1)?.vkey);
  const results = ofServer.toSorted((a, b) => a.number - b.number).at(-1)?.results;
  return results == null
    ? undefined
    : Alarms.safeParse(parseJson(readBlobText(journal.blobs, results.sha256) ?? '')).data;
}

/** Version 0.4.0 published only the open alarm of each system. */
function toSuspicions({ system, ransomware }: Alarms['systems'][number]['result'], at: string): Suspicion[] {
  return ransomware === undefined
    ? []
    : [{ ...ransomware, system, backup: system, first_sign_at: at, until: null, text: '' }];
}

/** Each alarm comes with the system that it makes suspect. */
export function readForeignAlarms(journal: Pick<JournalReader, 'events' | 'blobs'>): [string, Suspicion][] {
  const published = readLatestAlarms(journal);
  const ofKit = Object.entries(readAdoption(journal)?.alarms ?? {}).flatMap(([system, alarms]) =>
    alarms
      // An alarm without an id came from the server, which may have lifted it since.
      .filter(({ accept_id }) => published === undefined || accept_id !== null)
      .map((alarm): [string, Suspicion] => [system, { ...alarm, text: 'The recovery kit has brought this alarm.' }]),
  );
  if (published === undefined) return ofKit;
  const origin = `The nightly server ${published.host} raised this alarm, and it can only be accepted there.`;
  const ofServer = published.systems.flatMap(({ suspicions, result }) =>
    (suspicions ?? toSuspicions(result, published.at)).map((alarm): [string, Suspicion] => [
      result.system,
      { ...alarm, text: `${alarm.text} ${origin}`.trim(), accept_id: null },
    ]),
  );
  return [...ofServer, ...ofKit];
}
