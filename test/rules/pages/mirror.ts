// Generates the reference of the mirror's tables from the description that also creates them.
import { columnsOf, LOST_TABLES, REWIND_COLUMNS, TABLES } from '../../../cmd/feeds/mirror/tables.ts';
import { blocks, definition, item, wrapped } from './markdown.ts';

export function mirrorReference(): string {
  const sections = Object.entries({ ...TABLES, ...LOST_TABLES }).flatMap(([table, { meaning, primaryKey }]) => {
    const all = table in TABLES ? columnsOf(table) : REWIND_COLUMNS;
    const items = Object.entries(all).map(([name, [type, text]]) => item(definition(name, [`\`${type}\``], text)));
    return [`## \`${table}\``, wrapped(`${meaning} The primary key is \`(${primaryKey.join(', ')})\`.`), items.join('\n')];
  });
  return blocks(...sections);
}
