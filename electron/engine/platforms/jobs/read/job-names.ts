/** Names jobs. A name is shown and stored in clear, so it only comes from the name of a file or a program. */
import { posix } from 'node:path';
import { readShell } from '../../../base/shell/read-shell.ts';
import { ASSIGNMENT, isLocalWrapper, isShell, programsStartedBy } from '../../../runbooks/format/commands.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

const SCRIPT = /^[\w./-]+\.(?:sh|py|[cm]?js|php|rb|pl)$/u;
const PREPARES = /^(?:cd|test|sleep|source|export|set|umask|su|docker|podman)$|\W$|=/u;

export function toJobName(text: string): string {
  const plain = text.slice(0, 100).replace(/[^\w.@-]+/gu, '-');
  return plain.replace(/^\W+/u, '') || 'job';
}

export function nameOfCommand(command: string): string {
  const started = [...readShell(command)].flatMap(({ words }) =>
    programsStartedBy(words.filter((word) => !ASSIGNMENT.test(word))),
  );
  const main = started.find(({ program }) => !PREPARES.test(program) && !isLocalWrapper(program) && !isShell(program));
  const script = started.flatMap(({ program, args }) => [program, ...args]).find((word) => SCRIPT.test(word));
  return script === undefined ? (main?.program ?? 'job') : posix.parse(script).name;
}

/** A paused job keeps its name, because its release command has it. */
export function withUniqueNames<Job extends { name: string; isPaused: boolean }>(jobs: readonly Job[]): Job[] {
  const taken = new Set<string>();
  return jobs
    .toSorted((a, b) => Number(b.isPaused) - Number(a.isPaused))
    .map((job) => {
      const name = findFreeName(toJobName(job.name), (one) => taken.has(one));
      taken.add(name);
      return { ...job, name };
    });
}
