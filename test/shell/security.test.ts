import { resolve } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { withoutInjectingVariables, CONTENT_SECURITY_POLICY, resolvePageFile } from '../../electron/shell/security.ts';

const FOLDER = resolve('/opt/page');

describe('the URL of a page asset', () => {
  it("resolves to a file inside the page's folder", () => {
    expect(resolvePageFile(FOLDER, 'app://blackstart/index.html')).toBe(resolve(FOLDER, 'index.html'));
    expect(resolvePageFile(FOLDER, 'app://blackstart/assets/a%20b.js?x#y')).toBe(resolve(FOLDER, 'assets/a b.js'));
  });
  it.each(['app://blackstart/../../etc/passwd', 'app://blackstart/%2e%2e/%2e%2e/etc/passwd'])(
    '%s stays inside the folder, because a URL cannot go above its root',
    (address) => {
      expect(resolvePageFile(FOLDER, address)).toBe(resolve(FOLDER, 'etc/passwd'));
    },
  );
  it.each([
    'app://blackstart/..%2f..%2fetc/passwd',
    'app://blackstart/..%5c..%5cetc',
    'app://blackstart/a%00.html',
    'app://blackstart/%ff',
    'app://blackstart/',
    'app://other/index.html',
    'file:///etc/passwd',
    'https://blackstart/index.html',
  ])('%s resolves to no file', (address) => {
    expect(resolvePageFile(FOLDER, address)).toBeNull();
  });
  it('never leaves the folder, whatever the path', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom('..', '%2e%2e', '.', 'a', '%2f', '%5c', '\\', '%00', 'ä', '%')), (parts) => {
        const file = resolvePageFile(FOLDER, `app://blackstart/${parts.join('/')}`);
        expect(file === null || file.startsWith(`${FOLDER}/`)).toBe(true);
      }),
    );
  });
});

describe("the engine's environment", () => {
  it('contains no variable that makes a program load or run other code', () => {
    const hostile = {
      NODE_OPTIONS: '--require x',
      LD_PRELOAD: 'x.so',
      ld_preload: 'x',
      DYLD_INSERT_LIBRARIES: 'x',
      ELECTRON_RUN_AS_NODE: '1',
      NODE_PATH: 'x',
      NODE_COMPILE_CACHE: 'x',
      BLACKSTART_CHILD_NODE: 'x',
    };
    expect(
      withoutInjectingVariables({
        ...hostile,
        PATH: '/bin',
        HOME: '/home/op',
        BLACKSTART_DATA: '/data',
        UNSET: undefined,
      }),
    ).toEqual({ PATH: '/bin', HOME: '/home/op', BLACKSTART_DATA: '/data' });
  });
});

describe('the content security policy', () => {
  it('allows no remote source, no inline script and no eval', () => {
    expect(CONTENT_SECURITY_POLICY).toContain("default-src 'none'");
    expect(CONTENT_SECURITY_POLICY).toContain("script-src 'self';");
    expect(CONTENT_SECURITY_POLICY).not.toMatch(/https?:|\*|unsafe-eval/);
  });
});
