import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { costOf } from '../../scripts/test-costs.mjs';
import { testFiles } from '../../scripts/test-files.mjs';

/** Starts the costliest files first, so that no core idles while the last one finishes. */
export class CostliestFirst extends BaseSequencer {
  override sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const files = testFiles().toSorted((a, b) => costOf(b) - costOf(a));
    const rankOf = ({ moduleId }: TestSpecification): number => files.findIndex(({ path }) => moduleId.endsWith(path));
    return Promise.resolve(specifications.toSorted((a, b) => rankOf(a) - rankOf(b)));
  }
}
