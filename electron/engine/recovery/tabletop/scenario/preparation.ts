/**
 * Draft input for the next tabletop exercise. It is stored in a file, because journal entries only start with the
 * exercise itself.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Preparation } from '../../../../contract/scenario/scenario.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../../base/files/durable-file.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { ownScenarioFolder } from './scenario-files.ts';

const fileIn = (dataDir: string): string => join(ownScenarioFolder(dataDir), 'preparation.json');

export function readPreparation(dataDir: string): Preparation {
  return attempt(() => Preparation.parse(JSON.parse(readFileSync(fileIn(dataDir), 'utf8')))) ?? Preparation.parse({});
}

/** @throws EngineError `disk` */
export function keepPreparation(dataDir: string, preparation: Preparation): void {
  withDiskErrors('saving the exercise draft', () => {
    createPrivateFolder(ownScenarioFolder(dataDir));
    writeFileDurably(fileIn(dataDir), `${JSON.stringify(preparation, null, 2)}\n`);
  });
}
