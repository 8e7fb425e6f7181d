/** Builds the home view for read-only commands. */
import type { HomeView } from '../../../contract/home.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { SystemsReader } from '../../console/data-folder/systems-reader.ts';
import { collectHome } from './collect-home.ts';
import { readEscrowedKeys } from './read-escrowed-keys.ts';

/** @param runbooks Defaults to all runbooks except the built-in examples. */
export function readHome(folder: SystemsReader, now: number, runbooks?: readonly Runbook[]): HomeView {
  return collectHome(folder, now, readEscrowedKeys(folder.journal, now), runbooks);
}
