/** The `stored-data` probe applies the system's rules to a restored database on its target. */
import { toSentence } from '../../../../contract/wording.ts';
import { backupFailed } from '../../../backups/core/fault.ts';
import { pass, unknown, warn } from '../../../backups/core/outcome.ts';
import { databaseContentOf } from '../../../detection/formats/database-contents.ts';
import { applyRules } from '../../../restore/open/apply-rules.ts';
import type { ProbeRunner } from '../probe.ts';
import { queryTarget } from '../query-target.ts';

export const probeStoredData: ProbeRunner<'stored-data'> = async ({ rules, engine, run }, context) => {
  const { dialect } = databaseContentOf(engine);
  if (dialect === undefined) return unknown('refused', 'Only an SQL database can be checked.');
  const database = { dialect, query: queryTarget(run, context) };
  const { answers, latest, key, warning } = await applyRules(rules, database, context);
  const failure = answers.find(({ ok }) => !ok)?.failure;
  if (failure !== undefined) return backupFailed(failure.fault, toSentence(failure.detail), {});
  const evidence = { ...key?.facts, latest: latest ?? null };
  if (key?.result.ok === false) return backupFailed(key.result.fault, toSentence(key.result.detail), evidence);
  if (key?.result.ok === null) return unknown('no-proof', toSentence(key.result.detail), evidence);
  const found = [
    ...answers.map((answer) => `${answer.title}: ${answer.found}.`),
    key && `The key ${rules.encrypted?.secret} decrypts the stored values.`,
    warning,
  ];
  const summary = found.filter((sentence) => sentence !== undefined).join(' ');
  return (warning === undefined ? pass : warn)(summary, evidence);
};
