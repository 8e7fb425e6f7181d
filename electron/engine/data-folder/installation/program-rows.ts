/** Kit overview rows for window startup problems and for an available update. */
import type { KitRow } from '../../../contract/kit.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { compareVersions } from '../../base/platform/chosen-program.ts';
import { VERSION } from '../../base/platform/version.ts';
import { findImportedProgram } from './find-kit-program.ts';
import { findWindowProblem, type WindowContext } from './find-window.ts';

/** Returns null if the imported kit has no newer version. A modified kit is reported in a separate row. */
export function describeWaitingUpdate(journal: Pick<JournalReader, 'events'>, dataDir: string): string | null {
  const version = attempt(() => findImportedProgram(journal, dataDir))?.version;
  return version === undefined || compareVersions(version, VERSION) <= 0
    ? null
    : `The recovery kit contains Blackstart ${version} (installed: ${VERSION}). To test and install it, run: blackstart kit update`;
}

export function listProgramRows(
  journal: Pick<JournalReader, 'events'>,
  dataDir: string,
  place: WindowContext,
  isInWindow = process.versions['electron'] !== undefined,
): KitRow[] {
  // A running window works, wherever its Electron is installed.
  const found = {
    Window: isInWindow ? null : findWindowProblem(place),
    Blackstart: describeWaitingUpdate(journal, dataDir),
  };
  return Object.entries(found).flatMap(([what, text]): KitRow[] =>
    text === null ? [] : [{ what, state: 'unknown', found: text, verified_at: null, good_until: null }],
  );
}
