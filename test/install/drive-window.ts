/** `drive-window.ts PROGRAM ARG…` opens the window with that command, starts the demo, and prints the page text. */
import { openPackagedWindow, startDemo } from '../support/packaged-window.ts';

const [program = '', ...words] = process.argv.slice(2);
const window = await openPackagedWindow(program, words, process.env);
try {
  await startDemo(window);
  process.stdout.write(String(await window.evaluate('document.body.innerText')));
} catch (thrown) {
  process.stderr.write(`${String(await window.evaluate('document.body.innerText'))}\n${window.said()}`);
  throw thrown;
} finally {
  await window.close();
}
