/** The organisation's name, from wherever the user has entered it. */
import { EngineError } from '../../../contract/errors.ts';
import { escapeInvisible, joinLines } from '../../../contract/escape-invisible.ts';
import { ORGANISATION_LENGTH } from '../../../contract/recovery-plan.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { readPreparation } from '../../recovery/tabletop/scenario/preparation.ts';

const NAMED = 'organisation.named';

interface Sources {
  dataDir: string;
  journal: Pick<JournalReader, 'events'>;
}

/** A name that was given for the plan takes precedence over one from a share sheet or a tabletop exercise. */
export function readOrganisation({ dataDir, journal }: Sources): string | null {
  const latestIn = (type: string): unknown =>
    [...journal.events({ types: [type] })].map(({ data }) => data['organisation']).findLast(isName);
  return (
    [latestIn(NAMED), latestIn('escrow.printing'), readPreparation(dataDir).given.organisation].find(isName)?.trim() ??
    null
  );
}

const isName = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';

/** @throws EngineError `usage` */
export function saveOrganisation(folder: Sources & { journal: Journal }, typed: string): void {
  const organisation = typed.trim();
  const isPrintable = escapeInvisible(joinLines(organisation)) === organisation;
  if (organisation === '' || organisation.length > ORGANISATION_LENGTH || !isPrintable)
    throw new EngineError('usage', 'The organisation name is empty, too long or cannot be printed.', {
      hint: `Enter one line of up to ${ORGANISATION_LENGTH} characters.`,
    });
  if (organisation !== readOrganisation(folder))
    folder.journal.append({ type: NAMED, run: null, actor: 'engine', data: { organisation } });
}
