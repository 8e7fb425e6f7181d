/** The backups that one command proves are taken for one system. What they say of each other is known only after the last. */
import type { ProofNode } from '../../../contract/proof-tree.ts';
import { isProven } from '../../../contract/nightly.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import { Inventory } from '../../backup/together/inventory.ts';
import { type JudgingContext, judgeTogether, withProblems } from '../../backup/together/judge-together.ts';
import { hasServersOwnName } from '../../backup/contents/servers-own.ts';
import { FORMATS } from '../../backup/formats/formats.ts';

export interface AmendedProof {
  proof: BackupProof;
  /** What its tree has gained. */
  nodes: ProofNode[];
}

export class ProvenSystem {
  readonly #members: { inventory: Inventory; proof: BackupProof | null }[] = [];

  /** Whether a backup of the same kind of server has come back with rows. */
  hasDataLike({ engine }: Pick<BackupProof['backup'], 'engine'>): boolean {
    const contentOf = (one: typeof engine) => (one === null ? null : FORMATS[one].content);
    return this.#members.some(
      ({ proof }) =>
        proof !== null &&
        isProven(proof.outcome) &&
        contentOf(proof.backup.engine) === contentOf(engine) &&
        contentOf(engine)?.dialect !== undefined &&
        !hasServersOwnName(proof.backup.name),
    );
  }

  /** @param proof null for a backup whose proof could not begin */
  add(proof: BackupProof | null, inventory = new Inventory()): void {
    inventory.limitBeside(this.#members.map((one) => one.inventory));
    const isOpened = proof !== null && (isProven(proof.outcome) || inventory.fileLists.length > 0);
    inventory.hasUnlistedFiles ||= !isOpened;
    this.#members.push({ inventory, proof });
  }

  /** @returns the proofs of which there is more to say */
  async judge(context: JudgingContext): Promise<AmendedProof[]> {
    const amended: AmendedProof[] = [];
    for (const { inventory, proof } of this.#members) {
      if (proof?.tree === undefined) continue;
      const beside = this.#members.map((one) => one.inventory).filter((one) => one !== inventory);
      const judged = await judgeTogether(inventory, beside, context);
      if (judged.length === 0) continue;
      // What a layout holds against its own files is in the proof already.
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
