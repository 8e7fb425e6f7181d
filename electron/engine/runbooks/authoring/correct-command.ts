/**
 * Suggests corrected commands for lint rules that have a known fix. A suggestion is shown next to the step and never
 * applied automatically.
 */
const CORRECTIONS: Readonly<Record<string, (command: string) => string>> = {
  'psql-on-error-stop': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -v ON_ERROR_STOP=1'),
  'psql-several-statements': (text) =>
    text.replace(/(?:-c|--command)[ =](["'])(.*?)\1(?=\s|$)/su, (_all, quote: string, sql: string) =>
      (sql.trim().match(/(?:'[^']*'|[^;])+/gu) ?? []).map((one) => `-c ${quote}${one.trim()}${quote}`).join(' '),
    ),
  'psql-in-pod': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -U <account> -d <database>'),
  'tty-flag': (text) => text.replace(/ (?:-it|-ti|-i -t|-t|--tty(?:=true)?)(?=\s)/u, ' -i'),
  'velero-wait': (text) => text.replace(/restore create|create restore/u, '$& --wait'),
  'velero-from-backup': (text) => text.replace(/--from-backup[ =](?:\$\([^)]*\)|\S)+/u, '--from-schedule <schedule>'),
  'pgbackrest-target': (text) =>
    text
      .replace('--target-time', text.includes('--type') ? '--target' : '--type=time --target')
      .replace(/ ?(?:UTC|GMT)\b/u, '+00'),
  'rds-engine': (text) => text.replace(/restore-db-\S+/u, '$& --engine <engine>'),
  'kubectl-namespace': (text) => text.replace(/\bkubectl /u, '$&-n <namespace> '),
  'rollout-undo-revision': (text) => text.replace('rollout undo', '$& --to-revision=<revision>'),
  'follow-without-timeout': (text) =>
    text.replace(/(\b(?:logs|tail|journalctl)\b.*?) (?:-[fF]|--follow)(?=\s|$)/u, '$1'),
  'moving-tag': (text) => text.replace(':latest', '@sha256:<digest>'),
  'git-pull': (text) => text.replace(/^git pull\b.*/mu, 'git fetch && git checkout <commit>'),
};

/** Returns the corrected command, or null if none of the rules has a correction for it. */
export function correctCommand(command: string, rules: readonly string[]): string | null {
  const corrected = [...new Set(rules)].reduce((text, rule) => CORRECTIONS[rule]?.(text) ?? text, command);
  return corrected === command ? null : corrected;
}
