/** Plants a bug by replacing one rule in one of the rule tables of a program or client. */
export function plantRule<Tables, Table extends keyof Tables, Name extends keyof Tables[Table]>(
  table: Table,
  name: Name,
  rule: Tables[Table][Name],
): (tables: Tables) => Tables {
  return (tables) => ({ ...tables, [table]: { ...tables[table], [name]: rule } });
}
