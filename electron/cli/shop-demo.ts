/** Tells the demo's story in the terminal. Without one, it takes each step by itself. */
import { join } from 'node:path';
import { type ExitStatus } from '../contract/exit-codes.ts';
import { SHOP_STORY, type ShopDemo } from '../contract/shop-demo.ts';
import { joinWithAnd } from '../contract/wording.ts';
import type { DataFolder } from '../engine/data-folder/open/open-data-folder.ts';
import { exportReport } from '../engine/features/after-incident/export-report.ts';
import { ShopStory } from '../engine/features/demo/shop/shop-demo.ts';
import { formatComparisons } from './comparison-text.ts';
import { printMap } from './print-map.ts';
import { runInTerminal, type RunInTerminalOptions } from './run-in-terminal.ts';
import { chooseFrom } from './run-in-terminal/choose-from.ts';
import { Questions, requireAnswer } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';
import type { Terminal } from './terminal.ts';

function printPage(terminal: Terminal, { address, page }: ShopDemo): void {
  const lines = page?.text.trimEnd().split('\n') ?? ['Nothing answers.'];
  terminal.progress(`  ${address}`, ...lines.map((line) => `  | ${line}`));
}

function printTest(terminal: Terminal, { backed_up: paths, test }: ShopDemo): void {
  if (test === null) return;
  terminal.progress(`  The backup job saves ${joinWithAnd(paths)}.`, `  Restore test: ${test.summary}`);
  terminal.progress(...formatComparisons(terminal, [test.comparison]).map((line) => `  ${line}`));
}

async function printStage(terminal: Terminal, story: ShopStory): Promise<ShopDemo> {
  const view = await story.view();
  const { title, text } = SHOP_STORY[view.stage];
  terminal.progress('', terminal.paint('bold', title));
  if (view.stage === 'gap-found' || view.stage === 'fixed') printTest(terminal, view);
  else printPage(terminal, view);
  terminal.progress(text);
  return view;
}

/** @param questions Null if nobody is asked. */
async function bringSheets(story: ShopStory, { sheets }: ShopDemo, questions: Questions | null): Promise<void> {
  const left = new Set(
    sheets.map(({ number, custodian }) => ({
      id: String(number),
      number,
      name: `Sheet of the ${custodian.toLowerCase()}`,
    })),
  );
  for (let isEnough = false; !isEnough;) {
    const [first] = left;
    const prompt = `Type the number of a sheet (Enter for ${first?.number}): `;
    const chosen = questions && (await requireAnswer(chooseFrom({ questions, empty: null }, [...left], prompt)));
    const sheet = chosen ?? first;
    if (sheet !== undefined) left.delete(sheet);
    isEnough = story.bring(sheet?.number);
  }
}

export async function runShopDemo(
  session: Session,
  folder: DataFolder,
  { isInteractive, ...options }: RunInTerminalOptions & { isInteractive: boolean },
): Promise<ExitStatus> {
  const { terminal } = session;
  const questions = isInteractive ? new Questions(session.io) : null;
  const story = await ShopStory.begin(folder);
  try {
    const steps = [
      () => story.order(),
      () => story.backUpAndCompare(),
      () => story.fixBackupJob(),
      () => story.destroy(),
    ];
    for (const step of steps) {
      const { action } = SHOP_STORY[(await printStage(terminal, story)).stage];
      if (questions === null) terminal.progress(`> ${action}`);
      else await requireAnswer(questions.line(`${action} (press Enter): `));
      await step();
    }
    await bringSheets(story, await printStage(terminal, story), questions);
    terminal.progress('');
    const status = await runInTerminal(session, folder, options, () => story.rebuild());
    const report = join(folder.dataDir, 'demo-report.html');
    await exportReport(folder, { run: 'last', format: 'html', path: report });
    if (await story.reopenIfRebuilt()) {
      const { map } = await printStage(terminal, story);
      // Standard output is reserved for the result of the run.
      printMap({ ...terminal, line: terminal.progress }, map ?? undefined);
    }
    terminal.progress('', `Report: ${report}`);
    return status;
  } finally {
    await story.close();
  }
}
