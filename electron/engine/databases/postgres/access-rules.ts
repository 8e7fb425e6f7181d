/** Puts back pg_hba.conf and pg_ident.conf. The session stays open, so it can undo rules that lock the rebuild out. */
import { LOG_IN } from './connect.ts';
import { DEFINE_PIPE, literal, RELOAD, warnIf } from './sql.ts';
import type { StoredSettings } from './stored-settings.ts';

const TRY_LOGIN = `${LOG_IN}\nif log_in "$PGUSER"; then echo true; else echo false; fi`;

const write = (column: 'old' | 'new'): string =>
  `SELECT pg_temp.pipe(${column}, format('cat > %s', quote_literal(path))) FROM rules`;

/** The server only logs this error. With any other, it would not start again. */
const WITHOUT_TLS = "error LIKE 'hostssl %' AND current_setting('ssl') = 'off'";

export function restoreAccessRules(settings: StoredSettings): string[] {
  const files = (['hba_file', 'ident_file'] as const).flatMap((name) => {
    const content = settings[name];
    return content === null ? [] : { name, content };
  });
  if (files.length === 0) return [];
  const rows = files.map(({ name, content }) => `(current_setting('${name}'), decode(${literal(content)}, 'base64'))`);
  const hasIncludes = files.some(({ content }) => /^[ \t]*include/mu.test(Buffer.from(content, 'base64').toString()));
  return [
    DEFINE_PIPE,
    `CREATE TEMP TABLE rules AS SELECT * FROM (VALUES ${rows.join(', ')}) wanted (path, new), pg_read_binary_file(path) old WHERE old <> new;`,
    `${write('new')};`,
    `${RELOAD} FROM rules LIMIT 1;`,
    `SELECT ${literal(TRY_LOGIN)} AS try_login \\gset`,
    '\\setenv TRY_LOGIN :try_login',
    '\\setenv PGUSER :USER',
    '\\setenv PGPORT :PORT',
    '\\set is_usable `sh -c "$TRY_LOGIN"`',
    `SELECT :'is_usable' AND NOT EXISTS (SELECT FROM pg_hba_file_rules WHERE error IS NOT NULL AND NOT (${WITHOUT_TLS})) AS is_usable \\gset`,
    `${write('old')} WHERE NOT :'is_usable';`,
    `${RELOAD} FROM rules WHERE NOT :'is_usable' LIMIT 1;`,
    warnIf(
      'EXISTS (SELECT FROM rules WHERE pg_read_binary_file(path) <> new)',
      "Production's pg_hba.conf and pg_ident.conf were not restored, because they do not work on this server or would lock out its administrator. Review the access rules before the cutover.",
    ),
    warnIf(
      String(hasIncludes),
      'The snapshot lacks the files that pg_hba.conf or pg_ident.conf include from the data directory. Review the access rules before the cutover.',
    ),
  ];
}
