// Generates the reference of the mirror's tables from the description that also creates them.
import { REFUND_COLUMNS, TABLES } from '../../../cmd/feeds/mirror/tables.ts';
import { blocks, definition, item, wrapped } from './markdown.ts';

export function mirrorReference(): string {
  const sections = Object.entries(TABLES).flatMap(([table, { meaning, columns, primaryKey }]) => {
    const all = table === 'transactions' ? { ...columns, ...REFUND_COLUMNS } : columns;
    const items = Object.entries(all).map(([name, [type, text]]) => item(definition(name, [`\`${type}\``], text)));
    return [`## \`${table}\``, wrapped(`${meaning} The primary key is \`(${primaryKey.join(', ')})\`.`), items.join('\n')];
  });
  return blocks(...sections);
}
