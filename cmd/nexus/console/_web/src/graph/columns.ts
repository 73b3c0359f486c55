// The columns of a result as values of the nodes and relationships in the same row, for styling its picture.
import type { Run } from "../api/query";
import { isNode, isNumber, isRelationship } from "../api/values";
import type { Kind } from "../picture/appearance";
import type { Source } from "../picture/styling";

/** The rows that tell what each column holds, and the rows whose values are read. */
const SAMPLE_ROWS = 200;
const MAX_ROWS = 200_000;
const MAX_SOURCES = 100;

const HOLDS = { node: isNode, relationship: isRelationship };

const isScalar = (value: unknown) => typeof value === "string" || typeof value === "boolean" || isNumber(value);

/** An entity that stands in several rows has the first value that is not null. */
function valuesOf(run: Run, kind: Kind, owner: number, column: number) {
  const values = new Map<number, unknown>();
  for (let i = 0; i < Math.min(run.lines.length, MAX_ROWS); i++) {
    const row = run.row(i);
    const entity = row[owner];
    if (HOLDS[kind](entity) && row[column] !== null && !values.has(entity.id)) values.set(entity.id, row[column]);
  }
  return values;
}

/** A source for each pair of a column of scalars and a column of entities. */
export function columnSources(run: Run): Source[] {
  const sample = run.lines.slice(0, SAMPLE_ROWS).map((_, i) => run.row(i));
  const holding = (holds: (value: unknown) => boolean) =>
    [...run.columns.keys()].filter((column) => sample.some((row) => holds(row[column]))).slice(0, MAX_SOURCES);
  const scalars = holding(isScalar);
  return (["node", "relationship"] as const).flatMap((kind) => {
    const owners = holding(HOLDS[kind]);
    return scalars
      .flatMap((column) => owners.map((owner) => ({ column, owner })))
      .slice(0, MAX_SOURCES)
      .map(({ column, owner }): Source => {
        let values: Map<number, unknown> | undefined;
        const key = run.columns[column];
        return {
          kind,
          key,
          name: owners.length > 1 ? `${key}, for ${run.columns[owner]}` : key,
          read: ({ id }) => (values ??= valuesOf(run, kind, owner, column)).get(id),
        };
      });
  });
}
