/**
 * Predicts the result of `planContent` from the start of a backup. A wrong guess costs a correction on the target or a
 * second pass, but never changes what is restored. No side effects.
 */
import { attempt } from '../../base/platform/attempt.ts';
import type { FilePass } from '../../backups/core/file-pass.ts';
import type { FileOwner } from '../../backups/core/restored-files.ts';
import { parentOf, plainPath } from '../../backups/streamed/entry-tree.ts';
import { FileListing, type ListedPath } from '../../backups/transfer/file-listing.ts';
import { assignOwners, type ContentRules, isInside, type OwnerRule, selectFromListing } from './plan-content.ts';

/** A guess reads the whole listing, so it is renewed less and less often. */
const GROWTH = 8;
/** Higher ids may not exist in the target's user namespace, and tar would fail. */
const MAPPED_IDS = 65_536;
const SYSTEM_FOLDER = /^(?:boot|etc|home|opt|root|srv|usr|var)$/u;
const OTHER_ROOT_FOLDER = /^(?:s?bin|dev|lib(?:x?32|64)?|lost\+found|media|mnt|proc|run|snap|sys|tmp)$/u;
/** Up to this size, sending files in vain is cheaper than the risk of a second pass. */
const MAX_DOUBTFUL_BYTES = 32 * 1024 ** 2;

const rootOf = (path: string): string => path.split('/', 1)[0] ?? '';

export class ContentGuess {
  readonly #rules: ContentRules;
  readonly #pass: FilePass<unknown>;
  readonly #knownAs: string;
  #whole: FileListing | null | undefined;
  #guess: { top: string; owners: OwnerRule; until: number } | null = null;
  #files = 0;
  #leastDepth = Infinity;
  #doubtfulBytes = 0;
  #mayBeServer = true;

  constructor(rules: ContentRules, pass: FilePass<unknown>) {
    this.#rules = rules;
    this.#pass = pass;
    this.#knownAs = plainPath(rules.request.known_as) ?? '';
  }

  /** See `GuessFile`. */
  ownerOf(path: string, file: ListedPath, soFar: FileListing): FileOwner | null {
    if (!this.#rules.isWanted(path) || this.#rules.rootGuard?.isDoubtful(path) === true) return null;
    this.#whole ??= listAhead(this.#pass);
    if (this.#whole === null && this.#isRuledOut(path, soFar)) return null;
    if (this.#guess === null || this.#files >= this.#guess.until) this.#guess = this.#renew(this.#whole ?? soFar);
    this.#files += 1;
    const { top, owners } = this.#guess;
    if (this.#whole !== null && !isInside(path, top)) return null;
    const isDoubtful = this.#whole === null && (top === '' || !isInside(path, top));
    if (isDoubtful && this.#isOfServer(path, file, soFar)) return null;
    const owner = owners.onTarget(path, file);
    return Math.max(owner.uid, owner.gid) < MAPPED_IDS ? owner : { ...owner, uid: 0, gid: 0 };
  }

  #renew(listing: FileListing): { top: string; owners: OwnerRule; until: number } {
    const top = attempt(() => selectFromListing(listing, this.#rules).top) ?? '';
    const until = this.#whole === null ? (this.#files + 1) * GROWTH : Infinity;
    return { top, owners: assignOwners(listing, top, this.#rules), until };
  }

  /** Whether no later entry can bring the file into the selection. */
  #isRuledOut(path: string, soFar: FileListing): boolean {
    const { only } = this.#rules.request.backup;
    if (only === undefined)
      return this.#knownAs.includes('/') && soFar.isFolder(this.#knownAs) && !isInside(path, this.#knownAs);
    if (only === '.') return false;
    let match = path;
    while (match.includes('/') && this.#rules.isWanted(parentOf(match))) match = parentOf(match);
    const depth = match.split('/').length;
    this.#leastDepth = Math.min(this.#leastDepth, depth);
    return depth > this.#leastDepth;
  }

  /** Whether this seems to be the backup of a whole server, in which the target's folder is still to come. */
  #isOfServer(path: string, { size }: ListedPath, soFar: FileListing): boolean {
    const { request, production } = this.#rules;
    if (request.backup.only !== undefined || !this.#knownAs.includes('/') || soFar.isFolder(this.#knownAs))
      return false;
    const root = rootOf(path);
    const isSystem = SYSTEM_FOLDER.test(root) || root === rootOf(this.#knownAs);
    this.#mayBeServer &&= isSystem || root === path || OTHER_ROOT_FOLDER.test(root);
    if (!this.#mayBeServer || !isSystem || production?.has(root) === true) return false;
    this.#doubtfulBytes += size;
    return this.#doubtfulBytes > MAX_DOUBTFUL_BYTES;
  }
}

function listAhead(pass: FilePass<unknown>): FileListing | null {
  if (pass.listing === undefined) return null;
  const listing = new FileListing();
  for (const { name, type, owner } of pass.listing())
    listing.add({ name, type: type === 'link' ? 'file' : type, owner, target: '', size: 0, stored: 0, mtimeMs: 0 }, 0);
  return listing;
}
