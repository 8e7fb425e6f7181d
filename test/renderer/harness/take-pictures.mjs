/**
 * Takes screenshots of every recorded scene in both themes and at two sizes. Build the harness first, then run `node
 * test/renderer/harness/take-pictures.mjs [SCENE…]`.
 */
import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright';
import { preview } from 'vite';

const OUT = fileURLToPath(new URL('../../../screenshots/harness/', import.meta.url));
const SIZES = (process.env['SIZES'] ?? '1280x800,1920x1080').split(',').map((size) => size.split('x').map(Number));
const THEMES = (process.env['THEMES'] ?? 'dark,light').split(',');
const SCENES =
  process.argv.length > 2
    ? process.argv.slice(2)
    : [
        'home',
        'fresh',
        'run-live',
        'run-failed',
        'run-approval',
        'run-manual',
        'system',
        'start',
        'attack',
        'attack-large',
        'end',
        'end-warning',
        'end-cutover',
        'approve',
        'keys',
        'palette',
        'people',
        'record',
        'report',
        'sign',
        'complete',
        'match',
      ];
const BY_KEYS = {
  system: async (page) => {
    await page.getByRole('button', { name: 'AKKO', exact: true }).click();
  },
  objectives: async (page) => {
    await BY_KEYS.system(page);
    await page.getByRole('button', { name: 'Edit objectives…' }).click();
  },
  sandbox: async (page) => {
    await BY_KEYS.system(page);
    await page.getByRole('button', { name: 'Choose sandbox server…' }).click();
  },
  images: async (page) => {
    await BY_KEYS.system(page);
    await page.getByRole('button', { name: 'View images' }).click();
  },
  people: async (page) => {
    await page.getByRole('button', { name: 'Settings' }).click();
  },
  record: async (page) => {
    await page.getByRole('button', { name: 'Reports' }).click();
  },
  report: async (page) => {
    await page.getByRole('button', { name: 'Reports' }).click();
    await page
      .getByRole('button', { name: 'Report of Rebuild Ampora after total loss, 26-09-15-a', exact: true })
      .click();
  },
  sign: async (page) => {
    await BY_KEYS.report(page);
    await page.getByRole('button', { name: 'Sign…' }).click();
  },
  complete: async (page) => {
    await BY_KEYS.report(page);
    await page.getByRole('button', { name: 'Add audit details…' }).click();
  },
  match: async (page) => {
    await page.getByRole('button', { name: 'Settings' }).click();
    await page.getByRole('button', { name: 'Compare with checkpoint…' }).click();
    await page
      .getByLabel('Entry count and 12 words')
      .fill('1388 wreck romance can forward dilemma economy discover normal notable frequent chase object');
    await page.getByRole('button', { name: /^Compare(?! with)/ }).click();
  },
  start: async (page) => {
    await page.getByRole('button', { name: 'Start recovery' }).click();
  },
  attack: async (page) => {
    await page.getByRole('button', { name: /^Recover \d+ systems/ }).click();
    await page.getByRole('button', { name: '30 min ago' }).click();
    for (const [index, field] of (await page.getByLabel('SSH address').all()).entries()) {
      await field.fill(`root@dr${index + 1}.example.com`);
      await field.press('Enter');
    }
    await page.getByRole('slider').focus();
  },
  'attack-large': (page) => BY_KEYS.attack(page),
  end: (page) => page.locator('.normal-items').waitFor(),
  'end-release': (page) => page.getByRole('button', { name: 'backup.timer' }).click(),
  'end-images': (page) => page.getByRole('button', { name: 'Serving images' }).click(),
  'end-images-stop': async (page) => {
    await BY_KEYS['end-images'](page);
    await page.getByRole('button', { name: 'Stop…' }).click();
  },
  'end-images-move': (page) => page.getByRole('button', { name: 'Move the images' }).click(),
  'end-review': (page) => page.getByRole('button', { name: 'Review the findings' }).click(),
  'end-close': (page) => page.getByRole('button', { name: 'Close incident' }).click(),
  'end-run': (page) => page.getByRole('button', { name: 'Shop', exact: true }).first().click(),
  keys: async (page) => {
    await page.keyboard.press('?');
  },
  palette: async (page) => {
    await page.keyboard.press('Control+k');
  },
};
const SCENE_OF = {
  keys: 'run-live',
  report: 'record',
  sign: 'record',
  complete: 'record',
  match: 'record',
};

mkdirSync(OUT, { recursive: true });
const server = await preview({
  configFile: fileURLToPath(new URL('vite.config.ts', import.meta.url)),
  preview: { port: 4199, strictPort: false },
});
const address = server.resolvedUrls?.local[0] ?? 'http://127.0.0.1:4199/';
const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
for (const scene of SCENES) {
  for (const theme of THEMES) {
    for (const [width = 1280, height = 800] of SIZES) {
      const page = await browser.newPage({ viewport: { width, height } });
      page.on('pageerror', (error) => {
        console.error(scene, error.message);
      });
      page.on('console', (message) => {
        if (message.type() === 'error') console.error(scene, message.text());
      });
      await page.goto(`${address}?scene=${SCENE_OF[scene] ?? scene}&theme=${theme}`);
      await page.waitForLoadState('networkidle');
      await page.locator('.bar').waitFor();
      await BY_KEYS[scene]?.(page);
      await page.waitForFunction(() => document.fonts.status === 'loaded');
      await page.waitForTimeout(400);
      await page.screenshot({ path: `${OUT}${scene}-${theme}-${width}.png` });
      await page.close();
    }
  }
}
await browser.close();
await server.close();
