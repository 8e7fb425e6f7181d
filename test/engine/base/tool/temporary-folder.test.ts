import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { serverAccount, runAsAccount } from '../../../../electron/engine/backups/contents/account.ts';
import {
  createPrivateTemporaryFolder,
  removeLeftoverFolders,
  createTemporaryFolder,
} from '../../../../electron/engine/base/tool/temporary-folder.ts';
import { startTimeOf } from '../../../../electron/engine/base/tool/process-table.ts';

let parent = '';
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'owned-'));
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

describe('temporary check folders', () => {
  it('are kept while their process runs, and removed with their contents after it exits', async () => {
    const ours = createTemporaryFolder(parent);
    const child = spawn('sleep', ['60']);
    await once(child, 'spawn');
    const pid = child.pid ?? 0;
    const theirs = join(parent, `bs-tmp-${pid}-${startTimeOf(pid) ?? '0'}-abcdef`);
    mkdirSync(theirs);
    writeFileSync(join(theirs, 'plain text of a sealed backup'), 'x');
    expect(removeLeftoverFolders(parent)).toBe(0);
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(removeLeftoverFolders(parent)).toBe(1);
    expect([existsSync(ours), existsSync(theirs)]).toEqual([true, false]);
  });

  it('are not attributed to a process that reused the PID', () => {
    const reused = join(parent, `bs-tmp-${process.pid}-1-abcdef`);
    mkdirSync(reused);
    expect(removeLeftoverFolders(parent)).toBe(process.platform === 'linux' ? 1 : 0);
  });

  it('are cleaned up without touching other folders or files, or failing on a missing parent', () => {
    mkdirSync(join(parent, 'bs-tmp-notes'));
    mkdirSync(join(parent, 'other'));
    writeFileSync(join(parent, 'bs-tmp-999999999-1-file'), '');
    expect(removeLeftoverFolders(parent)).toBe(0);
    expect(removeLeftoverFolders(join(parent, 'nowhere'))).toBe(0);
  });

  it('are fully removed, even by an unprivileged account that cannot read the restored files', ({ skip }) => {
    const account = serverAccount();
    const left = join(parent, 'restored');
    mkdirSync(join(left, 'closed'), { recursive: true });
    writeFileSync(join(left, 'closed', 'file'), '');
    chmodSync(join(left, 'closed'), 0);
    chmodSync(parent, 0o777);
    if (account !== null) for (const path of [join(left, 'closed'), left]) chownSync(path, account.uid, account.gid);
    const code = 'import(process.argv[1]).then(({ removeRestoredFolder }) => removeRestoredFolder(process.argv[2]))';
    const module = join(import.meta.dirname, '../../../../electron/engine/base/tool/temporary-folder.ts');
    const run = (...argv: string[]): number | null => {
      const [file = '', ...words] = runAsAccount(account, argv);
      return spawnSync(file, words, { cwd: '/', stdio: 'ignore' }).status;
    };
    skip(run('test', '-r', module) !== 0, 'the checkout lies in a folder that other accounts may not read');
    expect(run(process.execPath, '--disable-warning=ExperimentalWarning', '-e', code, module, left)).toBe(0);
    expect(existsSync(left)).toBe(false);
  });

  it('for secrets are owner-only, and in memory if there is space', () => {
    const folder = createPrivateTemporaryFolder(parent, 1000);
    expect(execFileSync('stat', ['-c', '%a', folder]).toString().trim()).toBe('700');
    expect(createPrivateTemporaryFolder(parent, 2 ** 60).startsWith(parent)).toBe(true);
    rmSync(folder, { recursive: true });
  });
});
