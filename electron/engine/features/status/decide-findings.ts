/** Records a person's decision about findings. The window and all commands that accept or ignore one use this. */
import { EngineError } from '../../../contract/errors.ts';
import { recordDecision } from '../../findings/acceptances.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSystems } from '../../data-folder/open/systems-reader.ts';
import { loadHome } from './collect-home.ts';
import { findSystem, listSystems, validRunbooksOf } from '../../data-folder/open/find-system.ts';
import { type Finding, type FindingDecision, isChangedBackup } from '../../../contract/findings.ts';
import { findingsOfComparison } from '../../findings/of-comparison.ts';

/** @throws EngineError `not-found` if the system has no valid runbook */
export async function readComparedSystem(options: DataFolderOptions, system: string) {
  const reader = readSystems(options);
  try {
    const named = findSystem(listSystems(reader.library.list()), system);
    const runbooks = named === undefined ? [] : validRunbooksOf(named);
    const [row] = (await loadHome(reader, options.clock.now(), runbooks)).systems;
    if (row === undefined)
      throw new EngineError('not-found', `System ${system} has no valid runbook.`, {
        hint: 'To check your files, run: blackstart runbook lint',
      });
    return { row, comparisons: row.loadComparisons() };
  } finally {
    reader.close();
  }
}

/**
 * Decides a shared finding for all of its systems. Records nothing unless every id is valid.
 * @throws EngineError `not-found` if a finding is gone or has changed, or `refused` if the decision does not apply to it
 */
export async function decideFindings(folder: DataFolder, decision: FindingDecision): Promise<Finding[]> {
  const { owner, ids, reason, by } = decision;
  const current = await readDecidable(folder.options, owner);
  const hint = 'To list the current findings, run: blackstart status';
  const findings = [...new Set(ids)].map((id) => {
    const finding = current.find((one) => one.id === id);
    if (finding === undefined) throw new EngineError('not-found', `No finding of ${owner} has the ID ${id}.`, { hint });
    if (finding.can_accept !== true)
      throw new EngineError('refused', `Finding ${id} cannot be accepted.`, {
        hint: 'Fix its cause, and run the checks again.',
      });
    if (reason === null && finding.accepted === undefined)
      throw new EngineError('refused', `Finding ${id} has not been accepted.`, { hint });
    return finding;
  });
  for (const finding of findings) {
    recordDecision(folder.journal, finding, decision);
    if (isChangedBackup(finding) && reason !== null) folder.proofs.accept(finding.id, by);
  }
  return findings;
}

/** A rehearsal that no longer counts is still shown, so its differences can be accepted too. */
async function readDecidable(options: DataFolderOptions, owner: string): Promise<Finding[]> {
  const reader = readSystems(options);
  try {
    const home = await loadHome(reader, options.clock.now());
    const rebuild = home.systems.find(({ system }) => system === owner)?.loadComparisons().rebuild;
    return [
      ...home.all_findings.filter(({ systems, server }) => systems.includes(owner) || server === owner),
      ...(rebuild == null ? [] : findingsOfComparison(owner, rebuild)),
    ];
  } finally {
    reader.close();
  }
}
