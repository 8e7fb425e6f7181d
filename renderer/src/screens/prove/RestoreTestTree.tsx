import { flattenTree, partDisplayName, type RestoreTestNode } from '../../../../electron/contract/proof-tree.ts';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { TREE } from './texts.ts';

/** Shows the backup and the dumps, databases and archives nested inside it. */
export function RestoreTestTree({ tree }: { tree: RestoreTestNode }) {
  return (
    <section className="card" aria-label={TREE.label}>
      <Table columns={TREE.columns} className="proof-tree">
        {flattenTree(tree).map((node, index) => (
          <tr key={index}>
            <td className="anywhere">
              <span className="block" data-depth={node.depth} style={{ marginInlineStart: `${node.depth}rem` }}>
                <b className="med">{partDisplayName(node.name)}</b>
                <span className="block s12 t2">{node.title}</span>
              </span>
            </td>
            <td className="nw">
              <StatusWord state={TREE.status(node)} />
            </td>
            <td className="anywhere">{node.summary}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
