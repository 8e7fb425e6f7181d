/** The last two proof levels, on a restored copy: what it holds, and whether the key opens what is sealed in it. */
import type { Evidence } from '../../../contract/readiness.ts';
import { pluralize } from '../../../contract/wording.ts';
import { judgeQueryAssertion } from '../../base/assertion/judge.ts';
import { proveKnownAnswer, toSample } from '../../escrow/proof/known-answer.ts';
import type { BackupContext } from '../core/context.ts';
import { queryFaultWithoutValues } from '../core/without-values.ts';
import { describeAnswer, faultOfAnswer } from './describe-answer.ts';
import { levelFailed, levelProven, levelUnprovable, type LevelResult } from '../core/ladder.ts';
import { faultUnproven, NOT_SHOWN } from '../core/fault.ts';
import { type RestoredBackup, QueryFailed } from '../core/restored.ts';
import type { BackupSpec } from '../core/spec.ts';

/** Of what was found, as many as a line can say. */
const MOST_SAID = 3;
/** Of sealed values; more prove no more, and each costs a derivation. */
const MOST_SAMPLES = 1_000;
/** A file that holds a marker can hold passwords beside it. */
const FILE_CONTENT = /^\s*read\s/u;

type Query = RestoredBackup['query'];

/** In order, up to the first that does not hold. What a query captures goes into the evidence. */
export async function checkContentAssertions(
  assertions: NonNullable<BackupSpec['assert']>,
  query: Query,
  context: BackupContext,
  evidence: Evidence,
): Promise<LevelResult> {
  const captures: Evidence = {};
  const found: string[] = [];
  const madeAtMs = context.clock.now() - Number(evidence['age_s'] ?? 0) * 1000;
  for (const [index, assertion] of assertions.entries()) {
    context.progress('checking the restored data', index, assertions.length, 'items');
    const name = assertion.title ?? assertion.query;
    const answer = await answerOrFault(query, assertion.query);
    if (answer instanceof QueryFailed) {
      Object.assign(evidence, captures);
      return levelFailed(name, {
        fault: faultOfAnswer(answer),
        detail: `the query failed: ${queryFaultWithoutValues(answer)}`,
        detailWithData: `the query failed: ${answer.message}`,
      });
    }
    const verdict = await judgeQueryAssertion(assertion, answer, context.redactor, madeAtMs);
    const isHidden = context.hidesData === true || FILE_CONTENT.test(assertion.query);
    const actual = isHidden ? describeAnswer(assertion, answer, verdict.ok) : verdict.actual;
    if (!verdict.ok) {
      Object.assign(evidence, { asserted: index, captures });
      return levelFailed(name, {
        fault: faultOfAnswer(answer),
        detail: `${name}: expected ${verdict.expected}, found ${actual}`,
      });
    }
    found.push(`${name}: ${actual}`);
    if (assertion.capture !== undefined && context.hidesData !== true) captures[assertion.capture.name] = answer;
  }
  evidence['asserted'] = assertions.length;
  if (Object.keys(captures).length > 0) evidence['captures'] = captures;
  return levelProven(pluralize(assertions.length, 'query', 'queries'), said(found));
}

function said(found: readonly string[]): string {
  const more = found.length - MOST_SAID;
  return [...found.slice(0, MOST_SAID), ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
}

/** Sets `evidence.key_missing` when the secret is not available, so that nothing could be proven */
export async function proveKeyOnContent(
  key: NonNullable<BackupSpec['key']>,
  query: Query,
  context: BackupContext,
  evidence: Evidence,
): Promise<LevelResult> {
  const secret = context.secrets.get(key.secret);
  if (secret === null) {
    evidence['key_missing'] = key.secret;
    return levelUnprovable('known answer', `the secret ${key.secret} is not available`);
  }
  const answer = await answerOrFault(query, key.query);
  if (answer instanceof QueryFailed)
    return levelFailed('known answer', {
      ...faultUnproven(`the query for an encrypted value failed: ${NOT_SHOWN}`),
      detailWithData: `the query for an encrypted value failed: ${answer.message}`,
    });
  const values = answer.split('\n').filter((value) => value !== '' && value !== '\\N');
  if (values.length === 0)
    return levelFailed('known answer', faultUnproven('the query found no encrypted value, so the key was not tried'));
  context.progress('trying the key on an encrypted value');
  const samples = values.slice(0, MOST_SAMPLES).map((value) => toSample(Buffer.from(value, 'utf8')));
  const proof = await proveKnownAnswer(
    { answer: key.answer, secret: secret.bytes(), samples, now: context.clock.now() },
    { nodePath: context.nodePath, signal: context.signal },
  );
  evidence['key'] = { secret: key.secret, strength: proof.strength, samples: proof.samples, opened: proof.opened };
  switch (proof.verdict) {
    case 'opens':
      return levelProven(`known answer, ${proof.strength}`, proof.detail);
    case 'refused':
      return levelFailed('known answer', {
        fault: 'wrong-key',
        detail: `the key ${key.secret} does not open this backup: ${proof.detail}`,
      });
    case 'cannot-tell':
      return levelUnprovable('known answer', proof.detail);
  }
}

async function answerOrFault(query: Query, sql: string): Promise<string | QueryFailed> {
  try {
    return await query(sql);
  } catch (thrown) {
    if (thrown instanceof QueryFailed) return thrown;
    throw thrown;
  }
}
