/** `kit fetch` takes the kit of the nightly server. A recovery does the same before it starts. */
import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { describeFetchedKit, type FetchedKit, USES_OWN_COPY } from '../../contract/nightly-server.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { fetchKit } from '../../engine/features/nightly-server/fetch-kit.ts';
import { acceptKitChanges, reviewKit } from '../../engine/features/nightly-server/review-kit.ts';
import { CliCommand } from '../cli-command.ts';
import { agrees } from '../consent.ts';
import { actorName } from '../keys-input.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION, parseTimeOption } from '../option-values.ts';
import type { Session } from '../session.ts';

interface Fetching {
  /** Unix time in milliseconds. */
  before: number | undefined;
  /** The digest of the changes that a person has read. */
  accept?: string | undefined;
  by?: string | undefined;
  mayAsk: boolean;
}

const SHORT_DIGEST = 12;

export function kitFetchCommand(): CliCommand {
  return new CliCommand('fetch')
    .description(
      'fetch the snapshots and results of the nightly server; exits with 1 if a kit was refused or has changes to review',
    )
    .timeOption('--before <time>', 'after an attack, use only the kits from before this time')
    .option('--accept <id>', 'use the changed runbooks and secrets that an earlier fetch has shown under this ID')
    .option(...BY_OPTION)
    .example('blackstart kit fetch')
    .handle(async (session, options: { before?: string; accept?: string; by?: string }) => {
      const time = parseTimeOption('--before', options.before);
      const before = time === undefined ? undefined : Date.parse(time);
      const say = (...lines: string[]): void => session.terminal.line(...lines);
      const fetched = await fetchAndReview(session, await session.signing(), { ...options, before, mayAsk: true }, say);
      session.terminal.document(fetched);
      return fetched.refused.length + fetched.unreviewed.length === 0 ? EXIT.good : EXIT.bad;
    });
}

async function fetchAndReview(
  session: Session,
  folder: DataFolder,
  { before, accept, by, mayAsk }: Fetching,
  say: (...lines: string[]) => void,
): Promise<FetchedKit> {
  const fetched = await interruptible(['SIGINT', 'SIGTERM'], (signal) => fetchKit(folder, { before, signal }));
  say(...fetched.refused, describeFetchedKit(fetched, folder.options.clock.now()));
  if (fetched.unreviewed.length === 0) return fetched;
  const { differences, digest } = await reviewKit(folder);
  if (differences.length === 0) return fetched;
  const id = digest.slice(0, SHORT_DIGEST);
  const names = joinWithAnd(fetched.unreviewed.map(systemName));
  if (accept !== id) say(`The kit has changes to ${names}. Nothing uses them until you accept them.`);
  if (accept !== id)
    for (const { name, detail } of differences) say('', name, ...detail.split('\n').map((line) => `  ${line}`));
  if (accept !== id && differences.some((one) => one.is_refused === true)) {
    say('', `This laptop keeps its own version of ${names}.`);
    return fetched;
  }
  if (
    accept !== id &&
    !(mayAsk && (await agrees(session, {}, 'Accept these changes, and sign them on this laptop?')))
  ) {
    say(
      '',
      `This laptop keeps its own version of ${names}. To accept the changes, run:`,
      `  ${session.command(['kit', 'fetch', '--accept', id])}`,
    );
    return fetched;
  }
  await acceptKitChanges(folder, { digest, by: actorName(by) });
  const left = (await reviewKit(folder)).differences;
  say('Accepted the changes.', ...left.map(({ name, detail }) => `${name}: ${detail}`));
  return { ...fetched, unreviewed: [...new Set(left.flatMap(({ systems }) => systems))] };
}

/** A recovery continues without the kit. */
export async function fetchForRecovery(session: Session, folder: DataFolder, fetching: Fetching): Promise<void> {
  const say = (...lines: string[]): void => session.terminal.progress(...lines);
  say('Fetching the kit of the nightly server…');
  try {
    await fetchAndReview(session, folder, fetching, say);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    say(`${thrown.message} ${USES_OWN_COPY}`);
  }
}
