// The answer of proposePipeline, sorted by its kinds.
import { quoteName } from '../../node/quote.js';

/** @typedef {{kind: string, name: string, value: string, reason: string}} Finding */

/**
 * @typedef {object} Proposal
 * @property {Finding | undefined} format
 * @property {Finding[]} columns
 * @property {Finding[]} statements
 * @property {Finding[]} rejected
 * @property {Record<string, string | undefined>} facts the values of the notes in FACTS
 * @property {string[]} remarks the sentences of the other notes
 */

const FACTS = ['sample', 'accepted', 'target', 'queue', 'lake', 'time', 'query', 'connector'];

/**
 * @param {Finding[]} rows
 * @returns {Proposal}
 */
export function proposalOf(rows) {
  const of = (/** @type {string} */ kind) => rows.filter((row) => row.kind === kind);
  return {
    format: of('format')[0],
    columns: of('column'),
    statements: of('statement'),
    rejected: of('rejected'),
    facts: Object.fromEntries(
      of('note')
        .filter(({ name }) => FACTS.includes(name))
        .map(({ name, value }) => [name, value]),
    ),
    remarks: of('note')
      .filter(({ name }) => !FACTS.includes(name))
      .map(({ reason }) => reason),
  };
}

/** @typedef {{name: string, type: string, reason: string, isKept: boolean}} EditedColumn */

/** @param {EditedColumn[]} columns */
export const structureOf = (columns) =>
  columns
    .filter(({ isKept }) => isKept)
    .map(({ name, type }) => `${quoteName(name)} ${type}`)
    .join(', ');

/**
 * The proposed columns. Those that the user has left out keep their places, so that they can be taken in again.
 * @param {EditedColumn[]} before
 * @param {Finding[]} proposed
 * @returns {EditedColumn[]}
 */
export function mergeColumns(before, proposed) {
  const merged = proposed.map(({ name, value, reason }) => ({ name, type: value, reason, isKept: true }));
  const names = new Set(proposed.map(({ name }) => name));
  for (const [at, column] of before.entries()) {
    if (!column.isKept && !names.has(column.name)) {
      merged.splice(at, 0, column);
    }
  }
  return merged;
}
