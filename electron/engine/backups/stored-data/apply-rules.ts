/** Applies a system's `stored_data` to a database: a backup in its restore test, or the target of a recovery. */
import type { EncryptedData, HashChain, StoredData } from '../../../contract/stored-data.ts';
import { countOf } from '../../../contract/wording.ts';
import type { RestoredQuery } from '../contents/count-tables.ts';
import type { SqlDialect } from '../contents/sql-dialects.ts';
import type { BackupContext } from '../core/context.ts';
import { QueryFailed } from '../core/restored.ts';
import { queryFaultWithoutValues } from '../core/without-values.ts';
import { faultOfAnswer } from '../open/describe-answer.ts';
import { tryKeyOn } from '../open/try-key.ts';
import type { KeyTrial, QueryAnswer } from '../tree/node.ts';
import { findByPrefix } from './find-by-prefix.ts';
import { verifyChain } from './verify-chain.ts';

export interface AppliedRules {
  chain?: QueryAnswer & { latest?: string | undefined };
  key?: KeyTrial;
  /** Why the key was not tested. */
  warning?: string;
}

interface Database {
  dialect: SqlDialect;
  query: RestoredQuery;
}

export async function applyRules(rules: StoredData, database: Database, context: BackupContext): Promise<AppliedRules> {
  const { encrypted, hash_chain: chain } = rules;
  return {
    ...(chain && { chain: await judgeChain(chain, database) }),
    ...(encrypted && (await judgeKey(encrypted, chain?.table, database, context))),
  };
}

async function judgeChain(chain: HashChain, { dialect, query }: Database): Promise<NonNullable<AppliedRules['chain']>> {
  const title = `Hash chain of ${chain.table}`;
  try {
    const { rows, latest, fault } = await verifyChain(chain, dialect, query);
    if (fault === null) return { title, ok: true, found: `${countOf(rows, 'entry', 'entries')}, intact`, latest };
    const detail = `the hash chain of ${chain.table} is broken: ${fault}`;
    return { title, ok: false, found: fault, failure: { fault: 'wrong-content', detail } };
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    const error = queryFaultWithoutValues(thrown);
    const detail = `the hash chain of ${chain.table} could not be read: ${error}`;
    return { title, ok: false, found: `an error: ${error}`, failure: { fault: faultOfAnswer(thrown), detail } };
  }
}

async function judgeKey(
  encrypted: EncryptedData,
  history: string | undefined,
  { dialect, query }: Database,
  context: BackupContext,
): Promise<Pick<AppliedRules, 'key' | 'warning'>> {
  const prefix = ('prefix' in encrypted.answer && encrypted.answer.prefix) || '';
  const untested = `so the key ${encrypted.secret} was not tested`;
  try {
    const values = await findByPrefix(prefix, history, dialect, query);
    if (values.length === 0) return { warning: `No stored value starts with ${prefix}, ${untested}.` };
    return { key: await tryKeyOn(encrypted, () => Promise.resolve(values.join('\n')), context) };
  } catch (thrown) {
    if (!(thrown instanceof QueryFailed)) throw thrown;
    return { warning: `The search for encrypted values failed, ${untested}: ${queryFaultWithoutValues(thrown)}.` };
  }
}
