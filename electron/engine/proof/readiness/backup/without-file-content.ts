/** Takes the text of a damaged backup out of a result, before the result is recorded. */
import { ProbeResult } from '../../../../contract/readiness.ts';

/** Where a reader quotes a damaged file, that may be a row. The message of a program that failed stays. */
const QUOTED_CONTENT =
  /((?<!a query )begins with|psql command|instead of (?:SQL|a backup):|for an encrypted value failed:) (?!"?(?:pg_dump|mysqldump|mariadb-dump|mongodump|the message)).*$/su;

export function withoutFileContent(result: ProbeResult): ProbeResult {
  return ProbeResult.parse(
    JSON.parse(JSON.stringify(result), (_name, value: unknown) =>
      typeof value === 'string' ? value.replace(QUOTED_CONTENT, '$1 … (not shown, because it may be data).') : value,
    ),
  );
}
