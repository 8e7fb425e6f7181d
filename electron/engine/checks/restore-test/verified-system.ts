/** Treats the backups tested by one command as one system. Cross-backup checks can only run after the last test. */
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { Inventory } from '../../restore/consistency/inventory.ts';
import { type JudgingContext, judgeTogether, withProblems } from '../../restore/consistency/judge-together.ts';
import { hasSystemDumpName } from '../../backups/contents/system-dumps.ts';
import { FORMATS } from '../../detection/formats/registry.ts';

export interface AmendedRestoreTest {
  proof: RestoreTest;
  /** The nodes that were added to the result tree. */
  nodes: RestoreTestNode[];
}

export class VerifiedSystem {
  readonly #members: { inventory: Inventory; proof: RestoreTest | null }[] = [];

  /** Returns true if a backup from the same type of server was restored with at least one row. */
  hasDataLike({ engine }: Pick<RestoreTest['backup'], 'engine'>): boolean {
    const contentOf = (one: typeof engine) => (one === null ? null : FORMATS[one].content);
    return this.#members.some(
      ({ proof }) =>
        proof !== null &&
        isVerified(proof.outcome) &&
        contentOf(proof.backup.engine) === contentOf(engine) &&
        contentOf(engine)?.dialect !== undefined &&
        !hasSystemDumpName(proof.backup.name),
    );
  }

  /** @param proof Null if the restore test could not start. */
  add(proof: RestoreTest | null, inventory = new Inventory()): void {
    inventory.limitBeside(this.#members.map((one) => one.inventory));
    const isOpened = proof !== null && (isVerified(proof.outcome) || inventory.fileLists.length > 0);
    inventory.hasUnlistedFiles ||= !isOpened;
    this.#members.push({ inventory, proof });
  }

  /** Returns the restore tests whose results were amended. */
  async judge(context: JudgingContext): Promise<AmendedRestoreTest[]> {
    const amended: AmendedRestoreTest[] = [];
    for (const { inventory, proof } of this.#members) {
      if (proof?.tree === undefined) continue;
      const beside = this.#members.map((one) => one.inventory).filter((one) => one !== inventory);
      const judged = await judgeTogether(inventory, beside, context);
      if (judged.length === 0) continue;
      // Problems that a layout found in its own files are already in the result.
      const fresh = judged.flatMap(({ problems }) => problems.filter(({ isOfLayout }) => isOfLayout !== true));
      const result = withProblems(proof, fresh);
      const nodes = judged.map(({ node }) => node);
      const kept = proof.tree.parts.filter((part) => !nodes.some(({ name }) => name === part.name));
      const tree = { ...proof.tree, outcome: result.outcome, parts: [...kept, ...nodes] };
      amended.push({ proof: { ...proof, ...result, tree }, nodes });
    }
    return amended;
  }
}
