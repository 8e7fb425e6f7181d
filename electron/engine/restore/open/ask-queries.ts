/** Runs the user's queries on a restored backup. Results are quoted only if the caller is allowed to see data. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import { judgeQueryAssertion } from '../../base/assertion/judge.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { QueryFailed, type RestoredContent } from '../../backups/core/restored.ts';
import { queryFaultWithoutValues } from '../../backups/core/without-values.ts';
import type { QueryAnswer } from '../read/node.ts';
import { describeAnswer, faultOfAnswer } from './describe-answer.ts';

/** File content is never quoted, because a file with the expected marker can also contain passwords. */
const FILE_CONTENT = /^\s*read\s/u;

export async function answerOrError(query: RestoredContent['query'], sql: string): Promise<string | QueryFailed> {
  try {
    return await query(sql);
  } catch (thrown) {
    if (thrown instanceof QueryFailed) return thrown;
    throw thrown;
  }
}

/** @param madeMs creation time of the backup, which a query's `max_age` is relative to */
export async function askQuery(
  assertion: QueryAssertion,
  query: RestoredContent['query'],
  madeMs: number,
  { redactor, hidesData = false }: BackupContext,
): Promise<QueryAnswer> {
  const title = assertion.title ?? assertion.query;
  const answer = await answerOrError(query, assertion.query);
  if (answer instanceof QueryFailed) {
    const error = queryFaultWithoutValues(answer);
    const detail = redactor.text(`the query failed: ${hidesData ? error : answer.message}`);
    return { title, ok: false, found: `an error: ${error}`, failure: { fault: faultOfAnswer(answer), detail } };
  }
  const { ok, expected, actual } = await judgeQueryAssertion(assertion, answer, redactor, madeMs);
  const isHidden = hidesData || FILE_CONTENT.test(assertion.query);
  const found = redactor.text(isHidden ? describeAnswer(assertion, answer, ok) : actual);
  const detail = redactor.text(`${title}: expected ${expected}, found ${found}`);
  if (!ok) return { title, ok, found, failure: { fault: faultOfAnswer(answer), detail } };
  if (assertion.capture === undefined || hidesData) return { title, ok, found };
  return { title, ok, found, capture: { name: assertion.capture.name, value: redactor.text(answer) } };
}
