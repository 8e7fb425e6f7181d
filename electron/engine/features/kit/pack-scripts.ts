/**
 * Adds a recovery script for each server or cluster to a kit. The printed plan has its checksum, so it contains nothing
 * that changes with a later kit of the same laptop.
 */
import { hash } from 'node:crypto';
import { shellWord } from '../../../contract/quoting.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { findFreeName } from '../../base/platform/free-name.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { dependenciesInUse } from '../../data-folder/open/system-dependencies.ts';
import { recoveryOrder } from '../../recovery/incident/recovery-order.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { KitDraft } from './kit-draft.ts';

const SCRIPT = scriptFile(new URL('./recovery-script.sh', import.meta.url));
/** The DER encoding of an Ed25519 public key starts with these bytes. */
const ED25519_PREFIX = Buffer.from('302a300506032b6570032100', 'hex');
const MAX_NAME_LENGTH = 60;

function toDer(vkey: string): string {
  const typed = Buffer.from(vkey.split('+').slice(2).join('+'), 'base64');
  return Buffer.concat([ED25519_PREFIX, typed.subarray(1)]).toString('base64');
}

function formatScript(file: string, signer: string): string {
  return `#!/bin/bash
# Verifies this kit, and recovers with the Blackstart in it, without installing that. Run it on a Linux computer.
#   bash ${file}           recovers every system of this server or cluster, or resumes that recovery
#   bash ${file} RUNBOOK   runs one runbook
# It also takes the options of "blackstart recover".
SCRIPT=${file}
SIGNER=${shellWord(signer)}
SIGNER_DER=${toDer(signer)}

${SCRIPT}
`;
}

const nameOfSite = (site: string): string =>
  site
    .replace(/^kubernetes:\/\/| \(.*/gu, '')
    .replace(/[^\w.]+/gu, '-')
    .toLowerCase()
    .slice(0, MAX_NAME_LENGTH);

export function addScripts(
  { dataDir, journal }: DataFolder,
  draft: KitDraft,
  runbooks: readonly Runbook[],
): KitContents['scripts'] {
  const bySystem = Map.groupBy(runbooks, ({ front }) => front.system);
  const ordered = recoveryOrder(dependenciesInUse(dataDir, runbooks)).filter((system) => bySystem.has(system));
  const bySite = Map.groupBy(ordered, (system) => siteOfSystem(bySystem.get(system) ?? []) ?? `${system} (no site)`);
  const taken = new Set<string>();
  return [...bySite].map(([site, systems]) => {
    const name = findFreeName(nameOfSite(site), (one) => taken.has(one));
    taken.add(name);
    const file = `recover-${name}.sh`;
    const text = formatScript(file, journal.device.vkey);
    draft.written.set(file, text);
    return { file, sha256: hash('sha256', text), systems };
  });
}
