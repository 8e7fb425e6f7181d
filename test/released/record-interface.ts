/**
 * Records the commands that a release's help offers, and the ids in its built-in runbooks. Only the latest release
 * keeps this recording, so delete the previous one.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandFolder } from '../support/command-folder.ts';
import { SHIPPED } from '../support/shipped-runbooks.ts';
import { describeOffered } from './describe-commands.ts';
import { recordQuestions } from './questions.ts';
import { readShown, type Shipped } from './shipped.ts';

const kept = process.argv[2] ?? '';
const save = (name: string, value: unknown): void => writeFileSync(join(kept, name), JSON.stringify(value));

const questions = recordQuestions(SHIPPED);
const cli = commandFolder();
const shipped: Shipped[] = [];
for (const id of Object.keys(questions))
  shipped.push(readShown((await cli.run('runbook', 'show', id, '--json')).stdout));
cli.remove();

save('commands.json', describeOffered());
save('questions.json', questions);
save('shipped.json', shipped);
