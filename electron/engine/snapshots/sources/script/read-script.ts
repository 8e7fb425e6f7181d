/**
 * The POSIX shell script that answers every request to a production host. It is either sent at each login or installed
 * as a forced command. A request can only call a function named `do_VERB`, and none of them writes.
 *
 * A request is the line `MARK VERB COUNT`, then COUNT arguments, one on each line. The answer is the verb's output,
 * `\nMARK STATUS `, its error output and `\nMARK `. With the mark `-`, the output is not framed and the script ends.
 */
import { hash } from 'node:crypto';
import { shellText } from '../../../../contract/quoting.ts';
import { COMPOSE_VERBS } from './compose-verbs.ts';
import { DATABASE_SCRIPTS } from './database-verbs.ts';
import { FILE_VERBS } from './file-verbs.ts';
import { SAMPLE_VERBS } from './sample-verbs.ts';
import { sh } from './sh.ts';
import { SYSTEMD_VERBS } from './systemd-verbs.ts';

/** What the script is about. Discovery has no subject yet, and gets every verb. */
export type Subject = { project: string; engine: 'docker' | 'podman' } | { units: readonly string[] } | null;

/** What a forced command may read, apart from what the project's containers use. */
export interface ReadScope {
  paths: readonly string[];
  images: readonly string[];
  /** The units that belong to the system without being its subject, such as its database server. */
  units: readonly string[];
}

export const GREETING = 'blackstart-read';
/** The exit status of a request that the script does not allow. */
export const REFUSED = 77;

const GUARDS = sh`
set -f; cd /; nl='
'
export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/snap/bin"
refuse() { printf 'not allowed: %s\n' "$1" >&2; exit ${REFUSED}; }
word() { case $1 in '' | [!A-Za-z0-9]* | *[!A-Za-z0-9_.:/@+-]*) refuse "$1" ;; esac; }
number() { case $1 in '' | *[!0-9]*) refuse "$1" ;; esac; }
listed() { case $1 in '' | *"$nl"*) return 1 ;; esac; case $nl$2$nl in *"$nl$1$nl"*) ;; *) return 1 ;; esac; }
member() { [ -z "$restricted" ] || listed "$1" "$2" || refuse "$1"; }
resolve() { real=$1; if cd -P "\${1%/*}/" 2>/dev/null; then real=\${PWD%/}/\${1##*/}; cd /; fi; }
allow() {
  case $1/ in / | [!/]* | *//* | */./* | */../*) refuse "$1" ;; esac
  [ -n "$restricted" ] || return 0
  resolve "$1"; IFS=$nl
  for root in $roots; do case $real/ in "$root"/*) unset IFS; return 0 ;; esac; done
  refuse "$1"
}
learn() { :; }`;

const LOOP = sh`
if [ -n "$restricted" ]; then
  learn; IFS=$nl
  for path in $paths; do
    resolve "$path"; roots=$roots$nl$real
    [ ! -h "$path" ] || roots=$roots$nl$(readlink -f "$path")
  done
  unset IFS
fi
printf '\n%s %s\n' ${GREETING} "$version"
while read -r mark verb count; do
  number "$count"; [ \${#count} -le 4 ] || refuse "$count"; set --
  while [ $# -lt "$count" ]; do
    IFS= read -r value || exit
    case $value in *\\*) value=$(printf %b. "$value"); value=\${value%.} ;; esac
    set -- "$@" "$value"
  done
  listed "$verb" "$verbs" || refuse "$verb"
  [ "$mark" != - ] || { "do_$verb" "$@" </dev/null; exit; }
  { errors=$("do_$verb" "$@" 2>&1 >&3 3>&- </dev/null); } 3>&1
  printf '\n%s %s %s\n%s ' "$mark" $? "$errors" "$mark"
done`;

/** The verbs whose first argument must be in the scope. */
export const PATH_VERBS = `${FILE_VERBS}\n${SYSTEMD_VERBS}`
  .split(/^(?=\w+\(\))/mu)
  .flatMap((code) => /^do_(\w+)\(\) \{\s*(?:for path; do allow "\$path"|allow "\$1")/u.exec(code)?.[1] ?? []);

function bodyFor(subject: Subject): string {
  const verbs = [
    FILE_VERBS,
    ...(subject === null || 'project' in subject ? [COMPOSE_VERBS] : []),
    ...(subject === null || 'units' in subject ? [SYSTEMD_VERBS] : []),
    ...(subject === null ? [SAMPLE_VERBS] : []),
  ].join('\n');
  const about = { project: '', engine: '', units: [], ...subject };
  return [
    `project=${shellText(about.project)} engine=${shellText(about.engine)} units=${shellText(about.units.join('\n'))}`,
    `verbs=${shellText([...verbs.matchAll(/^do_(\w+)\(/gmu)].map(([, verb]) => verb).join('\n'))}`,
    'roots= inspected=',
    GUARDS,
    DATABASE_SCRIPTS,
    verbs,
    LOOP,
  ].join('\n');
}

/** Changes with the script's code and its subject, but not with its scope. */
export function scriptVersion(subject: Subject): string {
  return hash('sha256', bodyFor(subject)).slice(0, 16);
}

/** @param scope Null for an ordinary login, which can read everything anyway. */
export function readScript(subject: Subject, scope: ReadScope | null): string {
  const lines = (values: readonly string[] = []): string =>
    shellText(values.filter((value) => !value.includes('\n')).join('\n'));
  return [
    `version=${scriptVersion(subject)} restricted=${scope === null ? '' : 'yes'}`,
    `paths=${lines(scope?.paths)}`,
    `images=${lines(scope?.images)}`,
    `related=${lines(scope?.units)}`,
    // This adds the host's time to the greeting. It is outside the versioned code, so installed scripts stay valid.
    'version="$version $(date +%s)"',
    bodyFor(subject),
  ].join('\n');
}

export function encodeRequest(mark: string, verb: string, args: readonly string[]): string {
  const escaped = args.map((arg) => arg.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\0', ''));
  return [`${mark} ${verb} ${args.length}`, ...escaped, ''].join('\n');
}
