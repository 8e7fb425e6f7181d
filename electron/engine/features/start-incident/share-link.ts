/** Forecasts the uploads of systems that are recovered over one link. No side effects. */
import { speedToSend } from '../../../contract/link-speed.ts';
import { dependsOnAll } from '../../../contract/recovery-order.ts';
import { secondsToSend, type Transfer, type TransferForecast } from '../../../contract/transfer-forecast.ts';
import { sum } from '../../../contract/sum.ts';

export interface Upload {
  system: string;
  after: string[];
  transfer: Transfer | undefined;
  /** What its RTO leaves for transfers. Null without an RTO. */
  spare_s: number | null;
  /** The sending time that its estimate already includes. */
  rehearsed_s?: number;
  latency?: TransferForecast['latency'] | undefined;
}

const bytesOf = ({ transfer }: Upload): number => transfer?.bytes ?? 0;

const ROUND_TRIPS_PER_COMMAND = 3;
/** This laptop lists a restore point on every route. The figure is that of restic over SFTP. */
const ROUND_TRIPS_PER_STORE = 180;

/**
 * Returns undefined if the latency is unknown, or adds less than a second.
 * @param stores The number of remote backups. They are taken to be as far away as the target.
 */
export function forecastLatency(ms: number | null, commands: number, stores: number): TransferForecast['latency'] {
  const roundTrips = commands * ROUND_TRIPS_PER_COMMAND + stores * ROUND_TRIPS_PER_STORE;
  const seconds = Math.floor((roundTrips * (ms ?? 0)) / 1000);
  return ms === null || seconds === 0 ? undefined : { ms: Math.round(ms), seconds };
}

/** Returns the upload for the case that the target cannot reach the store. */
export const throughRelay = ({ transfer, ...upload }: Upload): Upload => ({
  ...upload,
  transfer: transfer && { ...transfer, bytes: transfer.bytes + (transfer.direct_bytes ?? 0) },
});

/** Returns the total, and for each system the seconds by which uploads delay its end. */
export function shareLink(uploads: readonly Upload[]): { total?: TransferForecast; delays: Map<string, number> } {
  const bytes = sum(uploads.map(bytesOf));
  if (uploads.every(({ transfer }) => transfer === undefined)) return { delays: new Map() };
  const [slowest = null] = uploads
    .flatMap(({ transfer }) => transfer?.speed ?? [])
    .toSorted((a, b) => a.bits_per_s - b.bits_per_s);
  const delays = new Map<string, number>();
  const required: (number | null)[] = [];
  for (const one of uploads) {
    const { sent, rehearsed_s, waiting_s } = sumUntilDone(one, uploads);
    const speed = one.transfer?.speed ?? slowest;
    delays.set(one.system, waiting_s + (speed === null ? 0 : Math.max(0, secondsToSend(sent, speed) - rehearsed_s)));
    if (one.spare_s !== null) required.push(speedToSend(sent, one.spare_s - waiting_s));
  }
  const possible = required.filter((speed) => speed !== null);
  const direct = sum(uploads.map(({ transfer }) => transfer?.direct_bytes ?? 0));
  const [latency] = uploads.flatMap((one) => one.latency ?? []).toSorted((a, b) => b.seconds - a.seconds);
  const total = {
    bytes,
    ...(direct > 0 && { direct_bytes: direct }),
    ...(latency && { latency }),
    is_lower_bound: uploads.some(({ transfer }) => transfer?.is_lower_bound),
    speed: slowest,
    seconds: slowest && secondsToSend(bytes, slowest),
    required_bits_per_s: possible.length > 0 && possible.length === required.length ? Math.max(...possible) : null,
  };
  return { total, delays };
}

/** A system waits for its dependencies. Meanwhile, each unrelated system takes an equal share of the link. */
function sumUntilDone(own: Upload, all: readonly Upload[]): Record<'sent' | 'rehearsed_s' | 'waiting_s', number> {
  const graph = new Map(all.map(({ system, after }) => [system, after]));
  const needed = dependsOnAll(graph, own.system);
  const chain = all.filter((one) => one === own || needed.has(one.system));
  const bytes = sum(chain.map(bytesOf));
  const unrelated = all.filter((one) => !chain.includes(one) && !dependsOnAll(graph, one.system).has(own.system));
  const sent = bytes + sum(unrelated.map((one) => Math.min(bytes, bytesOf(one))));
  const waiting_s = sum(chain.map(({ latency }) => latency?.seconds ?? 0));
  return { sent, rehearsed_s: sum(chain.map((one) => one.rehearsed_s ?? 0)), waiting_s };
}
