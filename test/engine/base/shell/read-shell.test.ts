import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readShell } from '../../../../electron/engine/base/shell/read-shell.ts';
import { destructiveEffectOfLine } from '../../../../electron/engine/runbooks/format/commands.ts';

const destroys = (script: string, shell = ['sh', '-c']): boolean =>
  destructiveEffectOfLine([...shell, script]) !== null;

describe('the shell parser', () => {
  it('returns unquoted words, and the output file of a pipeline or group', () => {
    const script = `A='b c' pg_dump "sh"op\\ 1 2>err | gzip >"$OUT".gz; { tar c .; } >> all.tar 2>&1`;
    expect([...readShell(script)].map(({ words, output }) => [words, output])).toEqual([
      [['A=b c', 'pg_dump', 'shop 1'], '$OUT.gz'],
      [['gzip'], '$OUT.gz'],
      [['tar', 'c', '.'], 'all.tar'],
    ]);
  });

  it('distinguishes top-level commands from nested or guessed ones', () => {
    expect([...readShell('echo $(date) > x')]).toMatchObject([
      { words: ['echo', '$(date)'], output: 'x', found: 'written' },
      { words: ['date'], output: null, found: 'nested' },
    ]);
    expect(new Set([...readShell('pg_dump shop > x; if')].map(({ found }) => found))).toEqual(new Set(['guessed']));
  });

  it('accepts any input', async () => {
    const pieces = fc.constantFrom(...'$( ) ` " \' \\ { } ${ $(( <<E E <<< > | ; & \n if do case x'.split(' '), ' ');
    await fc.assert(fc.property(fc.array(pieces), (all) => void [...readShell(all.join(''))]));
  });
});

describe('a destructive command in a script', () => {
  it.each([
    'cd /srv && dropdb shop',
    'PGHOST=db dropdb shop',
    `"drop"'db' shop`,
    'psql -c "SELECT 1; DROP TABLE orders"',
    `bash -c "sh -c 'rm -rf /srv/data'"`,
    'eval "dropdb shop"',
    'echo "gone: $(dropdb shop)"',
    'echo `dropdb shop`',
    'x=${y:-$(dropdb shop)}',
    'diff <(dropdb shop) /dev/null',
    '(cd /srv; rm -r data)',
    'if true; then dropdb shop; fi',
    'for db in a b; do dropdb "$db"; done',
    'case $1 in a) dropdb shop;; esac',
    'clean() { dropdb shop; }',
    'sh <<EOF\ndropdb shop\nEOF',
    'cat > later.sh <<EOF\ndropdb shop\nEOF',
    'cat <<EOF\nit is $(dropdb shop)\nEOF',
    `sudo -u postgres psql <<'EOF'\nDELETE FROM orders;\nEOF`,
    'ssh db psql <<< "DROP DATABASE shop"',
    'echo "DROP TABLE orders" | psql',
    `echo 'dropdb shop' | sh`,
    'dropdb {{database}}',
    // Invalid shell syntax.
    'echo "never closed; dropdb shop',
    'echo $(ls; fi; dropdb shop',
    'echo "$(fi; dropdb shop)"',
    'done; then dropdb shop',
    ') psql -c "DROP TABLE orders"',
    `${'('.repeat(5000)} dropdb shop`,
  ])('is found: %s', (script) => expect(destroys(script)).toBe(true));

  it.each([
    'echo "never run; dropdb shop"',
    'ls # ; dropdb shop',
    `grep 'a|dropdb' log`,
    'dropdb --help',
    'psql <<EOF\nSELECT 1;\nEOF',
    'echo "please delete this" | mail ops',
  ])('is not falsely detected: %s', (script) => expect(destroys(script)).toBe(false));

  it('is found in Windows shells and in remote ssh commands', () => {
    expect(destroys('C:\\pg\\bin\\dropdb.exe shop', ['cmd', '/c'])).toBe(true);
    expect(destroys('if ($true) {\n dropdb shop }', ['pwsh', '-Command'])).toBe(true);
    expect(destroys('cd /srv && (rm -r data)', ['ssh', 'db'])).toBe(true);
  });
});
