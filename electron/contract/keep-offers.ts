/**
 * Finds the changes from an incident that can be saved to the runbook: changed parameters and successful ad-hoc
 * commands.
 */
import { RECOVERY_TIME } from './point-in-time.ts';
import { REBUILD_PARAMS } from './rebuild.ts';
import type { RunView } from './run.ts';
import type { ChangedValue, AdHocCommand } from './run/unplanned.ts';
import { systemName, truncate } from './wording.ts';

/** `cautions` has one sentence for each earlier command that the step may depend on but that cannot be saved. */
export type KeepOffer = { id: string; runbook: string; words: string; cautions: string[] } & (
  | { value: ChangedValue }
  | { command: AdHocCommand }
);

/**
 * Returns the parameter changes that also apply to future runs. Restore point selections and parameters of called
 * runbooks are excluded.
 */
function lastingChanges({ changed_values, copies, rebuild }: RunView): ChangedValue[] {
  const isOfRebuild = (name: string): boolean => rebuild !== undefined && name in REBUILD_PARAMS;
  const isRestorePoint = (name: string): boolean => name === RECOVERY_TIME || copies.some(({ slot }) => slot === name);
  return changed_values.filter(
    ({ name }) => !/^copy_of_|\//u.test(name) && !isOfRebuild(name) && !isRestorePoint(name),
  );
}

/** A command that used a secret cannot be replayed, because passwords are not recorded and secrets are masked. */
const hadSecret = ({ with_password, text }: AdHocCommand): boolean => with_password || text.includes('‹');

const oneLine = (text: string): string => text.replace(/\s+/gu, ' ');

function describeNotKept({ text }: AdHocCommand): string {
  const line = oneLine(text);
  const shown = truncate(line, 120);
  return `The earlier command “${shown}” contained a secret and cannot be saved. If the new step depends on it, add it to the runbook manually, or the step will fail next time.`;
}

/** Returns the sentences that describe the saved changes in the report. */
export function describeKept(offers: readonly KeepOffer[]): string[] {
  return [...offers.map(({ words }) => words), ...new Set(offers.flatMap(({ cautions }) => cautions))];
}

/** Lists the parameter corrections that were not saved, because the next recovery would hit the same wrong values. */
export function describeUnkept(all: readonly KeepOffer[], keep: readonly string[]): { unkept?: string[] } {
  const unkept = all
    .filter((offer) => 'value' in offer && !keep.includes(offer.id))
    .map(({ words }) => words.slice(0, 300));
  return unkept.length === 0 ? {} : { unkept: unkept.slice(0, 12) };
}

/** @param runs oldest first */
export function listKeepOffers(runs: readonly RunView[]): KeepOffer[] {
  const offers = runs.flatMap((view): KeepOffer[] => {
    const worked = runs
      .filter(({ system }) => system === view.system)
      .flatMap(({ commands }) => commands)
      .filter(({ state }) => state === 'succeeded');
    const {
      id: run,
      runbook: { id: runbook },
      commands,
    } = view;
    return [
      ...[...(view.moved_hosts ?? []), ...lastingChanges(view)]
        .filter(({ now }) => now !== '')
        .map((value) => ({
          id: `${runbook}/${value.name}`,
          runbook,
          value,
          cautions: [],
          words: `${value.label}: ${value.now}${value.was === '' ? '' : ` (was ${value.was})`}`,
        })),
      ...commands
        .filter(({ terminal }) => terminal !== true)
        .filter((command) => worked.includes(command) && !hadSecret(command))
        .map((command) => ({
          id: `${run}/${command.number}`,
          runbook,
          command,
          cautions: worked.slice(0, worked.indexOf(command)).filter(hadSecret).map(describeNotKept),
          words: `New step: ${oneLine(command.text)}`.slice(0, 280),
        })),
    ];
  });
  const isShared = new Set(runs.map(({ system }) => system)).size > 1;
  const named = offers.map((offer) => {
    const system = runs.find(({ runbook }) => runbook.id === offer.runbook)?.system ?? '';
    return isShared ? { ...offer, words: `${systemName(system)}: ${offer.words}`.slice(0, 300) } : offer;
  });
  return [...new Map(named.map((offer) => [offer.id, offer])).values()];
}
