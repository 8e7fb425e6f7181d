/** Signed journal checkpoints in C2SP tlog-checkpoint format, stored as `checkpoints/SIZE.note`. */
import { EngineError } from '../../../contract/errors.ts';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { tryReadText } from '../../base/files/file-access.ts';
import { openNote, type Verifier } from '../../base/signed-note/note.ts';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import type { ChainPosition } from './event.ts';
import { MerkleFrontier } from './merkle.ts';

export interface TreeHead {
  size: number;
  hash: string; // Hex-encoded.
}

/** A checkpoint has three lines: the log origin (the device key name), the entry count and the base64 root hash. */
export function formatCheckpoint(origin: string, head: TreeHead): string {
  return `${origin}\n${head.size}\n${Buffer.from(head.hash, 'hex').toString('base64')}\n`;
}

function parseCheckpoint(text: string, origin: string): TreeHead | null {
  const [name, size, root, end] = text.split('\n');
  if (name !== origin || size === undefined || root === undefined || end !== '' || !/^(?:0|[1-9]\d{0,14})$/u.test(size))
    return null;
  const hash = Buffer.from(root, 'base64').toString('hex');
  return hash.length === 64 ? { size: Number(size), hash } : null;
}

/**
 * The `SIZE.note` files are part of the audit log. `frontier` and `head` are untrusted hints. `frontier` avoids hashing
 * the entire journal at startup and is checked against a signed root before use. `head` detects accidental loss of
 * entries since the last checkpoint (such as a deleted `-wal`), but offers no protection against an attacker, who could
 * edit it too.
 */
export class CheckpointFolder {
  readonly #folder: string;
  #headFile: number | null = null;

  /** Removes partial files left by a crash, so the caller must hold the append lock. */
  constructor(folder: string) {
    createPrivateFolder(folder);
    this.#folder = folder;
    for (const name of readdirSync(folder)) if (name.endsWith('.tmp')) rmSync(join(folder, name));
  }

  has(size: number): boolean {
    return existsSync(join(this.#folder, `${size}.note`));
  }

  /**
   * Never overwrites a file. A conflicting checkpoint of the same size gets a new name, and both are kept as evidence.
   */
  write(size: number, note: string): void {
    const names = [`${size}.note`, ...Array.from({ length: 99 }, (_, index) => `${size}.${index + 2}.note`)];
    const name = names.find(
      (candidate) =>
        !existsSync(join(this.#folder, candidate)) || readFileSync(join(this.#folder, candidate), 'utf8') === note,
    );
    if (name === undefined)
      throw new EngineError('refused', `There are too many conflicting checkpoints for ${size} entries.`, {
        hint: 'The audit log on that laptop was rewritten repeatedly. Investigate the cause.',
      });
    writeFileDurably(join(this.#folder, name), note, 0o644);
  }

  /** Returns the largest checkpoint signed by this device. `damage` reports any larger one that it did not sign. */
  newest(device: Verifier): { head: TreeHead | null; damage: string | null } {
    const sizes = readdirSync(this.#folder).flatMap((name) => /^([1-9]\d{0,14})\.note$/u.exec(name)?.[1] ?? []);
    let damage: string | null = null;
    for (const size of sizes.map(Number).sort((left, right) => right - left)) {
      const head = this.#open(readFileSync(join(this.#folder, `${size}.note`)), device);
      if (head?.size === size) return { head, damage };
      damage ??= `checkpoints/${size}.note is not a valid checkpoint for this device`;
    }
    return { head: null, damage };
  }

  /**
   * Returns the roots signed by this device, keyed by entry count. A forked history has several roots for one count.
   */
  signed(device: Verifier): Map<number, string[]> {
    const heads = readdirSync(this.#folder)
      .filter((name) => /^[1-9]\d{0,14}(?:\.\d+)?\.note$/u.test(name))
      .flatMap((name) => this.#open(readFileSync(join(this.#folder, name)), device) ?? []);
    const bySize = new Map<number, string[]>();
    for (const { size, hash } of heads) bySize.set(size, [...(bySize.get(size) ?? []), hash]);
    return bySize;
  }

  #open(note: Uint8Array, device: Verifier): TreeHead | null {
    try {
      return parseCheckpoint(openNote(note, [device]).text, device.name);
    } catch (thrown) {
      if (thrown instanceof EngineError) return null;
      throw thrown;
    }
  }

  /** Returns the frontier at `head`, or null if the hint is missing or does not match the signed root. */
  frontierAt(head: TreeHead): MerkleFrontier | null {
    try {
      const subtrees = readFileSync(join(this.#folder, 'frontier'), 'utf8')
        .split('\n')
        .filter((line) => /^[0-9a-f]{64}$/u.test(line));
      const frontier = new MerkleFrontier(head.size, subtrees);
      return frontier.root() === head.hash ? frontier : null;
    } catch {
      return null;
    }
  }

  writeFrontier(frontier: MerkleFrontier): void {
    writeFileDurably(join(this.#folder, 'frontier'), `${frontier.subtrees.join('\n')}\n`, 0o644);
  }

  readHead(): ChainPosition | null {
    const [, seq, leaf] = /^(\d{1,15}) +([0-9a-f]{64})\n$/u.exec(tryReadText(join(this.#folder, 'head')) ?? '') ?? [];
    return seq === undefined || leaf === undefined ? null : { seq: Number(seq), leaf };
  }

  /**
   * Writes in place without fsync. After a power loss, the hint may lag behind the journal but is never ahead of it.
   */
  writeHead({ seq, leaf }: ChainPosition): void {
    this.#headFile ??= openSync(
      join(this.#folder, 'head'),
      existsSync(join(this.#folder, 'head')) ? 'r+' : 'w+',
      0o644,
    );
    writeSync(this.#headFile, `${String(seq).padEnd(15)} ${leaf}\n`, 0);
  }

  close(): void {
    if (this.#headFile !== null) closeSync(this.#headFile);
    this.#headFile = null;
  }
}
