/** Applies a system's `stored_data` to a database: a backup in its restore test, or the target of a recovery. */
import {
  type EncryptedData,
  type HashChain,
  type Minimum,
  prefixOf,
  type StoredData,
} from '../../../contract/stored-data.ts';
import { countOf } from '../../../contract/wording.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import type { SqlDialect } from '../../backups/contents/sql-dialects.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import { queryFaultWithoutValues } from '../../backups/core/without-values.ts';
import { faultOfAnswer } from './describe-answer.ts';
import { tryKeyOn } from './try-key.ts';
import type { KeyTrial, QueryAnswer } from '../read/node.ts';
import { findByPrefix } from '../stored-data/find-by-prefix.ts';
import { verifyChain } from '../stored-data/verify-chain.ts';

export interface AppliedRules {
  answers: QueryAnswer[];
  /** The time of the latest entry of the hash chain. */
  latest?: string | undefined;
  key?: KeyTrial;
  /** Why the key was not tested. */
  warning?: string;
}

interface Database {
  dialect: SqlDialect;
  query: RestoredQuery;
}

export async function applyRules(rules: StoredData, database: Database, context: BackupContext): Promise<AppliedRules> {
  const { minimums = [], encrypted, hash_chain: chain } = rules;
  const answers: QueryAnswer[] = [];
  for (const minimum of minimums) answers.push(await judgeMinimum(minimum, database));
  const ofChain = chain && (await judgeChain(chain, database));
  const ofKey = encrypted && (await judgeKey(encrypted, chain?.table, database, context));
  return {
    answers: [...answers, ...(ofChain === undefined ? [] : [ofChain.answer])],
    latest: ofChain?.latest,
    ...ofKey,
  };
}

function unanswered(title: string, thrown: unknown): QueryAnswer {
  if (!(thrown instanceof QueryFailed)) throw thrown;
  const error = queryFaultWithoutValues(thrown);
  const detail = `“${title}” could not be checked: ${error}`;
  return { title, ok: false, found: `an error: ${error}`, failure: { fault: faultOfAnswer(thrown), detail } };
}

async function judgeMinimum({ title, query: sql, min }: Minimum, { query }: Database): Promise<QueryAnswer> {
  try {
    const count = Number(await query(sql));
    if (count >= Number(min)) return { title, ok: true, found: String(count) };
    const found = `${count}, but the minimum is ${min}`;
    const detail = `“${title}” counts ${found}`;
    return { title, ok: false, found, failure: { fault: 'wrong-content', detail } };
  } catch (thrown) {
    return unanswered(title, thrown);
  }
}

async function judgeChain(
  chain: HashChain,
  { dialect, query }: Database,
): Promise<{ answer: QueryAnswer; latest?: string | undefined }> {
  const title = `Hash chain of ${chain.table}`;
  try {
    const { rows, latest, fault } = await verifyChain(chain, dialect, query);
    const found = fault ?? `${countOf(rows, 'entry', 'entries')}, intact`;
    if (fault === null) return { answer: { title, ok: true, found }, latest };
    const detail = `the hash chain of ${chain.table} is broken: ${fault}`;
    return { answer: { title, ok: false, found, failure: { fault: 'wrong-content', detail } } };
  } catch (thrown) {
    return { answer: unanswered(title, thrown) };
  }
}

async function judgeKey(
  encrypted: EncryptedData,
  history: string | undefined,
  { dialect, query }: Database,
  context: BackupContext,
): Promise<Pick<AppliedRules, 'key' | 'warning'>> {
  const prefix = prefixOf(encrypted.answer) ?? '';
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
