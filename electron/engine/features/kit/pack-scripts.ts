/** Adds the recovery script of each server or cluster to a kit. */
import { hash } from 'node:crypto';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { recoveryOrder } from '../../recovery/incident/recovery-order.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { type ScriptedSystem, siteScripts } from '../recovery-script/script/site-scripts.ts';
import type { SystemSteps } from '../recovery-script/system-steps.ts';
import type { KitDraft } from './kit-draft.ts';

interface ScriptSources {
  runbooks: readonly Runbook[];
  steps: ReadonlyMap<string, SystemSteps>;
  key: KitContents['opened_by'];
}

export function addScripts(
  { dataDir, journal }: DataFolder,
  draft: KitDraft,
  { runbooks, steps, key }: ScriptSources,
): KitContents['scripts'] {
  const sorted = runbooks.toSorted((a, b) => compareCodeUnits(a.front.id, b.front.id));
  const ordered = recoveryOrder(dependenciesInUse(dataDir, sorted)).flatMap((id): ScriptedSystem[] => {
    const own = sorted.filter(({ front }) => front.system === id);
    const isWholeServer = own.some(({ system }) => modelOf(system?.definition.snapshot)?.isWholeServer === true);
    const found = steps.get(id);
    return found === undefined ? [] : [{ ...found, id, site: siteOfSystem(own), isWholeServer }];
  });
  const scripts = siteScripts(ordered, { signer: journal.device.vkey, threshold: key?.threshold ?? 1 });
  for (const { file, text } of scripts) draft.written.set(file, text);
  return scripts.map(({ file, text, systems }) => ({ file, sha256: hash('sha256', text), systems }));
}
