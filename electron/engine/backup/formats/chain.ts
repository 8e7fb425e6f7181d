/** A backup that builds on earlier ones. Its format decides which it needs; `read/read-chain.ts` finds, fetches and verifies them. */
import { faultDamaged, type FoundFault } from '../core/fault.ts';
import { InconclusiveError } from '../core/outcome.ts';

export interface EarlierBackup {
  /** Its path below the folder of the chain. */
  name: string;
  /** Its name differs from that of the tested backup only in date, number or level. */
  isRelated: boolean;
  /** Fetches and decrypts it. @returns its path on this laptop, which is valid until `close` or the end of the test */
  open(): Promise<string | FoundFault>;
  close(): Promise<void>;
}

export interface ChainSource {
  /** Of the tested backup, in the same form as the names of the earlier ones. */
  name: string;
  /** It was found among the files of another backup. */
  isPart: boolean;
  /** The latest first. */
  listEarlier(): Promise<EarlierBackup[]>;
  /** It is removed at the end of the test. */
  createFolder(): string;
}

export interface Chain<Reader> {
  /** The oldest first. */
  dependsOn: EarlierBackup[];
  /** Reads the whole state, in place of the format's own reader. */
  reader?: Reader;
  /** A file with the whole state, which is read in place of the backup. */
  path?: string;
  /** A sentence without its full stop. */
  warning?: string | undefined;
  note?: string | undefined;
}

/** The code is never `cut-off` or `empty`, because those would mean that the tested backup is still being written. */
export const brokenLink = ({ name }: EarlierBackup, { detail }: FoundFault): FoundFault =>
  faultDamaged(`it depends on ${name}, which cannot be read: ${detail}`);

/** @throws InconclusiveError for a part, whose chain may continue in an earlier copy of the backup around it */
export function missingLink({ isPart }: ChainSource, detail: string): FoundFault {
  if (!isPart) return faultDamaged(detail);
  throw new InconclusiveError(
    'unsupported',
    'It is an increment, and this backup does not contain its whole chain. Test it directly, in the folder that has the earlier backups.',
  );
}
