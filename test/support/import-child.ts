/** Imports a kit, so that a test can kill it partway through. Usage: `import-child.ts DATA DRIVE VKEY`. */
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { importKit } from '../../electron/engine/runbooks/kit/import-kit.ts';
import { parseVerifier } from '../../electron/engine/base/signed-note/note.ts';

const [dataDir = '', folder = '', vkey = ''] = process.argv.slice(2);
const clock = systemClock();
const journal = openJournal({ dataDir, clock });
await importKit({ journal, dataDir, clock }, { folder, by: 'Kim Lee', verifiers: [parseVerifier(vkey)] });
journal.close();
