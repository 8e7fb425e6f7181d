/** Parses a program's file operations in a folder from strace output (`-f -y -xx`). */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';

export type Operation =
  | { kind: 'create'; path: string }
  /** A null `offset` means append, which is how a file that was just truncated is written. */
  | { kind: 'write'; path: string; offset: number | null; bytes: Buffer }
  | { kind: 'truncate'; path: string; size: number }
  | { kind: 'sync'; path: string }
  | { kind: 'rename'; path: string; to: string }
  | { kind: 'unlink'; path: string }
  | { kind: 'mkdir'; path: string }
  | { kind: 'symlink'; path: string; target: string }
  | { kind: 'said'; line: string };

const CALLS =
  'openat,open,creat,write,pwrite64,pwritev,writev,fsync,fdatasync,sync_file_range,ftruncate,fallocate,rename,renameat,renameat2,unlink,unlinkat,mkdir,mkdirat,rmdir,link,linkat,symlink,copy_file_range,sendfile';
/** In-kernel copies do not show their data in the trace. If both calls fail, Node falls back to read and write. */
const NO_KERNEL_COPY = ['-e', 'inject=copy_file_range:error=ENOSYS', '-e', 'inject=sendfile:error=EINVAL'];

/** Runs `node script …` under strace. Returned paths are relative to `folder`, which must already exist. */
export function traceNode(folder: string, traceFile: string, script: string, args: readonly string[]): Operation[] {
  const options = ['-f', '--seccomp-bpf', '-y', '-xx', '-s', '16000000', '-e', `trace=${CALLS}`, ...NO_KERNEL_COPY];
  execFileSync('strace', [...options, '-o', traceFile, process.execPath, script, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    maxBuffer: 1 << 26,
  });
  return parseTrace(readFileSync(traceFile, 'latin1').split('\n'), folder);
}

/**
 * strace splits a call across two lines if another thread makes a call in between, such as the thread pool waking the
 * main thread.
 */
function parseTrace(lines: readonly string[], folder: string): Operation[] {
  const operations: Operation[] = [];
  const unfinished = new Map<string, { start: string; before: number }>();
  const program = Number.parseInt(lines[0] ?? '', 10);
  for (const line of lines) {
    const [, start, thread] = /^((\d+) .*) <unfinished \.\.\.>$/u.exec(line) ?? [];
    if (start !== undefined && thread !== undefined) {
      unfinished.set(thread, { start, before: operations.length });
      continue;
    }
    const [, resumedBy = '', end = ''] = /^(\d+) +<\.\.\. \w+ resumed>(.*)$/u.exec(line) ?? [];
    const begun = unfinished.get(resumedBy);
    const operation = parseLine(begun === undefined ? line : begun.start + end, folder);
    // Ignore output from child processes, because it goes to the program and not to the user.
    if (operation === null || (operation.kind === 'said' && Number.parseInt(line, 10) !== program)) continue;
    if (begun !== undefined && begun.before !== operations.length)
      throw new Error('The trace interleaves threads in the folder; it cannot be ordered.');
    operations.push(operation);
  }
  return operations;
}

function fromHex(text: string): Buffer {
  return Buffer.from(text.replaceAll('\\x', ''), 'hex');
}

function parseLine(line: string, folder: string): Operation | null {
  const [, call, args, result] = /^\d+ +(\w+)\((.*)\) += (-?\d+)/u.exec(line) ?? [];
  if (call === undefined || args === undefined || Number(result) < 0) return null;
  const opened = /^(\d+)<((?:\\x[0-9a-f]{2})+)>/u.exec(args);
  if (call === 'write' && opened?.[1] === '1')
    return {
      kind: 'said',
      line: fromHex(/"([^"]*)"/u.exec(args)?.[1] ?? '')
        .toString('utf8')
        .trimEnd(),
    };
  const inside = (path: string): string | null =>
    path === folder ? '' : path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : null;
  const open = opened?.[2] === undefined ? null : inside(fromHex(opened[2]).toString('utf8'));
  // Quotes inside a string are escaped as hex. A pattern that repeats a group would overflow the stack on a large write.
  const quoted = args.split('"').filter((_, index) => index % 2 === 1);
  const texts = quoted.map((hex) => fromHex(hex).toString('utf8'));
  const named = texts.map(inside);
  const text = texts[0] ?? '';
  const link = named[1];
  if (call === 'symlink') return typeof link === 'string' ? { kind: 'symlink', path: link, target: text } : null;
  if (call === 'unlinkat') {
    const path = open === null || isAbsolute(text) ? inside(text) : join(open, text);
    return path === null ? null : { kind: 'unlink', path };
  }
  return parseCall(call, args, open, named);
}

/** Throws if a call modifies the folder in a way that the simulator does not support. */
function parseCall(call: string, args: string, open: string | null, named: (string | null)[]): Operation | null {
  const [first, second] = named;
  const last = Number(/(-?\d+)$/u.exec(args)?.[1] ?? 0);
  switch (call) {
    case 'openat':
      return first === undefined || first === null || !args.includes('O_CREAT')
        ? null
        : args.includes('O_TRUNC')
          ? { kind: 'truncate', path: first, size: 0 }
          : { kind: 'create', path: first };
    case 'pwrite64':
      return open === null
        ? null
        : { kind: 'write', path: open, offset: last, bytes: fromHex(/"([^"]*)"/u.exec(args)?.[1] ?? '') };
    case 'write':
      return open === null
        ? null
        : { kind: 'write', path: open, offset: null, bytes: fromHex(/"([^"]*)"/u.exec(args)?.[1] ?? '') };
    case 'ftruncate':
      return open === null ? null : { kind: 'truncate', path: open, size: last };
    case 'fsync':
    case 'fdatasync':
      return open === null ? null : { kind: 'sync', path: open };
    case 'rename':
      return typeof first === 'string' && typeof second === 'string'
        ? { kind: 'rename', path: first, to: second }
        : null;
    case 'unlink':
    case 'rmdir':
      return typeof first === 'string' ? { kind: 'unlink', path: first } : null;
    case 'mkdir':
      return typeof first === 'string' ? { kind: 'mkdir', path: first } : null;
    default:
      if (open !== null || named.some((path) => path !== null))
        throw new Error(`The simulator does not know the call ${call}(${args.slice(0, 200)}).`);
      return null;
  }
}
