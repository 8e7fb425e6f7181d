/**
 * Loads the library of generic injects, a file of inject blocks in runbook format stored with the built-in runbooks.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { type Inject, InjectBlock } from '../../../contract/runbook.ts';
import { decodeRunbook } from '../../runbooks/format/limits.ts';
import { parseOutline } from '../../runbooks/format/outline.ts';
import { toRunbookError, readRunbookBytes } from '../../runbooks/format/read-runbook.ts';
import { validateBlock } from '../../base/files/validate.ts';
import { parseBlock } from '../../base/files/yaml-block.ts';
import { findInstallation } from '../../base/tool/installation.ts';

export const STOCK_FILE = join('stock', 'injects.md');

/**
 * Uses the first folder that contains a library, and falls back to the built-in one.
 * @throws EngineError `refused`, with the location of the first error.
 */
export function readStockInjects(runbookDirs: readonly string[]): Inject[] {
  const path = [...runbookDirs, findInstallation().runbooks]
    .map((folder) => join(folder, STOCK_FILE))
    .find((file) => existsSync(file));
  return path === undefined ? [] : parseStockInjects(readRunbookBytes(path), path);
}

/** @throws EngineError `refused` */
export function parseStockInjects(bytes: Uint8Array, path: string): Inject[] {
  const decoded = decodeRunbook(bytes);
  if ('finding' in decoded) throw toRunbookError([decoded.finding], path);
  const fences = parseOutline(decoded.text)
    .sections.flatMap((section) => section.fences)
    .filter(({ info }) => info === 'yaml inject');
  const injects = fences.map((fence) => {
    const block = parseBlock(fence.text, { contentLine: fence.contentLine, indent: fence.indent });
    const checked = validateBlock(InjectBlock, block);
    if (block.findings.length > 0 || !checked.ok)
      throw toRunbookError([...block.findings, ...(checked.ok ? [] : checked.findings)], path);
    return checked.value;
  });
  const ids = injects.map(({ id }) => id);
  const twice = ids.find((id, index) => ids.indexOf(id) !== index);
  if (twice !== undefined)
    throw new EngineError('refused', `${path} has a duplicate inject ID "${twice}".`, {
      hint: 'Give each inject a unique ID.',
      at: { file: path },
    });
  return injects;
}
